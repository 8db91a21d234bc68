#!/bin/bash
# Writes zoo.cfg and myid from the variables, and runs its arguments.
set -eu
# shellcheck disable=SC2086 # one line for each server
printf '%s\n' "dataDir=$ZOO_DATA_DIR" "dataLogDir=$ZOO_DATA_LOG_DIR" tickTime=2000 initLimit=5 syncLimit=2 admin.enableServer=false \
  "4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST" $ZOO_SERVERS ${ZOO_CFG_EXTRA:-} >/conf/zoo.cfg
[ -e "$ZOO_DATA_DIR/myid" ] || echo "$ZOO_MY_ID" >"$ZOO_DATA_DIR/myid"
exec "$@"
