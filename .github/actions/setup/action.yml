name: Set up
description: Installs what .ci/run, .ci/full and a release need, and the workspace's dependencies
runs:
  using: composite
  steps:
    - id: node
      shell: bash
      # The version that the image ships.
      run: sed -n 's/^FROM .*node:\([0-9.]*\).*/version=\1/p' Dockerfile >>"$GITHUB_OUTPUT"
    - uses: actions/setup-node@v6
      with:
        node-version: ${{ steps.node.outputs.version }}
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    # Its builds are for the runner's Ubuntu, so a container keeps its own Python.
    - uses: actions/setup-python@v6
      if: ${{ !job.container.id }}
      with:
        python-version: "3.15"
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - shell: bash
      run: |
        npm install --global "$(node -p 'require("./package.json").packageManager.split("+")[0]')"
        pnpm install --frozen-lockfile
