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

# This tells the server not to run these scripts again.
export ZOOENVDIR=$ZOOCFGDIR
for zoo_file in "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
  [[ $zoo_file != */java.env ]] || zoo_find_config
  [ -f "$zoo_file" ] || continue
  # Bash would take a line with a BOM for an unknown command, and print it with its passwords.
  if LC_ALL=C grep -qsE $'^\xEF\xBB\xBF|\r$' "$zoo_file"; then
    . <(LC_ALL=C sed $'s/^\xEF\xBB\xBF//; s/\r$//; s/BASH_SOURCE/zoo_file/g' "$zoo_file")
  else
    . "$zoo_file"
  fi
  # Bash continues after a file that it cannot read or parse. The server then tries it too, and refuses to start.
  # shellcheck disable=SC2181 # the status of either branch
  [ $? = 0 ] || { [ -r "$zoo_file" ] && tr -d '\r' <"$zoo_file" | bash -n -O extglob 2>/dev/null; } || unset ZOOENVDIR
done
export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS

zoo_find_config
: "${ZOO_LOG_DIR:=${ZOOBINDIR%/*}/logs}"
