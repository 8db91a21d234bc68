#!/usr/bin/env bash
# `rookery shell`, for scripts that call ZooKeeper's.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$(readlink -f "$0")")/zkEnv.sh"
exec "$ZOOBINDIR/rookery" shell "$@"
