name: Set up
description: Installs what .ci/run, .ci/full and a release need, and the workspace's dependencies
inputs:
  node:
    description: A version of Node, or "image" for the one that the Dockerfile ships
    default: image
runs:
  using: composite
  steps:
    - id: node
      shell: bash
      env:
        VERSION: ${{ inputs.node }}
      run: |
        [ "$VERSION" != image ] || VERSION=$(sed -n 's/^FROM .*node:\([0-9.]*\).*/\1/p' Dockerfile)
        echo "version=$VERSION" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-node@v6
      with:
        node-version: ${{ steps.node.outputs.version }}
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 17
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - shell: bash
      run: |
        npm install --global "$(node -p 'require("./package.json").packageManager.split("+")[0]')"
        pnpm install --frozen-lockfile
