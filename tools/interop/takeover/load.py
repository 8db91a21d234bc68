"""Clients under constant load, and their invariants: no acknowledged write is lost, no name is given twice, no lock has two holders."""
import logging
import os
import random
import subprocess
import threading
import time
from functools import partial
from itertools import pairwise

from hosts import JARS, expect, until
from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss, KazooException, NodeExistsError, NoNodeError, SessionMovedError
from kazoo.retry import KazooRetry
from kazoo.security import make_acl, make_digest_acl
from plan import IS_SAMPLE, SEED

logging.getLogger("kazoo").setLevel(logging.CRITICAL)
SESSION = 120
# Between two requests of a client. With the short pause, the load fills two cores, and every process starts slowly.
SHORT_PAUSE_MS = 10
PAUSE_MS = 200 if IS_SAMPLE else SHORT_PAUSE_MS
UNKNOWN = (ConnectionLoss, SessionMovedError)


def connect(addresses, timeout=SESSION, login="ann:secret", **more):
    # By default kazoo doubles its pause between attempts, and the results would be kazoo's.
    retry = partial(KazooRetry, max_tries=-1, delay=0.05, backoff=1, max_jitter=0.2)
    client = KazooClient(addresses, timeout, connection_retry=retry(), command_retry=retry(), auth_data=[("digest", login)], **more)
    client.start(120)
    return client


def close(client):
    client.stop()
    client.close()


def everything(client, top):
    """Data, Stat and ACL of all znodes below a path."""
    found, open = {}, [top]
    client.retry(client.sync, top)
    while open:
        path = open.pop()
        found[path] = (client.retry(client.get, path), client.retry(client.get_acls, path)[0])
        open += [f"{path}/{name}" for name in client.retry(client.get_children, path)]
    return found


def fill(ensemble, znodes):
    client = connect(ensemble.addresses)
    for part in range(znodes // 1000):
        together = client.transaction()
        together.create(f"/part-{part}")
        for n in range(999):
            together.create(f"/part-{part}/znode-{n}", b"x" * 100)
        together.commit()
    close(client)


class Load:
    def __init__(self, ensemble, pause_ms=PAUSE_MS):
        self.directory, self.chance, self.pause = ensemble.directory, random.Random(SEED), pause_ms / 1000
        self.made, self.times, self.broken = [], [], []
        self.held = {"kazoo": 0, "Curator": 0}
        self.watching = {"kazoo": -1, "Java": -1}
        self.over, self.changing = threading.Event(), threading.Lock()
        self.clients = [connect(ensemble.addresses) for _ in range(6)]
        self.own = self.clients[0]
        for path in ("/load/names", "/load/kinds", "/load/bell", "/still/quota"):
            self.own.ensure_path(path)
        self.own.create("/zookeeper/quota/still/quota/zookeeper_limits", b"count=100000,bytes=-1", makepath=True)
        self.own.create("/zookeeper/quota/still/quota/zookeeper_stats", b"count=0,bytes=0")
        self.sessions = [client.client_id[0] for client in self.clients]
        for n, client in enumerate(self.clients):
            client.create(f"/load/kazoo-{n}", ephemeral=True)
            client.add_listener(lambda state: state == "LOST" and not self.over.is_set()
                                and self.broken.append("a session of kazoo's is lost"))
        classes = f"{self.directory.parent}/classes:{JARS['3.10']}/*"
        command = ["java", "-Xmx96m", "-XX:TieredStopAtLevel=1", "-cp", classes, "Load",
                   ensemble.addresses, str(self.directory / "curator"), f"{SESSION}000", str(pause_ms)]
        self.java = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.watch(self.clients[1])
        works = [self.write, self.write, self.lock, self.lock, self.change]
        self.threads = [threading.Thread(target=self.repeat, args=pair, daemon=True) for pair in zip(works, self.clients[1:], strict=True)]
        for thread in [*self.threads, threading.Thread(target=self.hear_java, daemon=True)]:
            thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.over.set()
        self.java.kill()
        self.java.wait()
        for client in self.clients:
            close(client)

    def repeat(self, work, client):
        while not self.over.wait(self.pause):
            try:
                work(client)
            except UNKNOWN:
                pass
            except Exception as error:
                if not self.over.is_set():
                    self.broken.append(f"kazoo: {error!r}")

    def write(self, client):
        path, stat = client.create("/load/names/kazoo-", b"x" * 100, sequence=True, include_data=True)
        self.note(path, stat.czxid)

    def note(self, path, zxid):
        self.made.append((path, zxid))
        self.times.append(time.monotonic())

    def lock(self, client):
        lock = client.Lock("/load/lock")
        client.retry(lock.acquire)
        try:
            os.mkdir(self.directory / "holder")
            time.sleep(3 * self.pause)
            os.rmdir(self.directory / "holder")
        except FileExistsError:
            self.broken.append("kazoo's lock has two holders")
        client.retry(lock.release)
        self.held["kazoo"] += 1

    def watch(self, client):
        """One watch at a time, which must last through whatever comes. kazoo sets its watches again after each connection."""
        client.DataWatch("/load/bell", lambda _, stat: self.watching.update(kazoo=stat.version))

    def change(self, client):
        """Changes of every kind, also those that fail."""
        chance = self.chance
        path = f"/still/{chance.choice(['quota/', '', 'größe '])}{chance.randrange(12)}"
        acl = [make_digest_acl("ann", "secret", all=True), make_acl("ip", f"10.0.0.{chance.randrange(5)}", read=True)]
        data = chance.choice([None, b"", chance.randbytes(chance.choice([5, 500, 50_000]))])
        with self.changing:
            try:
                kind = chance.randrange(7)
                if kind == 0:
                    client.create(path, data, acl=chance.choice([None, acl]))
                elif kind == 1:
                    client.set(path, data)
                elif kind == 2:
                    client.set_acls(path, acl)
                elif kind == 3:
                    client.delete(path, recursive=True)
                elif kind == 4:
                    client.create(f"{path}/", data, sequence=True)
                elif kind == 5:
                    together = client.transaction()
                    together.create(f"{path}/a", data or b"")
                    together.set_data(path, b"together")
                    together.check(path, chance.choice([-1, -1, 999]))
                    together.delete(f"{path}/a")
                    together.commit()
                else:
                    time.sleep(0.05)
            except (NodeExistsError, NoNodeError):
                pass

    def hear_java(self):
        for line in self.java.stdout:
            kind, _, rest = line.strip().partition(" ")
            if kind == "made":
                self.note(rest.split()[0], int(rest.split()[1]))
            elif kind == "held":
                self.held["Curator"] += 1
            elif kind == "watches":
                self.watching["Java"] = int(rest)
            else:
                self.broken.append(rest)

    def pause_since(self, began):
        """The longest time without an acknowledged write."""
        times = [began, *sorted(at for at in list(self.times) if at > began), time.monotonic()]
        return max(later - earlier for earlier, later in pairwise(times))

    def works(self):
        """All kinds of clients go on, and nothing that they were told is lost."""
        own, held, count = self.own, dict(self.held), len(self.made)
        version = own.retry(own.set, "/load/bell", b"").version

        def all_progress():
            is_heard = all(seen >= version for seen in self.watching.values())
            are_locking = all(self.held[name] > before for name, before in held.items())
            return is_heard and are_locking and len({path[12:16] for path, _ in self.made[count:]}) == 2

        until(lambda: self.broken or all_progress(), "watches fire, locks are taken, and writes go on")
        expect(not self.broken, "; ".join(self.broken[:3]))
        made = list(self.made)
        own.retry(own.sync, "/")
        there = set(own.retry(own.get_children, "/load/names"))
        lost = [path for path, _ in made if path[12:] not in there]
        expect(not lost, f"{len(lost)} acknowledged writes are lost: {lost[:3]}")
        numbered = sorted((int(path[-10:]), zxid) for path, zxid in made)
        expect(all(a[0] < b[0] and a[1] < b[1] for a, b in pairwise(numbered)), "a name was given twice, or a zxid went back")
        for n, session in enumerate(self.sessions):
            stat = own.retry(own.exists, f"/load/kazoo-{n}")
            expect(stat and stat.ephemeralOwner == session, "an ephemeral is lost")
        self.forget(made, there)
        return len(made)

    def forget(self, made, there):
        """A list of children must stay below what a client reads. The newest names stay, so that the next look has them, too."""
        if len(there) < 20_000:
            return
        old = {path for path, _ in made[:-1000]}
        for result in [self.own.delete_async(path) for path in old]:
            try:
                result.get()
            except KazooException:
                pass
        del self.made[: len(made) - 1000]

    def the_same_across(self, move):
        """Clients read every field the same before and after the move. Resolves to the pause."""
        with self.changing:
            before = everything(self.own, "/still")
            began = time.monotonic()
            move()
            after = everything(self.own, "/still")
        different = [path for path in before.keys() | after.keys() if before.get(path) != after.get(path)]
        expect(not different, f"{different[:3]} differ: {[(before.get(p), after.get(p)) for p in different[:1]]}"[:1000])
        return self.pause_since(began)
