"""What the suites share: the blocks of a guide, three servers with its settings, and programs that end with the test."""
import atexit
import contextlib
import http.client
import itertools
import logging
import os
import re
import select
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, TypeVar

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

T = TypeVar("T")
HERE = Path(__file__).parent
PAGES = HERE.parents[2] / "apps/docs/pages"
# This only ends a hang. A busy machine takes many times as long as a quiet one.
TIMEOUT = int(os.environ.get("TIMEOUT", 600))
JVM = ["java", "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
signal.signal(signal.SIGTERM, signal.default_int_handler)
# kazoo would warn of every connection that a kill closes.
logging.getLogger("kazoo").setLevel(logging.ERROR)


def word(port: int, text: str) -> str:
    """The answer to a four-letter word. It is empty if the server gives none."""
    try:
        with socket.create_connection(("127.0.0.1", port), 10) as server:
            server.sendall(text.encode())
            return b"".join(iter(lambda: server.recv(65536), b"")).decode()
    except OSError:
        return ""


def request(port: int, path: str, body: bytes | None = None, content_type: str = "application/json") -> str:
    """Raises an OSError unless the status is 200."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)) as server:
        server.request("GET" if body is None else "POST", path, body, {"Content-Type": content_type})
        response = server.getresponse()
        text = response.read().decode()
    if response.status != 200:
        raise OSError(f"{path}: {response.status} {text[:2000]}")
    return text


class GuideTest(unittest.TestCase):
    """Starts three servers with the block `zoo.cfg` of the page. The page's zk1:2181 to zk3:2181 become their addresses."""

    page: str

    def setUp(self) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="rookery-guide-"))
        self.text = (PAGES / self.page).read_text()
        self.ports = itertools.count(int(os.environ["FIRST_PORT"]))
        self.client_ports = [next(self.ports) for _ in range(3)]
        self.running: dict[str, subprocess.Popen[str]] = {}
        self.began = time.monotonic()
        # unittest cleans nothing up when it is interrupted.
        atexit.register(self.doCleanups)
        if os.environ.get("KEEP"):
            print(f"\n  logs and data stay in {self.directory}", end="")
        else:
            self.addCleanup(shutil.rmtree, self.directory, ignore_errors=True)
        print()
        self.start_ensemble()

    def tearDown(self) -> None:
        self.zk.stop()
        self.zk.close()

    def block(self, name: str) -> str:
        """The page's code blocks that have this name after their language."""
        text = "".join(re.findall(rf"^```\w+ {re.escape(name)}\n(.*?)^```$", self.text, re.M | re.S))
        for id, port in enumerate(self.client_ports, 1):
            text = text.replace(f"zk{id}:2181", f"127.0.0.1:{port}")
        return text.replace("/etc/rookery", str(self.directory))

    def write(self, name: str, text: str) -> Path:
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def shell(self, script: str) -> str:
        """Runs commands of the page, and returns their output."""
        self.assertTrue(script.strip(), "the page lacks these commands")
        command = ["bash", "-euo", "pipefail", "-c", f'rookery() {{ node "$ROOKERY_MAIN" "$@"; }}\n{script}']
        done = subprocess.run(command, cwd=self.directory, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
        return done.stdout

    def assert_tested_version(self, version: str) -> None:
        self.assertTrue(version in self.text, f"{self.page} does not name the version that runs here: {version}")

    def start(self, name: str, command: Sequence[object], **options: Any) -> subprocess.Popen[str]:
        """Starts a program that must run until `kill` or `finish`."""
        with open(self.directory / f"{name}.log", "a") as log:
            defaults = {"cwd": self.directory, "stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, "text": True}
            process = subprocess.Popen(list(map(str, command)), **defaults | options)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        self.running[name] = process
        return process

    def kill(self, name: str) -> None:
        process = self.running.pop(name)
        process.kill()
        process.wait()

    def log(self, name: str) -> str:
        return (self.directory / f"{name}.log").read_text(errors="replace")

    def fail_with_logs(self, reason: str, names: Sequence[str]) -> None:
        tails = "".join(f"\n--- {name}.log\n{self.log(name)[-3000:]}" for name in names)
        self.fail(f"{reason}{tails}\n{reason}. KEEP=1 keeps the complete logs")

    def until(self, what: str, holds: Callable[[], T]) -> T:
        """Polls, because the state of another process has no event to await. Fails at once if a program has ended by itself."""
        end, error = time.monotonic() + TIMEOUT, None
        while time.monotonic() < end:
            if ended := [name for name, process in self.running.items() if process.poll() is not None]:
                self.fail_with_logs(f"{', '.join(ended)} ended before this: {what}", ended)
            try:
                if found := holds():
                    print(f"  {time.monotonic() - self.began:4.0f} s  {what}")
                    return found
            except (OSError, KazooException) as caught:
                error = caught
            time.sleep(0.5)
        self.fail_with_logs(f"not within {TIMEOUT} s: {what} (last error: {error})", list(self.running))

    def start_load(self, command: Sequence[object]) -> None:
        """Starts a client that writes until its input ends. It creates a topic or table for each line of input, and echoes the line."""
        self.start("load", command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def create_through_load(self, name: str) -> None:
        load = self.running["load"]
        print(name, file=load.stdin, flush=True)
        self.until(f"the client has created `{name}`", lambda: select.select([load.stdout], [], [], 0)[0])
        if load.stdout.readline().strip() != name:
            self.fail_with_logs(f"the client could not create `{name}`", ["load"])

    def finish_load(self) -> None:
        """The client reads everything back, and prints how many records were sent, acknowledged and lost."""
        load = self.running.pop("load")
        counts = load.communicate(timeout=TIMEOUT)[0].split()
        if len(counts) != 3:
            self.fail_with_logs("the client could not read its records", ["load"])
        sent, acknowledged, lost = map(int, counts)
        self.assertGreater(sent, 0)
        self.assertEqual((acknowledged, lost), (sent, 0))
        print(f"  all {sent} records are there")

    def start_ensemble(self) -> None:
        settings = self.block("zoo.cfg")
        # Only the page's four-letter words are allowed, and `cons`, with which the tests find sessions.
        whitelist = re.compile(r"^4lw\.commands\.whitelist=(.*)\n", re.M)
        words = ",".join([*whitelist.findall(settings), "cons"])
        members = [f"server.{id}=127.0.0.1:{next(self.ports)}:{next(self.ports)};127.0.0.1:{port}"
                   for id, port in enumerate(self.client_ports, 1)]
        self.write("jaas.conf", self.block("jaas.conf")).chmod(0o600)
        for id, port in enumerate(self.client_ports, 1):
            data = self.write(f"server-{port}/myid", str(id)).parent
            # ZooKeeper has no defaults for the two limits.
            lines = [f"dataDir={data}", "initLimit=10", "syncLimit=5", "admin.enableServer=false", f"4lw.commands.whitelist={words}"]
            self.write(f"server-{port}.cfg", "\n".join([*lines, *members, whitelist.sub("", settings)]))
            self.start_server(port)
        self.await_ensemble()
        self.zk = KazooClient(",".join(f"127.0.0.1:{port}" for port in self.client_ports), timeout=60)
        self.zk.start(TIMEOUT)

    def start_server(self, port: int) -> None:
        # ZooKeeper takes these two settings only as system properties.
        properties = re.findall(r"^(?:jute\.maxbuffer|java\.security\.auth\.login\.config)=.*", self.block("zoo.cfg"), re.M)
        flags = {"JDK_JAVA_OPTIONS": " ".join(f"-D{line}" for line in properties)} if os.environ["TARGET"] == "zookeeper" else {}
        self.start(f"server-{port}", [HERE.parent / "bin/serve", f"./server-{port}.cfg"], env=os.environ | flags)

    def await_ensemble(self) -> None:
        self.until("three servers serve", lambda: all("Mode: " in word(port, "srvr") for port in self.client_ports))

    def sessions(self) -> dict[int, int]:
        """The timeout of each connected session."""
        answers = "".join(word(port, "cons") for port in self.client_ports)
        return {int(id, 16): int(timeout) for id, timeout in re.findall(r"sid=0x(\w+),.*?to=(\d+)", answers)}

    def owners(self, paths: Sequence[str]) -> list[tuple[int, int]]:
        """For each ephemeral znode, its session and the zxid that created it."""
        self.zk.retry(self.zk.sync, "/")
        stats = {path: self.zk.retry(self.zk.exists, path) for path in paths}
        self.assertEqual([path for path, stat in stats.items() if not (stat and stat.ephemeralOwner)], [], "these ephemerals are missing")
        return [(stat.ephemeralOwner % 2**64, stat.czxid) for stat in stats.values()]

    def assert_session_timeout(self, path: str, milliseconds: int) -> None:
        [(session, _)] = self.owners([path])
        self.assertEqual(self.until(f"the owner of {path} is connected", lambda: self.sessions().get(session)), milliseconds)

    def tree(self, path: str) -> dict[str, int]:
        """The data size of each znode of a subtree."""
        children, stat = self.zk.get_children(path, include_data=True)
        return {path: stat.dataLength} | {below: size for child in children for below, size in self.tree(f"{path}/{child}").items()}

    @contextlib.contextmanager
    def leader_killed(self, ephemerals: Sequence[str]) -> Iterator[None]:
        """Runs the body on the two other servers. The owners of `ephemerals` must keep them. Then the server returns."""
        before = self.owners(ephemerals)
        [leader] = self.until("there is a leader", lambda: [port for port in self.client_ports if "Mode: leader" in word(port, "srvr")])
        self.kill(f"server-{leader}")
        self.until("the killed leader is replaced", lambda: any("Mode: leader" in word(port, "srvr") for port in self.client_ports))
        self.until("the sessions are connected", lambda: {session for session, _ in before} <= self.sessions().keys())
        yield
        self.assertEqual(self.owners(ephemerals), before, f"one of {ephemerals} was created again")
        self.start_server(leader)
        self.await_ensemble()
