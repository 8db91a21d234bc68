#!/usr/bin/env bash
# Asks ZooKeeper and Rookery the same about authentication. Arguments go to vitest. See README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$interop/sasl/kdc.sh"
TARGET=rookery
heading "authentication, beside ZooKeeper"
need_java
need_target
need_kdc
fetch_jars
# The bash of RHEL 8. The subshell keeps it off the PATH.
(fetch_by_conda old-bash bash=4.4) || exit
export OLD_BASH=$cache/old-bash/bin/bash
[ -n "${ZOOKEEPER_SCRIPTS:-}" ] || fetch_source
cd "$interop"
exec node_modules/.bin/vitest run --config authentication/vitest.config.ts "$@"
