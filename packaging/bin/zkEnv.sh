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

zoo_find_config() { [[ ${ZOOCFG:=zoo.cfg} == /* || $ZOOCFG == "$ZOOCFGDIR"/* ]] || ZOOCFG=$ZOOCFGDIR/$ZOOCFG; }
zoo_is_strangers() { [[ $(stat -Lc %A "${1%/*}/") == *w? && " 0 $EUID $(zoo_find_config && stat -Lc %u "$ZOOCFG" 2>&1) " != *" $(stat -c %u "$1") "* ]]; }
zoo_has_strangers_link() { # on the path $1, from the directory $2
  local rest=$1/ at=$2
  [[ $1 != /* ]] || at=
  while [ -n "$rest" ]; do
    at=$at/${rest%%/*} rest=${rest#*/}
    [ -L "$at" ] && { zoo_is_strangers "$at" || zoo_has_strangers_link "$(readlink "$at")" "${at%/*}"; } && return
  done
}

unset ZOOENVDIR
zoo_directory=$ZOOCFGDIR
# The scripts that have run or do not exist.
zoo_done=()
for zoo_file in "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
  [[ $zoo_file != */java.env ]] || zoo_find_config
  if [ ! -f "$zoo_file" ]; then
    true
  elif zoo_has_strangers_link "${zoo_file##*/}" "${zoo_file%/*}" || zoo_is_strangers "$(readlink -f "$zoo_file")"; then
    echo "$zoo_file is not run: it belongs to another user, in a directory that everybody can write to." >&2
    continue
  elif LC_ALL=C grep -qsE $'^\xEF\xBB\xBF|\r$' "$zoo_file"; then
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
  # shellcheck disable=SC2181 # bash continues after a file that it cannot read or parse
  [ $? = 0 ] || { [ -r "$zoo_file" ] && tr -d '\r' <"$zoo_file" | bash -n -O extglob 2>/dev/null; } || continue
  zoo_done+=("$zoo_file")
done
unset zoo_text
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
