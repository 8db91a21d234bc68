"""Requests and time of a thousand inserts, one after another, with ZooKeeper and with Rookery. Prints the table of the manual."""
import statistics
import sys
import time

from stand import Stand, srvr

INSERTS = 1000
WARM_UP = 200
KEEPERS = {
    "ZooKeeper": ("zookeeper", ""),
    "Rookery": ("rookery", ""),
    "Rookery with the setting": ("rookery", "clickhouseExtensions=true"),
}
TABLES = {
    "KeeperMap": (Stand.engine, "('/t') PRIMARY KEY k"),
    "ReplicatedMergeTree": (Stand.server, "('/t', 'one') ORDER BY k"),
}


def run(table, target, settings):
    start, arguments = TABLES[table]
    with Stand() as stand:
        [port] = stand.keepers(settings, target=target)
        query = start(stand, [port])
        query(f"CREATE TABLE d.t (k UInt64, v String) ENGINE = {table}{arguments}")

        def insert(numbers):
            for n in numbers:
                query(f"INSERT INTO d.t SELECT number + {10 * n}, 'value' FROM numbers(10)")

        insert(range(WARM_UP))
        before, begun = int(srvr(port)["Received"]), time.monotonic()
        insert(range(WARM_UP, WARM_UP + INSERTS))
        seconds, requests = time.monotonic() - begun, int(srvr(port)["Received"]) - before
        assert query("SELECT count() FROM d.t") == f"{10 * (WARM_UP + INSERTS)}"
        return query("SELECT version()"), requests, seconds


rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 3
print("| Table | ClickHouse | Keeper | Requests | Seconds (least to most) |\n| --- | --- | --- | ---: | ---: |")
for table in TABLES:
    runs = [{name: run(table, *keeper) for name, keeper in KEEPERS.items()} for _ in range(rounds)]
    for name in KEEPERS:
        versions, requests, seconds = zip(*(one[name] for one in runs), strict=True)
        took = f"{statistics.median(seconds):.1f} ({min(seconds):.1f} to {max(seconds):.1f})"
        print(f"| `{table}` | {versions[0]} | {name} | {statistics.median(requests):,.0f} | {took} |", flush=True)
