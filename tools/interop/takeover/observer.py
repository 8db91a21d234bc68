"""The tests of `rookery takeover observe`. tests.py runs them."""
import json
import re
import shutil
import signal
import subprocess
import threading
from pathlib import Path
from types import SimpleNamespace
from urllib.request import urlopen

from hosts import JARS, ROOKERY, TIMEOUT, expect, until, word
from kazoo.exceptions import BadArgumentsError, BadVersionError, NoAuthError, RolledBackError, RuntimeInconsistency
from kazoo.security import make_acl, make_digest_acl
from load import SHORT_PAUSE_MS, Load, close, connect, everything
from plan import PORT, WORK, ensemble_of, secured, test

# The command of the manual.
PAGE = (Path(__file__).parents[3] / "apps/docs/pages/takeover.md").read_text()
TYPED = re.search(r"```sh takeover\nrookery (takeover observe .*)", PAGE)[1].split()


class Observer:
    def __init__(self, ensemble, id=200, config=None, **variables):
        self.port, self.data, self.log = PORT + 49, ensemble.directory / "observer", ensemble.directory / "observer.out"
        self.address = f"127.0.0.1:{self.port}"
        # What `Load` needs, for clients that know the observer alone.
        self.alone = SimpleNamespace(directory=ensemble.directory, addresses=self.address)
        own = {"zoo.cfg": config or ensemble[1].config, "200": id, "2281": self.port}
        flags = [f"--data-dir={self.data}", f"--admin-port={PORT + 48}", "--client-port-address=127.0.0.1", "--log-level=info"]
        with open(self.log, "w") as out:
            command = [*ROOKERY, *[str(own.get(word, word)) for word in TYPED], *flags]
            self.process = subprocess.Popen(command, stdout=out, stderr=out, env=ensemble.variables | variables)
        ensemble[1].children.append(self.process)

    def serves(self):
        until(lambda: self.process.poll() is not None or "Mode: observer" in word(self.port, "srvr"), "the observer serves")
        expect(self.process.poll() is None, "the observer has ended")
        return self

    def lines(self, message):
        return [json.loads(line) for line in self.log.read_text().split("\n")[:-1] if line.startswith("{") and message in line]

    def joins(self):
        return [line["by"] for line in self.lines("has joined")]

    def stop(self, release):
        """It ends in order, leaves no data, and has had ZooKeeper's digest all the time."""
        self.process.send_signal(signal.SIGTERM)
        expect(self.process.wait(TIMEOUT) == 0, "the observer stops in order")
        expect({path.name for path in self.data.iterdir()} <= {"observer.lock", "control"}, "the copy is removed")
        expect(not self.lines("OBSERVER_DIGEST_MISMATCH"), "a digest differs")
        compared = max(line.get("compared", 0) for line in self.lines("ZooKeeper's leader"))
        expect((compared > 0) == (release != "3.5"), f"{compared} digests are compared")
        return compared

    def refuses(self, text):
        expect(self.process.wait(TIMEOUT) == 1 and text in self.log.read_text(), f"the observer ends, and says: {text}")


def reads_the_same(ensemble, observer, top):
    """Each ZooKeeper server writes the Stat of its configuration for itself, so that has its text compared."""
    ours, theirs = connect(observer.address), connect(f"127.0.0.1:{ensemble.leader().port}")
    for below in (top, "/zookeeper/quota"):
        one, other = everything(ours, below), everything(theirs, below)
        different = [path for path in one.keys() | other.keys() if one.get(path) != other.get(path)]
        expect(not different, f"{different[:3]} differ: {[(one.get(p), other.get(p)) for p in different[:1]]}"[:1000])
    one, other = ours.get("/zookeeper/config")[0], theirs.get("/zookeeper/config")[0]
    expect(one == other, f"/zookeeper/config is {one}, and {other} at the leader")
    close(ours), close(theirs)


def sessions_move(ensemble, observer):
    """A session goes from ZooKeeper to the observer and back, and one the other way round. Each owns the same ephemeral all the way."""
    places = [f"127.0.0.1:{ensemble.leader().port}", observer.address]
    for first, second in (places, places[::-1]):
        client = connect(first)
        session, path = client.client_id[0], client.create("/moving-", ephemeral=True, sequence=True)
        for place in (second, first):
            client.set_hosts(place)
            client._connection._socket.shutdown(2)
            stat = client.retry(client.set, path, place.encode())
            expect(stat.ephemeralOwner == session == client.client_id[0], "the session has moved with its ephemeral")
            expect(client._connection._socket.getpeername()[1] == int(place.split(":")[1]), "the client is at the other server")
        close(client)


def replies_are_zookeepers(observer):
    client, stranger = connect(observer.address), connect(observer.address, login="eve:guess")
    client.create("/ann", acl=[make_digest_acl("ann", "secret", all=True)])
    client.create("/local", acl=[make_acl("ip", "127.0.0.1", all=True)])
    stranger.set("/local", b"by its address")
    client.set("/ann", b"by her login")
    harmful = stranger.create_async("/zookeeper/quota/zookeeper_limits")
    for result, error in ((harmful, BadArgumentsError), (stranger.set_async("/ann", b""), NoAuthError)):
        expect(result.wait(TIMEOUT) and isinstance(result.exception, error),
               f"{result.exception!r} comes in the place of {error.__name__}")
    together = client.transaction()
    together.set_data("/ann", b"never")
    together.check("/ann", 999)
    together.delete("/ann")
    results = [type(result) for result in together.commit()]
    expect(results == [RolledBackError, BadVersionError, RuntimeInconsistency], f"a failed multi has the results {results}")
    close(client), close(stranger)


@test("short")
def observer_briefly():
    """Clients are served through ZooKeeper's leader, with its replies, and go on across its death."""
    with ensemble_of() as ensemble:
        Observer(ensemble, id=2).refuses("is that of ZooKeeper's server.2")
        observer = Observer(ensemble)
        ensemble.start()
        replies_are_zookeepers(observer.serves())
        sessions_move(ensemble, observer)
        expect(b"znode_count" in urlopen(f"http://127.0.0.1:{PORT + 48}/metrics").read(), "the admin port has metrics")
        client = connect(observer.address)
        session, _ = client.client_id[0], client.create("/still/ephemeral", ephemeral=True, makepath=True)
        ensemble.leader().kill_zookeeper()
        until(lambda: len(observer.joins()) > 1, "the observer joins the next leader")
        expect(client.retry(client.set, "/still/ephemeral", b"later").ephemeralOwner == session, "the session lives")
        reads_the_same(ensemble, observer, "/still")
        close(client)
        observer.stop("3.10")


@test("observer")
def observer_local_sessions():
    """A local session writes through the leader, becomes a global one with its first ephemeral, and moves."""
    with ensemble_of(lines=["localSessionsEnabled=true", "localSessionsUpgradingEnabled=true"]) as ensemble:
        ensemble.start()
        observer = Observer(ensemble).serves()
        replies_are_zookeepers(observer)
        sessions_move(ensemble, observer)


@test("observer", sample=["3.10"], **{release: {"release": release} for release in JARS})
def observer_under_load(release):
    """Clients that know the observer alone lose nothing when leaders die, when it must start over, and when it is killed."""
    # A leader then has nothing but its last 500 transactions for a DIFF.
    with ensemble_of(release=release, flags=["-Dzookeeper.snapshotSizeFactor=-1"]) as ensemble:
        ensemble.start()
        observer = Observer(ensemble).serves()
        replies_are_zookeepers(observer)
        sessions_move(ensemble, observer)
        short = connect(observer.address, 4)
        short.create("/short", ephemeral=True)
        with Load(observer.alone, SHORT_PAUSE_MS) as load:
            load.works()
            until(lambda: len(load.made) > 1500, "the clients write")
            expect(short.exists("/short"), "a session of four seconds lives by its pings")
            close(short)
            for _ in range(2):
                leader, joins = ensemble.leader(), len(observer.joins())
                leader.kill_zookeeper()
                until(lambda joins=joins: len(observer.joins()) > joins, "the observer joins the next leader")
                load.works()
                leader.start_zookeeper()
                ensemble.served_by("ZooKeeper")
            expect("DIFF" in observer.joins(), f"a next leader is joined by DIFF, not by {observer.joins()}")
            joins = len(observer.joins())
            observer.process.send_signal(signal.SIGSTOP)
            leader = ensemble.leader()
            leader.kill_zookeeper(), leader.start_zookeeper()
            ensemble.served_by("ZooKeeper")
            direct = connect(ensemble.addresses)
            for result in [direct.set_async("/local", b"%d" % n) for n in range(700)]:
                result.get()
            close(direct)
            observer.process.send_signal(signal.SIGCONT)
            until(lambda: "SNAP" in observer.joins()[joins:], "the observer starts over")
            load.works()
            expect(not observer.lines("OBSERVER_DIGEST_MISMATCH"), "a digest differs")
            observer.process.kill(), observer.process.wait()
            observer = Observer(ensemble).serves()
            count = load.works()
            with load.changing:
                reads_the_same(ensemble, observer, "/still")
        print(f"  {count} writes are all there; the last observer has compared {observer.stop(release)} digests")


@test("observer", sample=["3.5"], **{release: {"release": release} for release in ("3.5", "3.10")})
def observer_joins(release):
    """A state that changes while it is sent ends as ZooKeeper's, in every field."""
    with ensemble_of(release=release) as ensemble:
        ensemble.start()
        client = connect(ensemble.addresses)
        for part in range(30):
            together = client.transaction()
            together.create(f"/part-{part}")
            for n in range(999):
                together.create(f"/part-{part}/znode-{n}", b"x" * 200)
            together.commit()
        with Load(ensemble) as load:
            for _ in range(5):
                observer = Observer(ensemble).serves()
                load.works()
                with load.changing:
                    reads_the_same(ensemble, observer, "/still")
                observer.stop(release)
        close(client)


@test("observer", sample=["3.10"], **{release: {"release": release} for release in ("3.5", "3.10")})
def observer_reconfig(release):
    """A client of the observer changes the members, and reads the new ones. A server that gets the observer's id ends it."""
    with ensemble_of(release=release, lines=["reconfigEnabled=true", "skipACL=yes"]) as ensemble:
        config = shutil.copy(ensemble[1].config, ensemble.directory / "before.cfg")
        observer = Observer(ensemble, config=config)
        ensemble.start()
        client, changed = connect(observer.serves().address), threading.Event()
        reads_the_same(ensemble, observer, "/zookeeper/quota")
        client.get("/zookeeper/config", watch=lambda _: changed.set())
        one = ensemble.followers()[0]
        text, _ = client.reconfig(f"server.{one.id}=localhost:{one.peer_port}:{one.election_port}:observer;127.0.0.1:{one.port}",
                                  None, None)
        expect(b":observer;" in text and changed.wait(TIMEOUT), "the reply has the new members, and the watch fires")
        reads_the_same(ensemble, observer, "/zookeeper/quota")
        close(client)
        client = connect(f"127.0.0.1:{ensemble.leader().port}")
        client.reconfig(f"server.200=localhost:{PORT + 40}:{PORT + 41}:observer;127.0.0.1:{PORT + 42}", None, None)
        observer.refuses("is that of ZooKeeper's server.200")
        Observer(ensemble, config=config).refuses("is that of ZooKeeper's server.200")
        close(client)


@test("observer", sample=["3.8-tls", "3.9-kerberos", "3.5-password"], **{
    f"{release}-{how}": {"release": release, "how": how} for release in JARS for how in ("tls", "kerberos", "password")
})
def observer_secured(release, how):
    """The observer gets in as the servers do. Without their secrets it ends, and says which settings it needs."""
    with ensemble_of(release=release, **secured(how)) as ensemble:
        ensemble.start()
        observer = Observer(ensemble).serves()
        replies_are_zookeepers(observer)
        observer.stop(release)
        bare = ensemble.directory / "bare.cfg"
        bare.write_text("".join(line for line in open(ensemble[1].config) if not line.startswith(("ssl", "quorum."))))
        Observer(ensemble, config=bare).refuses("rejects the observer")
        if how == "password":
            wrong = WORK / "secrets/wrong.conf"
            wrong.write_text((WORK / "secrets/jaas.conf").read_text().replace('password="', 'password="not '))
            Observer(ensemble, SERVER_JVMFLAGS=f"-Djava.security.auth.login.config={wrong}").refuses("it rejects the credentials")
