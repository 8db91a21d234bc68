#!/usr/bin/env bash
# Rehearses the procedure of packaging/README.md in a clone, with a registry on loopback: a minor release, a patch of the
# recipes, and a patch of the client. It lists the steps of .ci/full that each leaves, and enters passes into the clone's
# record without running them. It also skips .ci/run and `pnpm release`, and its compatibility records have no data.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
verdaccio=$cache/verdaccio-6.8.0
directory=$(mktemp -d)
clone=$directory/clone
processes=()
trap 'kill "${processes[@]}" 2>/dev/null || true; wait; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM
port=${FIRST_PORT:-$(free_ports 3)}
registry=http://127.0.0.1:$port/

fail() { echo "FAILED: $1" && exit 1; }

# same <what> <seen> <expected>
same() { [ "$2" = "$3" ] || fail "$1: expected \"$3\", and saw \"$2\""; }

# refused <message> <command>...
refused() {
  if "${@:2}" >"$directory/refusal" 2>&1; then fail "${*:2} was not refused"; fi
  grep -F "$1" "$directory/refusal" | cut -c 1-160 || { cat "$directory/refusal" && fail "the refusal lacks: $1"; }
}

# It has our packages only if this script publishes them, and fetches all others from the user's registry.
start_registry() {
  [ -e "$verdaccio/.complete" ] ||
    download npm install --prefix "$verdaccio" --ignore-scripts --no-audit --no-fund --loglevel=error verdaccio@6.8.0
  : >"$verdaccio/.complete"
  cat >"$directory/verdaccio.yaml" <<YAML
storage: $directory/storage
uplinks: { upstream: { url: "$(npm config get registry)", timeout: 120s, maxage: 1h } }
packages:
  "{rookery,@rookery/*}": { access: \$all, publish: \$all }
  "**": { access: \$all, proxy: upstream }
max_body_size: 50mb
web: { enable: false }
log: { type: stdout, level: error }
YAML
  "$verdaccio/node_modules/.bin/verdaccio" --config "$directory/verdaccio.yaml" --listen "127.0.0.1:$port" &
  processes+=($!)
  local end=$((SECONDS + 180))
  until (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || fail "the registry does not listen"
    sleep 0.2
  done
  printf '%s\n' "registry=$registry" "@rookery:registry=$registry" "${registry#http:}:_authToken=rehearsal" \
    audit=false fund=false >"$directory/npmrc"
}

# Runs a command without the user's registry, credentials and cache.
on_loopback() {
  env -u NPM_CONFIG_REGISTRY -u NPM_CONFIG_USERCONFIG npm_config_registry="$registry" \
    npm_config_userconfig="$directory/npmrc" npm_config_cache="$directory/cache" "$@"
}

commit() { git add --all && git commit --quiet --allow-empty --message "$1"; }

# changeset <package> <size>
changeset() { printf -- '---\n"%s": %s\n---\n\nA rehearsal.\n' "$1" "$2" >".changeset/rehearsal-${1##*/}.md"; }

# fix <package> <file> <name>: a change that a program can see as a global variable.
fix() {
  echo "Object.assign(globalThis, { $3: true });" >>"packages/$1/src/$2"
  changeset "@rookery/$1" patch
  commit "Fix the $1"
}

steps_left() { { .ci/full --status || true; } | awk 'NF > 1 && $2 != "passed" && !/steps are left/ { print $1 }'; }

step_count() { { .ci/full --status || true; } | sed -n 's/.* of \([0-9]*\) steps are left.*/\1/p'; }

pass_checks() { node "$interop/release/pass-steps.mjs" "$clone" "$repo/.ci/record.tsv"; }

# A patch must leave at most a fifth of the steps.
check_patch() {
  [ "$(steps_left | wc -l)" -le $(($(step_count) / 5)) ] || fail "the patch leaves: $(steps_left | xargs)"
  pass_checks
  commit "Record the checks"
}

record_data() {
  local record
  record=tools/compat/releases/$(git rev-parse --short=7 HEAD)
  mkdir "$record"
  echo "{ \"version\": \"$(node apps/rookery/print-version.mjs)\" }" >"$record/release.json"
}

set_version() {
  version=$(pnpm --silent release:version | tail -n 1)
  commit "Set the version to $version"
}

# Sets $tags and $published.
tag_and_publish() {
  commit "Release $version"
  # After a new version, pnpm first prints an install.
  tags=$(pnpm --silent release:tag | grep -E '^(v[0-9]|@?rookery[@/])' | xargs)
  published=$(on_loopback pnpm --silent release:publish | sed -n 's/^Published: //p')
  printf '%s\n' "tags: $tags" "published: $published"
}

# fixes_in <project> <package prefix>
fixes_in() {
  (cd "$directory/$1" && node --input-type=module --eval "
    await import('$2/client');
    await import('$2/recipes');
    console.log(Object.keys(globalThis).filter((name) => /^has.*Fix$/.test(name)).sort().join(' '));")
}

clients_in() { find "$directory/$1" -path '*/@rookery/client/package.json' | wc -l; }

# The project "whole" has only `rookery`, "small" has the client and the recipes, and "mixed" has all three.
# update_projects <the fixes that each must then have>
update_projects() {
  local project
  for project in whole small mixed; do
    (cd "$directory/$project" && on_loopback npm update --loglevel=error)
    same "copies of the client in $project" "$(clients_in "$project")" 1
  done
  same "fixes in whole" "$(fixes_in whole rookery)" "$1"
  same "fixes in small" "$(fixes_in small @rookery)" "$1"
  same "fixes in mixed" "$(fixes_in mixed rookery)" "$1"
}

# create_project <name> <package>...
create_project() {
  mkdir "$directory/$1"
  echo '{ "type": "module", "private": true }' >"$directory/$1/package.json"
  (cd "$directory/$1" && on_loopback npm install --loglevel=error "${@:2}")
}

# roll_back <project> <package@version>...: to the minor release, whose client has no fix.
roll_back() {
  (cd "$directory/$1" && on_loopback npm install --loglevel=error "${@:2}" && on_loopback npm dedupe --loglevel=error)
  same "copies of the client in $1" "$(clients_in "$1")" 1
  same "fixes in $1" "$(fixes_in "$1" rookery)" hasRecipesFix
}

start_registry
clone_checkout "$clone"
cd "$clone"
git remote remove origin
pnpm install --frozen-lockfile --prefer-offline --reporter=silent
npm pkg set repository.type=git repository.url=git+https://host.example/owner/rookery.git

heading "a minor release needs every check"
changeset rookery minor
commit "Add a feature"
# The checkout may have passes of a real candidate.
.ci/full --begin
same "steps left" "$(steps_left | wc -l)" "$(step_count)"
set_version
record_data
commit "Record the data"
refused "these steps are left" pnpm --silent release:tag
refused "HEAD lacks the tag" on_loopback pnpm --silent release:publish
pass_checks | tail -n 1
tag_and_publish
same "the first tag" "${tags%% *}" "v$version"
minor=$version
minor_client=$(node -p 'require("./packages/client/package.json").version')

heading "the README's program, with the package from the registry"
create_project whole rookery
create_project small @rookery/client @rookery/recipes
create_project mixed rookery @rookery/client @rookery/recipes
cd "$directory/whole"
same "the version" "$(npx --no-install rookery --version)" "$minor"
node_modules/.bin/rookery serve --client-port $((port + 1)) --admin-server-port $((port + 2)) 2>server.log &
processes+=($!)
until_serving $((port + 1))
block_of "$repo/README.md" js withLock | sed -e "s/:2181/:$((port + 1))/" -e 's|"@rookery/|"rookery/|' >lock.mjs
node lock.mjs | grep '^locked, with token'
node "$interop/release/check-installed.mjs" "$clone"
cd "$clone"

heading "a patch of the recipes"
fix recipes locks/mutex.ts hasRecipesFix
check_patch
set_version
same "steps left" "$(steps_left)" ""
tag_and_publish
[[ $version = @rookery/recipes@* && $version != *" "* ]] || fail "the release is $version"
same "the tags" "$tags" "$version"
same "the published packages" "$published" "$version"
same "the binary's version" "$(node apps/rookery/print-version.mjs)" "$minor"
update_projects hasRecipesFix

heading "a patch of the client"
fix client client.ts hasClientFix
check_patch
set_version
record_data
same "steps left" "$(steps_left)" ""
tag_and_publish
same "the first tag" "${tags%% *}" "v${minor%.0}.1"
[[ $published = *@rookery/client@* && ! $published =~ @rookery/(recipes|storage|consensus) ]] || fail "wrong packages"
update_projects "hasClientFix hasRecipesFix"

heading "a rollback of rookery, as in upgrades.md"
roll_back whole "rookery@$minor"
roll_back mixed "rookery@$minor" "@rookery/client@$minor_client"

heading "a later patch of the recipes shares the client of the minor release"
fix recipes locks/mutex.ts hasLaterFix
pass_checks >/dev/null
set_version
tag_and_publish
create_project earlier "rookery@$minor"
same "copies of the client in earlier" "$(clients_in earlier)" 1
same "fixes in earlier" "$(fixes_in earlier rookery)" "hasLaterFix hasRecipesFix"

heading "a patch of the consensus needs the simulator, and a changeset for the binary"
echo "// A fix." >>packages/consensus/src/index.ts
changeset @rookery/recipes patch
commit "Fix the consensus"
same "searches left" "$(steps_left | grep -xE 'seeds/tier[12]' | sort | xargs)" "seeds/tier1 seeds/tier2"
refused "the binary's sources have changed" pnpm --silent release:version
git reset --quiet --hard
changeset rookery patch
set_version
git show --name-only --format= | grep -x packages/consensus/package.json || fail "the consensus has no new version"
record_data
commit "Release $version"
refused "seeds/tier2" pnpm --silent release:tag

heading "a feature of one package needs every check"
pass_checks >/dev/null
changeset @rookery/recipes minor
same "steps left" "$(steps_left | wc -l)" "$(step_count)"
refused "add a minor changeset for rookery" pnpm --silent release:version
