"""What ClickHouse does with Rookery as its Keeper."""
import atexit
import os
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from stand import OBSERVER, Stand, until, with_mode
from tap import Tap

ON = "clickhouseExtensions=true"
MAP = "CREATE TABLE d.m (k UInt64, v String) ENGINE = KeeperMap('/m') PRIMARY KEY k"
LOOKUP = "SELECT k FROM d.m WHERE k = 1"


def insert(first, count, value="'x'"):
    return f"INSERT INTO d.m SELECT number, {value} FROM numbers({first}, {count})"


def replica(table, name):
    return f"CREATE TABLE d.{table} (x UInt64) ENGINE = ReplicatedMergeTree('/tables/1/t', '{name}') ORDER BY x"


def shell(port, *words):
    command = ["node", os.environ["ROOKERY_MAIN"], "shell", "-q", "-server", f"127.0.0.1:{port}", *words]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


class ClickHouse(unittest.TestCase):
    def setUp(self):
        self.stand = Stand()
        self.addCleanup(self.stand.close)
        # unittest cleans nothing up when it is interrupted.
        atexit.register(self.stand.close)

    def use_tables(self, query, dropped="abm"):
        query(MAP)
        query("INSERT INTO d.m SELECT number, 'old' FROM numbers(1500)")
        query("INSERT INTO d.m SELECT number, 'new' FROM numbers(1000, 1000)")
        query("ALTER TABLE d.m DELETE WHERE k < 10")
        self.assertEqual(query("SELECT count(), countIf(v = 'new') FROM d.m"), "1990\t1000")
        self.assertEqual(query("SELECT k FROM d.m WHERE k IN (5, 50, 5000)"), "50")
        for name in "ab":
            query(replica(name, name))
        self.assertEqual(query("SELECT total_replicas FROM system.replicas"), "2\n2")
        for name in dropped:
            query(f"DROP TABLE d.{name} SYNC")

    def test_keeps_to_zookeepers_operations_without_the_setting(self):
        tap = Tap(self.stand, *self.stand.keepers(""))
        self.use_tables(self.stand.engine([tap.port]))
        self.assertEqual(tap.seen, set())

    def test_makes_and_drops_tables_with_a_login_and_a_root(self):
        [port] = self.stand.keepers(ON)
        shell(port, "create", "/root")
        tap = Tap(self.stand, port)
        self.use_tables(self.stand.engine([tap.port], "<root>/root</root><identity>click:house</identity>"))
        self.assertEqual({"multiRead", "createIfNotExists within", "removeRecursive"} - tap.seen, set())
        self.assertEqual(shell(port, "ls", "/"), "[root, zookeeper]")

    def test_commits_and_rolls_back_experimental_transactions(self):
        for release in ("25.8", "26.9"):
            with self.subTest(release), Stand() as stand:
                [port] = stand.keepers(ON)
                settings = "<allow_experimental_transactions>1</allow_experimental_transactions>"
                query = stand.engine([port], release=release, settings=settings)
                query("CREATE TABLE d.t (x UInt64) ENGINE = MergeTree ORDER BY x")
                for value, end in ((1, "COMMIT"), (2, "ROLLBACK")):
                    query("BEGIN TRANSACTION")
                    query(f"INSERT INTO d.t SELECT {value}")
                    query(end)
                self.assertEqual(query("SELECT x FROM d.t"), "1")
                self.assertIn("csn-", shell(port, "ls", "/clickhouse/txn/log"))

    def refuses(self, setting, provoke):
        """`provoke` prepares a server with this setting, and returns a query that must fail, and one that must then return 1."""
        for extensions in ("", ON):
            with self.subTest(extensions), Stand() as stand:
                [port] = stand.keepers(f"{setting}\n{extensions}")
                query = stand.engine([port])
                query("SET keeper_max_retries = 1, insert_keeper_max_retries = 1")
                refused, then = provoke(port, query)
                with self.assertRaisesRegex(RuntimeError, "KEEPER_EXCEPTION|INVALID_STATE"):
                    query(refused)
                until(lambda query=query, then=then: query(then) == "1")

    def test_survives_the_refusal_of_a_large_request(self):
        def provoke(_, query):
            query(MAP)
            query(insert(0, 10))
            return insert(10, 1, "repeat('x', 200000)"), LOOKUP

        self.refuses("jute.maxbuffer=100000", provoke)

    def test_survives_the_refusal_at_a_hard_quota(self):
        def provoke(port, query):
            query(MAP)
            query(insert(0, 10))
            shell(port, "setquota", "-N", "10", "/maps")
            return insert(10, 1), LOOKUP

        self.refuses("enforceQuota=true", provoke)

    def test_gets_a_list_above_long_reply_bytes_max(self):
        for extensions in ("", ON):
            with self.subTest(extensions), Stand() as stand:
                query = stand.engine(stand.keepers(f"longReplyBytesMax=65536\n{extensions}"))
                query(MAP)
                for first in range(0, 21_000, 3000):
                    query(insert(first, 3000))
                self.assertEqual(query("SELECT count() FROM (SELECT k FROM d.m LIMIT 1)"), "1")

    def test_survives_the_refusal_without_disk_space(self):
        self.refuses(f"diskReserveBytes={2**50}", lambda _port, _query: (MAP, "SELECT 1"))

    def test_lists_as_release_25_8_does(self):
        tap = Tap(self.stand, *self.stand.keepers(ON))
        # This engine never ends a DROP TABLE with SYNC, also without a Keeper.
        self.use_tables(self.stand.engine([tap.port], release="25.8"), dropped="")
        self.assertEqual({"filteredList", "filteredList within"} - tap.seen, set())

    def test_takes_each_file_of_a_queue_once_through_a_follower(self):
        port = with_mode(self.stand.keepers(ON, ON, ON), "follower")
        tap = Tap(self.stand, port)
        url = self.stand.bucket({f"{n}.csv": f"{n}\n" for n in range(50)})
        query = self.stand.engine([tap.port])
        query(f"CREATE TABLE d.q (x UInt64) ENGINE = S3Queue('{url}/*.csv', NOSIGN, 'CSV') "
              "SETTINGS mode = 'unordered', keeper_path = '/queues/q'")
        query("CREATE TABLE d.taken (x UInt64) ENGINE = Memory")
        query("CREATE MATERIALIZED VIEW d.v TO d.taken AS SELECT x FROM d.q")
        until(lambda: shell(port, "getAllChildrenNumber", "/queues/q/processed") == "50")
        query("DROP TABLE d.q SYNC")
        self.assertEqual(query("SELECT count(), uniqExact(x) FROM d.taken"), "50\t50")
        self.assertEqual({"checkNotExists within", "removeRecursive within"} - tap.seen, set())
        self.assertEqual(shell(port, "ls", "/queues"), "[]")

    def test_goes_on_at_a_server_without_the_setting(self):
        ports = self.stand.keepers(ON, "", "")
        query = self.stand.engine(ports, "<zookeeper_load_balancing>in_order</zookeeper_load_balancing>")
        self.use_tables(query)
        self.assertNotEqual(query("SELECT value FROM system.events WHERE event = 'ZooKeeperMultiRead'"), "")
        query(MAP)
        query("INSERT INTO d.m SELECT number, '' FROM numbers(100)")
        self.stand.processes[ports[0]].kill()
        until(lambda: query("INSERT INTO d.m SELECT number, '' FROM numbers(200)") == "")
        self.assertEqual(query("SELECT count() FROM d.m"), "200")

    def test_inserts_merges_mutates_and_drops_replicas_with_the_operations(self):
        [port] = self.stand.keepers(ON)
        tap = Tap(self.stand, port)
        one, two = servers = [self.stand.server([tap.port]) for _ in range(2)]
        for name, query in enumerate(servers):
            query(replica("t", name))
        for n in [*range(10), *range(10)]:
            one(f"INSERT INTO d.t VALUES ({n})")
        one("OPTIMIZE TABLE d.t FINAL SETTINGS alter_sync = 2")
        one("ALTER TABLE d.t DELETE WHERE x = 9 SETTINGS mutations_sync = 2")
        self.assertEqual(two("SELECT count(), sum(x), uniq(_part) FROM d.t"), "9\t36\t1")
        for query in servers:
            query("DROP TABLE d.t SYNC")
        self.assertEqual(shell(port, "ls", "/tables/1"), "[]")
        self.assertLessEqual({"multiRead", "filteredList", "checkNotExists within"}, tap.seen)

    def test_replicates_between_two_servers_while_the_leader_is_lost(self):
        ports = self.stand.keepers(ON, ON, ON)
        servers = [self.stand.server(ports) for _ in range(2)]
        for name, query in enumerate(servers):
            query(replica("t", name))
        for n in range(20):
            if n == 10:
                self.stand.processes[with_mode(ports, "leader")].kill()
            # The second insert is a duplicate, which ClickHouse must find in its Keeper.
            for query in servers:
                until(lambda query=query, n=n: query(f"INSERT INTO d.t VALUES ({n})") == "")
        for query in servers:
            until(lambda query=query: query("SELECT count(), sum(x) FROM d.t") == "20\t190")

    def test_fails_no_insert_on_a_follower_or_an_observer_in_an_election(self):
        ports = self.stand.keepers(ON, ON, ON, f"{ON}\n{OBSERVER}")
        leader = self.stand.processes[with_mode(ports, "leader")]
        servers = [self.stand.server([with_mode(ports, mode)]) for mode in ("follower", "observer")]
        for name, query in enumerate(servers):
            query(replica("t", name))
        session = "SELECT client_id FROM system.zookeeper_connection"
        sessions = [query(session) for query in servers]

        def insert_once(n):
            if n == 40:
                leader.kill()
            servers[n % 2](f"INSERT INTO d.t SETTINGS insert_keeper_max_retries = 0 VALUES ({n})")

        with ThreadPoolExecutor(6) as pool:
            list(pool.map(insert_once, range(80)))
        # ClickHouse opens a new session after any disconnect.
        self.assertEqual([query(session) for query in servers], sessions)
        for query in servers:
            until(lambda query=query: query("SELECT count(), sum(x) FROM d.t") == "80\t3160")


unittest.main()
