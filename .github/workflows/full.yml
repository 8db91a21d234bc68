# The slow checks, with longer searches than a release needs. The record that they write is not committed.
name: Full
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      seed:
        description: The SEED of a run to replay
        required: false
permissions:
  contents: read
jobs:
  full:
    runs-on: ubuntu-24.04
    # The suites read Debian's package sources, and bootstrap Debian with its keys. They also create containers, network
    # namespaces and loop devices.
    container:
      image: debian:bookworm
      options: --privileged --init --volume /dev:/dev
    timeout-minutes: 355
    steps:
      # Without git, the checkout would have no history.
      - name: Install what the runner has, and the image lacks
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends build-essential ca-certificates curl git iproute2 libatomic1 \
            maven openssl procps python3 python3-pip python3-venv sudo unzip xz-utils
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version-file: tools/interop/go/go.mod
          cache: false
      - name: Run the steps
        env:
          SEED: ${{ inputs.seed }}
          SCALE: "2"
        run: .ci/full
