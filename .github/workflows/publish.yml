# Publishes the packages of a release's tag to npm. Versions that are there already are skipped, so a failed run can be repeated.
# Each package's trusted publisher on npm names this file, so do not rename it. It must allow the action `npm publish`.
name: Publish
on:
  workflow_dispatch:
permissions:
  contents: read
  id-token: write
concurrency: publish
jobs:
  npm:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - name: Refuse anything but a release's tag
        if: ${{ !startsWith(github.ref, 'refs/tags/') }}
        run: echo "::error::run this workflow for a tag of a release" && exit 1
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Check that the tag is a complete release, and the newest on main
        run: |
          refuse() { echo "::error::$1" && exit 1; }
          tags=$(node tools/release/src/tag.mjs)
          grep --quiet --line-regexp --fixed-strings "$GITHUB_REF_NAME" <<<"$tags" || refuse "$GITHUB_REF_NAME is no tag of this release"
          # Each upload becomes the dist-tag "latest", also that of an older version.
          newest=$(git describe --tags --abbrev=0 --match 'v*' --match '@rookery/*' origin/main)
          [ "$(git rev-parse "$newest^{commit}")" = "$(git rev-parse HEAD)" ] || refuse "the newest release on main is $newest"
      # npm has trusted publishing from 11.5.1 on.
      - run: npm install --global npm@11
      - run: pnpm release:publish
