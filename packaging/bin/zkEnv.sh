# shellcheck shell=bash disable=SC1090,SC1091 # it sources the operator's files
# Finds the configuration where ZooKeeper's scripts find it, and runs the files beside it. zkServer.sh and zkCli.sh source this.
ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

if [ "${1:-}" = --config ] && [ $# -ge 2 ]; then
  ZOOCFGDIR=$2
  shift 2
elif [ -e "$ZOOBINDIR/../image/conf.sh" ]; then
  . "$ZOOBINDIR/../image/conf.sh"
fi
: "${ZOOCFGDIR:=${ZOOBINDIR%/*}/conf}"
# shellcheck disable=SC2034 # the operator's files read these
ZOOBIN=$ZOOBINDIR ZOOKEEPER_PREFIX=$ZOOBINDIR/..

# Makes ZOOCFG a path. It may be unset, a name in ZOOCFGDIR, or a path already.
zoo_find_config() {
  : "${ZOOCFG:=zoo.cfg}"
  if [[ $ZOOCFG != /* && $ZOOCFG != "$ZOOCFGDIR"/* ]]; then
    ZOOCFG=$ZOOCFGDIR/$ZOOCFG
  fi
}

# Whether a stranger may have planted the file or link $1: everybody can write to its directory, as to /tmp, and it
# belongs neither to root, nor to the caller, nor to the owner of zoo.cfg. The server has the same rule.
zoo_is_strangers() {
  local directory_mode config_owner owner
  directory_mode=$(stat -Lc %A "${1%/*}/")
  # As in drwxrwxrwt.
  [[ $directory_mode == *w? ]] || return 1
  config_owner=$(zoo_find_config && stat -Lc %u "$ZOOCFG" 2>&1)
  owner=$(stat -c %u "$1")
  [[ " 0 $EUID $config_owner " != *" $owner "* ]]
}

# Whether the path $1, from the directory $2, leads through a stranger's link. Such a link chooses which file runs.
zoo_has_strangers_link() {
  local rest=$1/
  local at=$2
  if [[ $1 == /* ]]; then at=; fi
  while [ -n "$rest" ]; do
    at=$at/${rest%%/*}
    rest=${rest#*/}
    [ -L "$at" ] || continue
    if zoo_is_strangers "$at"; then return 0; fi
    if zoo_has_strangers_link "$(readlink "$at")" "${at%/*}"; then return 0; fi
  done
  return 1
}

zoo_is_untrusted() {
  zoo_has_strangers_link "${1##*/}" "${1%/*}" || zoo_is_strangers "$(readlink -f "$1")"
}

zoo_has_bom_or_crlf() {
  LC_ALL=C grep -qsE $'^\xEF\xBB\xBF|\r$' "$1"
}

# Whether the script $1 has a zero byte, as UTF-16 does, or a CR before the end of a line. Bash misreads such a text,
# perhaps without an error, and only the server can decode it.
zoo_needs_decoding() {
  read -r -d '' _ 2>/dev/null <"$1" || LC_ALL=C grep -qs $'\r.' "$1"
}

# Asks this very bash, in its present modes. Patterns such as @(a|b) need extglob, and before 5.1, <(...) is a syntax
# error in POSIX mode.
zoo_can_be_parsed() {
  local extglob=+O posix=+o
  if shopt -q extglob; then extglob=-O; fi
  if [[ -o posix ]]; then posix=-o; fi
  # Without pipefail, a file that cannot be read would pass as an empty one.
  (
    set -o pipefail
    tr -d '\r' <"$1" | (exec -a bash "$BASH" -n "$extglob" extglob "$posix" posix)
  ) 2>/dev/null
}

# The scripts are sourced outside any function or condition. In a function, declare would make their variables local,
# and in a condition, set -e would have no effect.
unset ZOOENVDIR
zoo_directory=$ZOOCFGDIR
# The scripts that have run or do not exist.
zoo_done=()
for zoo_file in "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
  # A rookery command that the script calls must not run the script again.
  export ZOOENVDIR=$zoo_directory
  # As in ZooKeeper, zookeeper-env.sh may set ZOOCFG, and java.env finds the whole path there.
  if [[ $zoo_file == */java.env ]]; then zoo_find_config; fi
  if [ ! -f "$zoo_file" ]; then
    true
  elif zoo_is_untrusted "$zoo_file"; then
    echo "$zoo_file is not run: it belongs to another user, in a directory that everybody can write to." >&2
    continue
  elif zoo_has_bom_or_crlf "$zoo_file"; then
    # Bash would take a line with a BOM for an unknown command, and print it with its passwords.
    zoo_text=$(LC_ALL=C sed $'s/^\xEF\xBB\xBF//; s/\r$//; s/BASH_SOURCE/zoo_file/g' "$zoo_file") || continue
    # Called as sh, bash is in POSIX mode, and before 5.1 it cannot even parse <(...) there. The script gets that mode
    # back, since it may rely on it: a missing include then ends the shell.
    if [[ -o posix ]]; then zoo_text="set -o posix; $zoo_text"; fi
    set +o posix
    eval '. <(printf "%s\n" "$zoo_text")'
  else
    . "$zoo_file"
  fi
  zoo_status=$?
  if [ -f "$zoo_file" ] && zoo_needs_decoding "$zoo_file"; then continue; fi
  # Bash continues after a file that it cannot read or parse. A script whose last command has failed has the same
  # status, but has run.
  if [ "$zoo_status" = 0 ] || zoo_can_be_parsed "$zoo_file"; then
    zoo_done+=("$zoo_file")
  fi
done
unset zoo_text ZOOENVDIR
export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS
zoo_find_config
: "${ZOO_LOG_DIR:=${ZOOBINDIR%/*}/logs}"

# ZOOENVDIR tells the server not to run the scripts again. It is set last, so that after any failure above the server
# runs them itself, and decides whether it may start.
if [ ! "$ZOOCFGDIR" -ef "$zoo_directory" ]; then
  # A script has changed ZOOCFGDIR, so the server runs the scripts of both directories.
  export -n ZOOCFGDIR
elif [ "${#zoo_done[@]}" = 2 ]; then
  export ZOOENVDIR=$zoo_directory
fi
