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

# This tells the server not to read these scripts again.
export ZOOENVDIR=$ZOOCFGDIR
for zoo_file in "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
  [ -f "$zoo_file" ] || continue
  # Bash would take a line with a BOM for an unknown command, and print it with its passwords.
  if LC_ALL=C grep -qsE $'^\xEF\xBB\xBF|\r$' "$zoo_file"; then
    . <(LC_ALL=C sed $'s/^\xEF\xBB\xBF//; s/\r$//' "$zoo_file")
  else
    . "$zoo_file"
  fi
done
export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS

: "${ZOOCFG:=zoo.cfg}" "${ZOO_LOG_DIR:=${ZOOBINDIR%/*}/logs}"
[[ $ZOOCFG == /* ]] || ZOOCFG=$ZOOCFGDIR/$ZOOCFG
