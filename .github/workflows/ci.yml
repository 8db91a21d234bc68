# The merge gate. Its steps fetch any other version of Node that they need.
name: CI
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          # The compatibility checks and the count of instructions build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      # It adds the table of instructions to the summary.
      - run: .ci/run
  # The rest of the suites that the gate samples, after each merge.
  slow:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/full --again slow
  # What a newcomer runs, with nothing but Node. On Windows, the steps run in PowerShell.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - name: The README's test command
        run: npx -y pnpm@10.34.9 test
      - name: The newcomer's first steps
        if: ${{ !cancelled() }}
        run: npx -y pnpm@10.34.9 test:integration apps/rookery/src/newcomer tools/release/src/start
