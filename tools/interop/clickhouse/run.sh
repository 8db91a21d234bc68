#!/usr/bin/env bash
# ClickHouse with Rookery as its Keeper. `run.sh measure [rounds]` counts requests and time beside ZooKeeper. Other arguments go to unittest.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$TARGET" = rookery ] || not_run "TARGET=rookery: ZooKeeper has none of Keeper's operations"
need_target
need python3 python3
# chdb has no build for Python 3.15. Only its engines run on the earlier one.
python=$(cat "$interop/clickhouse/.python-version")

# fetch_engine <release of ClickHouse> <package>: without its dependencies, which are for data frames.
export ENGINES=$cache/chdb
fetch_engine() {
  local venv=$ENGINES/$1
  [ ! -e "$venv/.whole-$python" ] || return 0
  echo "fetching $2 from PyPI"
  (fetch_by_conda "python-$python" "python=$python" && python3 -m venv --clear "$venv")
  download "$venv/bin/pip" -q --disable-pip-version-check install --no-deps "$2"
  : >"$venv/.whole-$python"
}
fetch_engine 26.9 chdb-core==26.9.0
fetch_engine 25.8 chdb==3.7.2

FIRST_PORT=$(free_ports 50)
# ClickHouse's client of S3 would ask the cloud's metadata service who it is.
export FIRST_PORT AWS_EC2_METADATA_DISABLED=true AWS_REGION=us-east-1 PYTHONDONTWRITEBYTECODE=1
if [ "${1:-}" = measure ]; then
  TARGET=zookeeper need_target
  exec python3 "$interop/clickhouse/measure.py" "${@:2}"
fi
fetch_seaweedfs
heading "ClickHouse"
WEED=$weed exec python3 "$interop/clickhouse/cases.py" -v "$@"
