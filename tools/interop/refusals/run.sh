#!/usr/bin/env bash
# What the Java, C, kazoo and Go clients do when a limit of Rookery refuses them. Arguments go to unittest.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$TARGET" = rookery ] || not_run "TARGET=rookery: the limits are Rookery's"
heading "refusals, with the Java, C, kazoo and Go clients"
need_target
need_java
need go golang-go
need_c_client
fetch_jars
fetch_kazoo

DRIVERS=$(mktemp -d)
trap 'rm -rf "$DRIVERS"' EXIT
javac -nowarn --release 25 -cp "$INTEROP_JARS/*" -d "$DRIVERS" "$interop/refusals/Driver.java"
gcc -std=c23 -D_GNU_SOURCE -Wall -Wextra -Werror -o "$DRIVERS/c" "$interop/refusals/driver.c" -lzookeeper_mt -lpthread
(cd "$interop/go" && download go mod download && go build -o "$DRIVERS/go" ./refusals)

FIRST_PORT=$(free_ports 10)
export DRIVERS FIRST_PORT PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$interop/clickhouse
"$kazoo/python" "$interop/refusals/cases.py" -v "$@"
