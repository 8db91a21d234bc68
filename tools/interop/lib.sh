# shellcheck shell=bash
# Shared by the suites' run.sh. Sourced, not run.
set -euo pipefail

interop=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repo=$(cd "$interop/../.." && pwd)
# Every tool of this repository passes over directories of this name.
cache=$interop/temp
# shellcheck disable=SC2034 # read by the suites
zookeeper_version=3.10.0
export INTEROP_JARS=$cache/jars
export ROOKERY_MAIN=${ROOKERY_MAIN:-$repo/apps/rookery/dist/main.js}
export TARGET=${TARGET:-rookery}
# How many servers of TARGET a suite starts: one alone, or an ensemble. Suites that only know one pass over it.
export SERVERS=${SERVERS:-1}
mkdir -p "$cache"

case $TARGET in
  rookery | zookeeper) ;;
  *)
    echo "TARGET must be rookery or zookeeper, not $TARGET" >&2
    exit 2
    ;;
esac

case $SERVERS in
  1 | 3) ;;
  *)
    echo "SERVERS must be 1 or 3, not $SERVERS" >&2
    exit 2
    ;;
esac

# Exit status of a suite that could not start because the machine lacks a program.
not_run_status=77

# need <program> <Debian package>: the program, installed first where CI=true allows it.
need() {
  command -v "$1" >/dev/null && return
  if [ "${CI:-}" = true ] && command -v apt-get >/dev/null; then
    install_package "$2"
    command -v "$1" >/dev/null && return
  fi
  not_run "$1 (Debian: $2)"
}

not_run() {
  echo "not run: needs $1"
  exit $not_run_status
}

# download <command>...: what needs the network is tried three times, as a mirror or a proxy may fail once.
download() {
  local pause
  for pause in 5 20; do
    "$@" && return
    echo "again after $pause s: $1 failed" >&2
    sleep "$pause"
  done
  "$@"
}

# in_turn <name> <command>...: suites run side by side and share the cache. Only one at a time runs a command under this name.
in_turn() {
  local lock
  exec {lock}>"$cache/$1-lock"
  ! command -v flock >/dev/null || flock "$lock"
  "${@:2}"
  exec {lock}>&-
}

# One at a time, whichever suites run side by side.
install_package() {
  local lock
  exec {lock}>"$cache/apt-lock"
  flock "$lock"
  echo "installing $1"
  download apt_install "$1" || exit 1
  exec {lock}>&-
}

# The machine's own updates may hold the lock of dpkg meanwhile. Lists that are incomplete or old are fetched again.
apt_install() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600)
  [ "$(id -u)" = 0 ] || apt=(sudo "${apt[@]}")
  [ -e "$cache/apt-updated" ] || "${apt[@]}" update >/dev/null || return
  rm -f "$cache/apt-updated"
  "${apt[@]}" install -y --no-install-recommends "$1" >/dev/null || return
  : >"$cache/apt-updated"
}

need_java() {
  need java default-jdk-headless
  need javac default-jdk-headless
}

need_c_client() {
  need gcc gcc
  echo '#include <zookeeper/zookeeper.h>' | gcc -E - >/dev/null 2>&1 && return
  [ "${CI:-}" = true ] || not_run "Apache's C client (Debian: libzookeeper-mt-dev)"
  install_package libc6-dev
  install_package libzookeeper-mt-dev
}

# Apache's jars, as pom.xml lists them.
fetch_jars() { fetch_by_maven "$interop/pom.xml" "$INTEROP_JARS"; }

# ZooKeeper's sources and scripts, from Debian's source package. Its binary package has neither.
export ZOOKEEPER_SOURCE=$cache/source/zookeeper
fetch_source() {
  local directory=$cache/source lock apt
  exec {lock}>"$cache/source-lock"
  ! command -v flock >/dev/null || flock "$lock"
  if [ ! -e "$directory/.complete" ]; then
    need apt-get apt
    echo "fetching ZooKeeper's source from Debian"
    rm -rf "$directory"
    mkdir -p "$directory"/{sources,lists/partial} "$ZOOKEEPER_SOURCE"
    # The system's own sources, for source packages. Its lists stay as they are.
    for apt in /etc/apt/sources.list /etc/apt/sources.list.d/debian.*; do
      [ ! -e "$apt" ] || sed -e 's/^Types: .*/Types: deb-src/' -e 's/^deb /deb-src /' "$apt" >"$directory/sources/$(basename "$apt")"
    done
    apt=(apt-get -qq -o APT::Sandbox::User=root -o Dir::Etc::sourcelist=/dev/null -o Dir::Etc::sourceparts="$directory/sources" -o Dir::State::lists="$directory/lists")
    # shellcheck disable=SC2317,SC2329 # download calls it
    apt_source() { (cd "$directory" && "${apt[@]}" update && "${apt[@]}" source --download-only zookeeper) >/dev/null; }
    download apt_source || exit 1
    tar xzf "$directory"/zookeeper_*.orig.tar.gz --strip-components 1 -C "$ZOOKEEPER_SOURCE" || exit 1
    : >"$directory/.complete"
  fi
  exec {lock}>&-
}

# fetch_by_maven <pom.xml> <directory>: the jars that it lists.
fetch_by_maven() {
  local stamp
  stamp=$2/.$(cksum <"$1" | tr -d ' ')
  # Maven's own repository is shared too, so all directories have one lock.
  [ -e "$stamp" ] || in_turn maven run_maven "$1" "$2" "$stamp"
}

# run_maven <pom.xml> <directory> <stamp>
run_maven() {
  local stamp=$3 said
  [ -e "$stamp" ] && return
  need mvn maven
  echo "fetching the jars of ${1#"$repo/"} from Maven Central"
  rm -rf "$2"
  said=$(download mvn -q -B -ntp -U -f "$1" dependency:copy-dependencies -DoutputDirectory="$2" -DincludeScope=runtime 2>&1) || {
    echo "$said"
    exit 1
  }
  : >"$stamp"
}

# kazoo with what its suite needs, for $kazoo/python. One suite fetches it, whichever run side by side, and the others wait.
kazoo=$cache/kazoo-venv/bin
fetch_kazoo() {
  local stamp lock
  stamp=$cache/kazoo-venv/.$(cksum <"$interop/kazoo/requirements.txt" | tr -d ' ')
  need python3 python3
  need krb5-config libkrb5-dev
  if ! python3 -c 'import ensurepip' 2>/dev/null; then
    [ "${CI:-}" = true ] || not_run "python3's venv module (Debian: python3-venv)"
    install_package python3-venv
  fi
  exec {lock}>"$cache/kazoo-lock"
  ! command -v flock >/dev/null || flock "$lock"
  if [ ! -e "$stamp" ]; then
    echo "fetching kazoo from PyPI"
    rm -rf "$cache/kazoo-venv"
    python3 -m venv "$cache/kazoo-venv" || exit 1
    download "$kazoo/pip" -q --disable-pip-version-check install -r "$interop/kazoo/requirements.txt" || exit 1
    : >"$stamp"
  fi
  exec {lock}>&-
}

# fetch_by_conda <name> <package=version>...: puts these packages of conda-forge first on PATH.
fetch_by_conda() {
  local prefix=$cache/$1 stamp
  stamp=$prefix/.$(cksum <<<"$*" | tr -d ' ')
  [ -e "$stamp" ] || in_turn conda run_micromamba "$stamp" "$@"
  PATH=$prefix/bin:$PATH
}

# run_micromamba <stamp> <name> <package=version>...
run_micromamba() {
  [ -e "$1" ] && return
  command -v micromamba >/dev/null || not_run "$2 (conda-forge: ${*:3}), or micromamba to fetch it"
  echo "fetching $2 from conda-forge"
  rm -rf "${cache:?}/$2"
  download micromamba create --quiet --yes --prefix "$cache/$2" --channel conda-forge "${@:3}" >/dev/null || exit 1
  : >"$1"
}

# A server that speaks S3, for $weed.
fetch_seaweedfs() {
  command -v weed >/dev/null || fetch_by_conda seaweedfs seaweedfs=4.18
  # shellcheck disable=SC2034 # read by the suites
  weed=$(command -v weed)
}

base_image=docker.io/library/debian:bookworm-slim

# podman with $base_image. Where that is missing, CI=true bootstraps it from Debian's packages, so no image registry is needed.
# It goes into a store of its own, where nobody can mistake it for the official image.
need_podman() {
  [[ $(uname) = Linux && $(id -u) = 0 ]] || not_run "root on Linux"
  unshare --net --mount --pid --fork true || not_run "permission to create namespaces"
  command -v podman >/dev/null && podman image exists $base_image && return
  [ "${CI:-}" = true ] || not_run "podman (Debian: podman), and: podman pull $base_image"
  need runc runc
  need podman podman
  need iptables iptables
  # This brings netavark, with which containers find each other by name.
  [ -e /usr/lib/podman/aardvark-dns ] || install_package aardvark-dns
  local store=$cache/podman
  mkdir -p "$store"
  export CONTAINERS_STORAGE_CONF=$store/storage.conf CONTAINERS_CONF=$store/containers.conf BUILDAH_ISOLATION=chroot
  printf '%s\n' '[storage]' 'driver = "overlay"' "graphroot = '$store/images'" "runroot = '/run/rookery-$(stat -c %i "$store")'" \
    >"$CONTAINERS_STORAGE_CONF"
  # A CI machine may have neither systemd nor the capability to raise its limits.
  printf '%s\n' '[containers]' "default_ulimits = ['nofile=$(ulimit -Hn):$(ulimit -Hn)', 'nproc=4096:4096']" 'log_driver = "k8s-file"' \
    '[engine]' 'runtime = "runc"' 'cgroup_manager = "cgroupfs"' 'events_logger = "file"' >"$CONTAINERS_CONF"
  podman image exists $base_image && return
  need mmdebstrap mmdebstrap
  echo "bootstrapping $base_image"
  download mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io bookworm "$store/base.tar"
  podman import --quiet --change ENV=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$store/base.tar" $base_image >/dev/null
  rm "$store/base.tar"
}

# release <part>...: builds these into dist/release.
release() {
  local said
  command -v pnpm >/dev/null || not_run "pnpm on PATH"
  echo "building the release: $*"
  said=$(pnpm --dir "$repo" release "$@" 2>&1) || { echo "$said" && exit 1; }
}

# clone_checkout <absolute path>: a clone without tags. A step's record is about the work tree, so the clone gets its changes too.
clone_checkout() {
  git clone --quiet --no-hardlinks --no-tags --config user.name=test --config user.email=test \
    --config commit.gpgSign=false --config tag.gpgSign=false "$repo" "$1"
  git -C "$repo" --git-dir="$1/.git" --work-tree=. add --all
  git -C "$1" commit --quiet --allow-empty --message changes
  git -C "$1" reset --quiet --hard
}

# block_of <page> <language> <text>: the page's first code block in that language that contains the text.
block_of() {
  awk -v fence='```'"$2" -v text="$3" '
    isOpen && $0 == "```" { if (index(block, text)) { printf "%s", block; isFound = 1; exit } isOpen = 0 }
    isOpen { block = block $0 "\n" }
    $0 == fence { isOpen = 1; block = "" }
    END { if (!isFound) { print FILENAME " has no such block: " text >"/dev/stderr"; exit 1 } }' "$1"
}

# Builds the image of this checkout, for $IMAGE.
build_image() {
  release image
  IMAGE=localhost/rookery:$(node -p 'require(process.argv[1]).version' "$repo/apps/rookery/package.json")
  export IMAGE
}

previous_release() { node "$repo/tools/release/src/previous-release.mjs"; }

# Builds the image of the previous release once, for $PREVIOUS_IMAGE. Call it before build_image, whose tag it may take.
build_previous_image() {
  local commit node clone=$cache/previous-clone
  commit=$(previous_release)
  export PREVIOUS_IMAGE=localhost/rookery:$commit
  podman image exists "$PREVIOUS_IMAGE" && return
  rm -rf "$clone"
  git clone --quiet --no-checkout "$repo" "$clone"
  git -C "$clone" checkout --quiet "$commit"
  download pnpm --dir "$clone" install --frozen-lockfile --silent
  # The image gets the Node that builds it, and has only the libraries for the one of its Dockerfile.
  node=node-linux-$(node -p process.arch)@$(sed -n 's/^FROM .*node:\([0-9]*\).*/\1/p' "$clone/Dockerfile")
  mkdir "$clone/temp"
  (cd "$clone/temp" && download npm pack --silent "$node" >/dev/null && tar -xf node-linux-*.tgz)
  PATH=$clone/temp/package/bin:$PATH repo=$clone build_image
  podman tag "$IMAGE" "$PREVIOUS_IMAGE"
  rm -rf "$clone"
}

# What bin/serve needs for this TARGET.
need_target() {
  if [ "$TARGET" = zookeeper ]; then
    need_java
    fetch_jars
  elif [ ! -e "$ROOKERY_MAIN" ]; then
    not_run "Rookery built: pnpm build"
  fi
}

# free_ports <n>: the first of n free neighbouring ports on 127.0.0.1.
# Whoever got some may not listen yet, so nobody gets the same ones while its suite runs. Others know nothing of that register. The test
# kit and the test servers take their ports from 10000 on, so these lie below.
free_ports() {
  python3 - "$cache/ports-of-suites" "$1" $$ <<'PY'
import fcntl, os, random, socket, sys
n, suite = map(int, sys.argv[2:])
first, last, block = 6700, 10000, 50  # Browsers and fetch refuse some ports below 6700.
def runs(pid):
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    except PermissionError:
        pass
    return True
given = open(sys.argv[1], "a+")
fcntl.flock(given, fcntl.LOCK_EX)
given.seek(0)
taken = {int(port) for port, pid in map(str.split, given) if runs(int(pid))}
bases = [base for base in range(first, last - n, block) if taken.isdisjoint(range(base, base + n))]
for base in random.sample(bases, len(bases)):
    held = []
    try:
        for port in range(base, base + n):
            s = socket.socket()
            held.append(s)
            s.bind(("127.0.0.1", port))
        given.writelines("%d %d\n" % (port, suite) for port in range(base, base + n, block))
        print(base)
        break
    except OSError:
        continue
    finally:
        for s in held:
            s.close()
else:
    sys.exit("no %d free neighbouring ports" % n)
PY
}

# srvr <port>: what a server says of itself, if anything. ZooKeeper never answers some of those who come while it starts.
srvr() {
  (exec 3<>"/dev/tcp/127.0.0.1/$1" && printf srvr >&3 && timeout 2 cat <&3) 2>/dev/null || true
}

# until_serving <port>...: fails if one of them serves nobody after three minutes. Another process's readiness has no event to await.
until_serving() {
  local port end=$((SECONDS + 180))
  for port in "$@"; do
    until srvr "$port" | grep '^Mode: ' >/dev/null; do
      [ "$SECONDS" -lt "$end" ] || { echo "nobody serves on port $port"; return 1; }
      sleep 0.1
    done
  done
}

heading() { printf '\n== %s (%s)\n' "$1" "$TARGET"; }

# fetch_release <version>: the server of an older release: its jars, and those that its own pom calls "provided".
fetch_release() {
  local extra
  extra=$(printf '<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>' \
    org.xerial.snappy snappy-java 1.1.10.7 io.dropwizard.metrics metrics-core 4.1.12.1 commons-cli commons-cli 1.5.0 \
    org.apache.zookeeper zookeeper "$1")
  echo "<project><modelVersion>4.0.0</modelVersion><groupId>rookery.interop</groupId><artifactId>older</artifactId>
    <version>1</version><packaging>pom</packaging><dependencies>$extra</dependencies></project>" >"$cache/zookeeper-$1.$$"
  # Another suite may be reading the file.
  mv "$cache/zookeeper-$1.$$" "$cache/zookeeper-$1.xml"
  fetch_by_maven "$cache/zookeeper-$1.xml" "$cache/zookeeper-$1"
}
