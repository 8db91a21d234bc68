# The release procedure of packaging/README.md. Nothing is pushed or published until the merge gate has passed.
name: Release
on:
  workflow_dispatch:
    inputs:
      npm:
        description: Also start the workflow Publish for the new tag
        type: boolean
        default: false
permissions:
  actions: write
  contents: write
concurrency: release
jobs:
  release:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/full --status
      - name: Turn the changesets into versions, and record the release
        shell: bash
        run: |
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR_ID+$GITHUB_ACTOR@users.noreply.github.com"
          pnpm --silent release:version | tee "$RUNNER_TEMP/version"
          version=$(tail -n 1 "$RUNNER_TEMP/version")
          git add --all
          git commit --message "Set the version to $version"
          # A release without a new binary is named after its packages.
          if [[ $version != @* ]]; then
            echo "HAS_BINARY=true" >>"$GITHUB_ENV"
            pnpm compat add HEAD
            # The record of a minor release outdates the steps that read it.
            if [[ $version = *.0 ]]; then .ci/full compat node/previous slow; else pnpm compat "$(git rev-parse --short=7 HEAD)"; fi
          fi
          # The site has the changelogs.
          .ci/full --again site
          git add --all
          git commit --message "Release $version"
      - run: .ci/run
      - name: Tag
        run: |
          tags=$(node tools/release/src/tag.mjs)
          echo "TAG=$(head -n 1 <<<"$tags")" >>"$GITHUB_ENV"
      - run: pnpm release
        if: env.HAS_BINARY
        env:
          DEBEMAIL: ${{ vars.DEBEMAIL }}
      - name: Build for arm64
        if: env.HAS_BINARY
        env:
          DEBEMAIL: ${{ vars.DEBEMAIL }}
        run: |
          version=$(node --version)
          name=node-$version-linux-arm64
          (
            cd "$RUNNER_TEMP"
            curl --fail --silent --show-error --remote-name-all "https://nodejs.org/dist/$version/"{"$name.tar.xz",SHASUMS256.txt}
            sha256sum --check --ignore-missing SHASUMS256.txt
            tar -xf "$name.tar.xz"
          )
          RELEASE_NODE=$RUNNER_TEMP/$name pnpm release archive deb
      - name: Push
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          git push --atomic --follow-tags origin HEAD:main
      # After the push, this job cannot be repeated. Check the tag out, build both releases, and do this step by hand.
      - name: Attach the files with their checksums and SBOM
        if: env.HAS_BINARY
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { sections++; next } sections == 1' apps/rookery/CHANGELOG.md >"$RUNNER_TEMP/notes.md"
          gh release create "$TAG" --verify-tag --notes-file "$RUNNER_TEMP/notes.md" dist/release/* dist/release-arm64/*
      - name: Publish to npm
        if: inputs.npm
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh workflow run publish.yml --ref "$TAG"
