# Publishes the packages of a release's tag to npm. Versions that are there already are skipped, so a failed run can be repeated.
# Each package's trusted publisher on npm names this file, so do not rename it.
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
        if: ${{ !startsWith(github.ref, 'refs/tags/v') }}
        run: echo "::error::run this workflow for a tag vVERSION" && exit 1
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Check that the tag is a complete release, and the newest on main
        run: |
          refuse() { echo "::error::$1" && exit 1; }
          version=$(node apps/rookery/print-version.mjs)
          [ "v$version" = "$GITHUB_REF_NAME" ] || refuse "the sources of $GITHUB_REF_NAME build $version"
          node tools/release/src/tag.mjs
          # Each upload becomes the dist-tag "latest", also that of an older version.
          newest=$(git describe --tags --abbrev=0 --match 'v*' origin/main)
          [ "$newest" = "$GITHUB_REF_NAME" ] || refuse "the newest release on main is $newest"
          grep --quiet '"repository"' package.json || refuse "trusted publishing needs the field repository in each package.json"
      # pnpm publishes through npm, which has trusted publishing from 11.5.1 on.
      - run: npm install --global npm@11
      - run: pnpm build
      - run: pnpm changeset publish --no-git-tag
