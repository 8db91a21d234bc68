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

# The scripts are sourced for the variables of zkServer.sh and zkCli.sh, such as ZOO_LOG_DIR. This shell cannot notice all
# their errors, so a server runs them once more, and decides whether it may start.
zoo_refuse() {
  echo "$zoo_file ended the shell, as exit and set -e do. Fix it, or move its settings into zoo.cfg and remove it." >&2
  exit 2
}

# The scripts are sourced outside any function or condition. In a function, declare would make their variables local,
# and in a condition, set -e would have no effect.
zoo_directory=$ZOOCFGDIR
# A script may change the working directory.
[[ $zoo_directory == /* ]] || zoo_directory=$PWD/$zoo_directory
# A rookery command that a script calls must not run that script again.
export ZOOENVDIR=$zoo_directory
unset ZOOSOURCEDDIR
trap zoo_refuse EXIT
for zoo_file in "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
  # As in ZooKeeper, zookeeper-env.sh may set ZOOCFG, and java.env finds the whole path there.
  if [[ $zoo_file == */java.env ]]; then zoo_find_config; fi
  if [ ! -f "$zoo_file" ]; then
    true
  elif zoo_is_untrusted "$zoo_file"; then
    echo "$zoo_file is not run: it belongs to another user, in a directory that everybody can write to." >&2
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
done
trap - EXIT
unset zoo_text ZOOENVDIR
# The server's zoo.cfg may lie in another directory.
export ZOOSOURCEDDIR=$zoo_directory
export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS
zoo_find_config
: "${ZOO_LOG_DIR:=${ZOOBINDIR%/*}/logs}"

# If a script has changed ZOOCFGDIR, the server runs the scripts of both directories.
[ "$ZOOCFGDIR" -ef "$zoo_directory" ] || export -n ZOOCFGDIR
