"""The tests: each states what an operator may rely on. Arguments: a directory, the first of fifty ports, and names of tests or groups."""
import os
import random
import re
import shutil
import signal
import subprocess
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

import applications  # noqa: F401 (its tests are among these)
import cuts  # noqa: F401 (its tests are among these)
import observer  # noqa: F401 (its tests are among these)
import restarts  # noqa: F401 (its tests are among these)
import turn_back  # noqa: F401 (its tests are among these)
from hosts import CREDENTIALS, JARS, ROOKERY, TIMEOUT, expect, until, word
from kazoo.exceptions import ConnectionLoss
from kazoo.security import make_acl
from load import Load, close, connect, everything, fill
from plan import SEED, WORK, ensemble_of, run, secured, test


def go(ensemble, *flags):
    ensemble[1].takeover("go", *flags, says="The ensemble is Rookery's")
    ensemble.served_by("Rookery")


def back(ensemble, *flags):
    ensemble[1].takeover("return", "--anyway", *flags, says="The ensemble is ZooKeeper's")
    ensemble.served_by("ZooKeeper")
    digest_is_right(ensemble)


def digest_is_right(ensemble):
    """ZooKeeper has compared its tree with the digest in Rookery's snapshot. Only the leader's count tells: a follower also counts the
    differences that it sees while it takes a full state from a leader that goes on."""
    leader = ensemble.leader()
    expect(not leader.metric("digest_mismatches_count", leader.port), "ZooKeeper finds a wrong digest")


def there_and_back(ensemble, load, *flags):
    there = load.the_same_across(lambda: go(ensemble))
    load.works()
    returned = load.the_same_across(lambda: back(ensemble, *flags))
    print(f"  writes paused for {there:.2f} s, and for {returned:.2f} s on the rollback; "
                  f"{load.works()} are all there")
    ensemble.finish_back()


@test("short")
def the_manual():
    """from-zookeeper.md is followed word for word, with an election meanwhile, the rollback, and a second takeover to its end."""
    page = (Path(__file__).parents[3] / "apps/docs/pages/from-zookeeper.md").read_text()
    blocks = re.findall(r"```sh takeover\n(.*?)```", page, re.S)
    expect(len(blocks) == 5, "the page has its five blocks")
    (WORK / "bin").mkdir(exist_ok=True)
    (WORK / "bin/rookery").write_text(f'#!/bin/sh\nexec {" ".join(ROOKERY)} "$@"\n')
    (WORK / "bin/rookery").chmod(0o755)
    with ensemble_of(lines=["snapCount=500"]) as ensemble:
        def shell(host, block):
            # Each block is typed into a shell that has seen the first one.
            script = "\n".join(["set -e", *re.findall(r"^export .*", blocks[0], re.M), block])
            script = script.replace("/etc/zookeeper/conf/zoo.cfg", str(host.config))
            env = os.environ | {"PATH": f"{WORK}/bin:{os.environ['PATH']}", "ROOKERY_TAKEOVER_WORD_PORT": str(host.word_port),
                                "ROOKERY_TAKEOVER_ADMIN_PORT": str(host.admin_port)}
            with open(host.directory / "rookery.out", "a") as out:
                return subprocess.Popen(["bash", "-c", script], env=env, stdout=out, stderr=out)

        def typed(host, block):
            expect(shell(host, block).wait(3 * TIMEOUT) == 0, f"this fails: {block}")

        def follow():
            for host in ensemble.hosts:
                host.rookery = shell(host, "exec " + blocks[1])
            ensemble.ready()

        ensemble.variables["ROOKERY_TAKEOVER_CREDENTIALS"] = re.search(r"CREDENTIALS=(\S+)", blocks[0])[1]
        ensemble.start()
        with Load(ensemble) as load:
            for host in ensemble.hosts:
                typed(host, blocks[0])
            follow()
            leader = ensemble.leader()
            leader.kill_zookeeper()
            leader.start_zookeeper()
            ensemble.served_by("ZooKeeper")
            load.works()
            ensemble.ready()
            expect(all(host.metric("takeover_digests_compared") > 0 for host in ensemble.hosts), "digests are compared")
            metrics = urllib.request.urlopen(f"http://127.0.0.1:{ensemble[1].admin_port}/metrics").read().decode()
            expect(re.search(r"^takeover_behind_ms \d+$", metrics, re.M), "/metrics has the distance")
            load.the_same_across(lambda: typed(ensemble[1], blocks[2]))
            ensemble.served_by("Rookery")
            load.works()
            old = ensemble[2].start_zookeeper(["-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"])
            expect(old.wait(TIMEOUT) != 0, "ZooKeeper does not start on a directory whose vote is taken")
            load.the_same_across(lambda: typed(ensemble[1], blocks[3]))
            ensemble.served_by("ZooKeeper")
            load.works()
            ensemble.finish_back()
            follow()
            print(f"  writes paused for {load.the_same_across(lambda: go(ensemble)):.2f} s")
            typed(ensemble[1], blocks[4])
            expect(not load.own.retry(load.own.exists, "/zookeeper/rookery"), "the baseline zxid is gone")
            for host in ensemble.hosts:
                expect(not list(host.directory.glob("**/snapshot.*")), "the old files are gone")
                expect("CREDENTIALS" not in host.output() and ensemble.variables["ROOKERY_TAKEOVER_CREDENTIALS"][8:] not in host.output(),
                       "no secret is in the log")
            ensemble[3].stop_rookery()
            ensemble[3].serve()
            ensemble.served_by("Rookery")
            print(f"  {load.works()} writes are all there")


@test("kinds", sample=["3.5-3-tls", "3.8-3-kerberos", "3.10-5"], **{
    f"{release}-{size}{'-' + how if how else ''}": {"release": release, "size": size, "how": how}
    for release in JARS for size, how in ((3, ""), (5, ""), (3, "tls"), (3, "kerberos"))
})
def release(how, **arguments):
    """An ensemble of this release is taken over and given back."""
    with ensemble_of(**arguments, **secured(how)) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            ensemble.follow()
            there_and_back(ensemble, load)


@test()
def kerberos():
    """An ensemble that demands Kerberos of clients and peers is taken over and given back. Rookery has only keytabs."""
    subprocess.run(["kinit", "-kt", WORK / "kdc/alice.keytab", "alice"], check=True)
    with ensemble_of(**secured("kerberos-for-all")) as ensemble:
        ensemble.variables["KRB5CCNAME"] = f"FILE:{WORK}/no-tickets"
        ensemble.start()
        client = connect(ensemble.addresses, sasl_options={"mechanism": "GSSAPI"})
        client.create("/mine", ephemeral=True, acl=[make_acl("sasl", "alice@KAZOOTEST.ORG", all=True)])
        ensemble[1].takeover("check", code=1, says="takeover.clientConfig", CLIENT_JVMFLAGS="")
        ensemble.follow()
        for move in (go, back):
            move(ensemble)
            stat = client.retry(client.set, "/mine", b"written")
            expect(stat.ephemeralOwner == client.client_id[0], "the client has lost its session")
        close(client)
        ensemble.finish_back()


@test("kinds", observer={"size": 4, "observers": [4]}, two={"size": 2}, alone={"size": 1},
       weights={"size": 4, "lines": ["group.1=1:2:3:4", "weight.1=3", "weight.2=1", "weight.3=1", "weight.4=2"]},
       without_digests={"flags": ["-Dzookeeper.digest.enabled=false"]},
       snappy={"flags": ["-Dzookeeper.snapshot.compression.method=snappy"], "lines": ["snapCount=200", "autopurge.purgeInterval=1"]})
def shape(**arguments):
    """An ensemble of this shape is taken over and given back, all servers at once."""
    with ensemble_of(**arguments) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            ensemble.follow()
            there_and_back(ensemble, load, "--at-once")


def with_kills(ensemble, chance, words, who):
    """Runs a command while processes are killed at random times. Then it does what an operator would: start them, and run it again."""
    command = ensemble[1].begin(*words)
    # The servers begin when the command has printed something, or soon after its start.
    time.sleep(chance.uniform(0.8, 2.5 if who == "Rookery" else 9))
    killed = []
    for _ in range(chance.randint(1, 4)):
        host = chance.choice(ensemble.hosts)
        what = chance.choice(["Rookery", "Rookery", "Rookery", "all", "command", "ZooKeeper"])
        killed.append(f"{what} {host.id}" if what in ("Rookery", "ZooKeeper") else what)
        if what == "command":
            command.kill()
        elif what == "ZooKeeper":
            if host.zookeeper_pid():
                host.kill_zookeeper()
                # As a supervisor does. It fails where the vote is Rookery's.
                host.start_zookeeper()
        else:
            victims = [one for one in (ensemble.hosts if what == "all" else [host]) if one.rookery.poll() is None]
            for one in victims:
                one.stop_rookery()
            for one in victims:
                one.serve()
        time.sleep(chance.expovariate(1 / 0.4))
    text, _ = command.communicate(timeout=3 * TIMEOUT)
    with open(ensemble.directory / "commands.out", "a") as out:
        out.write(f"$ rookery takeover {words[0]}, while {killed} were killed\n{text}")
    until(lambda: ensemble.is_served_by(who) or ensemble[1].takeover(*words, code=None) == 0, f"{words[0]} succeeds")
    ensemble.served_by(who)
    return ", ".join(killed)


@test(short={"release": "3.5", "rounds": 1, "groups": ["short"]},
       twenty={"release": "3.10", "rounds": 20}, five={"release": "3.8", "size": 5, "rounds": 5}, old={"release": "3.5", "rounds": 5})
def kills(rounds, **arguments):
    """Takeovers and returns in a row lose nothing, whenever processes are killed."""
    chance = random.Random(SEED)
    with ensemble_of(lines=["snapCount=2000"], **arguments) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            for round in range(1, rounds + 1):
                ensemble.follow()
                there = with_kills(ensemble, chance, ["go"], "Rookery")
                load.works()
                returned = with_kills(ensemble, chance, ["return", "--anyway"], "ZooKeeper")
                print(f"  round {round}: killed {there}; on the rollback {returned}; {load.works()} writes are all there")
                for host in ensemble.hosts:
                    # A process that was started again may have found the vote given back.
                    if host.rookery.wait(TIMEOUT) == 3 and "is ZooKeeper's again" in host.output().splitlines()[-1]:
                        host.rookery.returncode = 0
                ensemble.finish_back()


@test("ways")
def refusals():
    """Each obstacle refuses the takeover with its remedy, and ZooKeeper goes on."""
    with ensemble_of(lines=["reconfigEnabled=true", "skipACL=yes"]) as ensemble:
        ensemble[1].start_zookeeper(["-Dzookeeper.forceSync=no", "-Djute.maxbuffer=4000000"])
        ensemble[3].start_zookeeper()
        # A supervisor is known by its name.
        shutil.copy("/bin/bash", WORK / "runsv")
        java = f"java -Xmx256m -cp '{JARS['3.10']}/*' org.apache.zookeeper.server.quorum.QuorumPeerMain {ensemble[2].config}"
        supervise = f"{java} >/dev/null 2>&1 & echo -n $! >{ensemble[2].data}/zookeeper_server.pid; wait"
        ensemble[2].children.append(subprocess.Popen([WORK / "runsv", "-c", supervise]))
        ensemble.served_by("ZooKeeper")
        ensemble[1].takeover("check", code=1,
                             says=r"(?s)stop with forceSync=no.*stop ZooKeeper runs with -Dzookeeper.forceSync, -Djute.maxbuffer")
        ensemble[2].takeover("check", code=1, says="runsv would start ZooKeeper again.*takeover.stopCommand")
        ensemble[2].takeover("check", ROOKERY_TAKEOVER_STOP_COMMAND="true", says="Rookery can take over")
        (ensemble[3].directory / "zoo.cfg.dynamic.next").touch()
        ensemble[3].takeover("check", code=1, says="a reconfiguration is under way")
        (ensemble[3].directory / "zoo.cfg.dynamic.next").unlink()
        shutil.copytree(ensemble[3].data, WORK / "copy", dirs_exist_ok=True)
        client = connect(ensemble.addresses)
        client.create("/later")
        ensemble[3].takeover("check", code=1, ROOKERY_DATA_DIR=str(WORK / "copy"), says="Check dataDir and dataLogDir")
        ensemble[3].takeover("go", code=1, says="No takeover is under way")
        for host in ensemble.hosts[:2]:
            host.kill_zookeeper()
            host.start_zookeeper()
            ensemble.served_by("ZooKeeper")
            host.serve()
            until(lambda host=host: host.metric("takeover_following") == 1, "it follows")
        ensemble[1].takeover("go", code=1, says="server 3 does not follow")
        ensemble[3].serve()
        ensemble.ready()
        ensemble[3].rookery.send_signal(signal.SIGSTOP)
        ensemble[1].takeover("go", code=1, says="server 3 (is behind|does not follow)")
        ensemble[3].rookery.send_signal(signal.SIGCONT)
        ensemble.ready()
        # Without ACLs anybody can write the command. It counts only if it is authenticated.
        ensemble[1].takeover("release", ROOKERY_TAKEOVER_CREDENTIALS="eve:guess", code=None)
        client.retry(client.set, "/zookeeper/rookery/order", b'0\n{"kind":"go","id":"x","first":[1,2,3],"rest":[]}')
        ensemble.ready()
        ensemble.served_by("ZooKeeper")
        # The members change. All servers start over, and count the new votes.
        cutover = client.retry(client.exists, "/zookeeper/rookery").mzxid
        third = ensemble[3]
        # ZooKeeper closes its connections if that server leads, or serves this client. The next line awaits the change.
        with suppress(ConnectionLoss):
            client.reconfig(f"server.3=localhost:{third.peer_port}:{third.election_port}:observer;127.0.0.1:{third.port}", None, None)
        until(lambda: client.retry(client.exists, "/zookeeper/rookery").mzxid != cutover, "a new baseline zxid")
        ensemble.ready()
        go(ensemble)
        expect(third.server() == ("Rookery", "observer"), "the server that became an observer is one")
        ensemble[1].takeover("release", code=1, says="Use `rookery takeover return`")
        short = connect(ensemble.addresses, 4)
        short.create("/short", ephemeral=True)
        refusal = ensemble[1].takeover("return", code=1, says=r"(?s)1 session may expire: 0x\w+ \(4 s\).*--anyway")
        # The password follows from the id, so reports show an alias.
        alias = re.search(r"may expire: (0x\w+)", refusal)[1]
        expect(alias != f"{short.client_id[0]:#x}", "the id of the session is not shown")
        expect(re.search(rf"{alias}:\s+/short", word(ensemble.leader().port, "dump")), "the leader knows the session by that alias")
        back(ensemble)
        expect(client.retry(client.exists, "/later"), "the data is there")
        close(short), close(client)


@test("ways")
def failing_stop():
    """A stop command that fails calls the dry run and the takeover off with its own output, and kills nothing."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        pids = [host.zookeeper_pid() for host in ensemble.hosts]
        for host in ensemble.hosts:
            host.serve(ROOKERY_TAKEOVER_STOP_COMMAND="echo user NOT in sudoers >&2; exit 1")
        for flags in (["--dry-run"], []):
            ensemble.ready()
            ensemble[1].takeover("go", *flags, code=1, says="aborted.*stopCommand ended with code 1: user NOT in sudoers")
        ensemble.ready()
        expect([host.zookeeper_pid() for host in ensemble.hosts] == pids, "the same processes of ZooKeeper run")
        expect(not list(ensemble.directory.glob("**/log.7fffffffffffffff")), "no fence is left")


@test("short")
def busy_dry_run():
    """A dry run whose server comes back with the leader's full state passes, and its copy gets what it lacks from another."""
    with ensemble_of(release="3.5", flags=["-Dzookeeper.forceSnapshotSync=true"]) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            ensemble.follow()
            cutover = load.own.exists("/zookeeper/rookery").mzxid
            ensemble[1].takeover("go", "--dry-run", says="The dry run has passed")
            ensemble.ready()
            expect(any("TAKEOVER_FETCHING" in host.output() for host in ensemble.hosts), "a copy has had a gap")
            expect(load.own.retry(load.own.exists, "/zookeeper/rookery").mzxid == cutover, "no copy has started over")
            go(ensemble)
            print(f"  {load.works()} writes are all there")


@test("ways")
def late_finish():
    """`finish` waits for a server that is starting, and refuses one that stays away."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        ensemble.follow()
        go(ensemble)
        expect(ensemble[3].stop_rookery(signal.SIGTERM) == 0, "it stops in order")
        ensemble[1].takeover("finish", code=1, says="Server 3 does not serve")
        command = ensemble[1].begin("finish")
        until(lambda: ensemble[1].metric("global_sessions", ensemble[1].port) == 3, "the command has a session")
        ensemble[3].serve()
        expect("The takeover is finished" in command.communicate(timeout=TIMEOUT)[0], "finish waits for the server")


@test("ways")
def dead_before():
    """A ZooKeeper server that was dead when its vote was taken is started on the rollback. A second `return` waits for all servers, too."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        ensemble.follow()
        dead, *others = ensemble.followers() + [ensemble.leader()]
        dead.kill_zookeeper()
        others[0].takeover("go", "--without", str(dead.id), says="The ensemble is Rookery's")
        ensemble.served_by("Rookery")
        until(lambda: ensemble.leader().metric("disks_replaced", ensemble.leader().port) == 1, "the new disk gets the vote")
        until(lambda: others[0].takeover("return", "--dry-run", code=None) == 0, "all answer")
        back(ensemble)
        dead.kill_zookeeper()
        ensemble.served_by("ZooKeeper", others)
        client = connect(f"127.0.0.1:{others[0].port}", login=CREDENTIALS)
        until(lambda: not any("server-" in name for name in client.retry(client.get_children, "/zookeeper/rookery")),
              "the members' sessions end")
        close(client)
        again = others[0].begin("return")
        expect(any("All members stop" in line for line in again.stdout), "the command is pending")
        dead.start_zookeeper()
        expect(again.wait(TIMEOUT) == 0 and dead.server(), "return ends before all servers serve")


@test("ways")
def credentials():
    """An ensemble with ACLs is taken over only with the right credentials."""
    with ensemble_of() as ensemble:
        del ensemble.variables["ROOKERY_TAKEOVER_CREDENTIALS"]
        ensemble.start()
        ensemble.follow()
        with Load(ensemble) as load:
            until(lambda: ensemble[1].takeover("status", code=None) == 1, "ACLs come")
            ensemble[1].takeover("go", code=1, says="any client could issue takeover commands.*takeover.credentials")
            ensemble.variables["ROOKERY_TAKEOVER_CREDENTIALS"] = "rookery:right"
            for host in ensemble.hosts:
                expect(host.stop_rookery(signal.SIGTERM) == 0, "it stops in order")
            ensemble.follow()
            ensemble[1].takeover("go", code=1, ROOKERY_TAKEOVER_CREDENTIALS="rookery:wrong", says="belongs to other credentials")
            there_and_back(ensemble, load)


@test("ways")
def away():
    """A server that has taken the full state from its leader keeps its copy. One that is down is left out and joins later, both ways."""
    with ensemble_of(release="3.5", lines=["snapCount=300"],
                     flags=["-Dzookeeper.forceSnapshotSync=true", "-Dzookeeper.snapshotSizeFactor=-1"]) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            ensemble.follow()
            cutover = load.own.exists("/zookeeper/rookery").mzxid
            late = ensemble.followers()[-1] if ensemble.followers()[-1].id != 1 else ensemble.followers()[0]
            late.kill_zookeeper()
            count = len(load.made)
            until(lambda: len(load.made) > count + 700, "the others go on")
            late.start_zookeeper()
            until(lambda: "TAKEOVER_FETCHING" in late.output(), "the copy finds its gap")
            ensemble.ready()
            expect(load.own.retry(load.own.exists, "/zookeeper/rookery").mzxid == cutover, "no copy has started over")
            others = [host for host in ensemble.hosts if host is not late]
            late.stop_rookery(), late.kill_zookeeper()
            others[0].takeover("go", "--without", str(late.id), says="The ensemble is Rookery's")
            load.works()
            late.start_zookeeper()
            until(lambda: "TAKEOVER_STRAY_ZOOKEEPER" in others[0].output(), "the old server is noticed")
            late.serve()
            ensemble.served_by("Rookery")
            until(lambda: others[0].metric("disks_replaced", others[0].port) == 1, "the new disk gets the vote")
            load.works()
            late.stop_rookery()
            ensemble.served_by("Rookery", others)
            others[0].takeover("return", "--anyway", "--without", str(late.id), says="The ensemble is ZooKeeper's")
            load.works()
            late.serve()
            ensemble.served_by("ZooKeeper")
            print(f"  {load.works()} writes are all there")
            ensemble.finish_back()


@test("ways")
def by_hand():
    """Votes move without commands: `serve` on a stopped server's directory, and `--here`. Old servers from copies turn clients away."""
    with ensemble_of() as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            for host in ensemble.hosts:
                host.kill_zookeeper()
            ensemble[1].serve()
            expect(ensemble[1].rookery.wait(TIMEOUT) == 3 and "rookery import" in ensemble[1].output(), "it needs a baseline zxid")
            ensemble.start()
            first, second, third = ensemble.followers() + [ensemble.leader()]
            third.serve()
            until(lambda: third.metric("takeover_following") == 1, "the baseline zxid is set")
            load.works()
            first.kill_zookeeper()
            first.serve()
            until(lambda: "listens on" in first.output(), "the vote is taken")
            expect(first.start_zookeeper().wait(TIMEOUT) != 0, "ZooKeeper does not start")
            until(lambda: "Rookery has the vote" in third.takeover("status", code=1), "status tells of it")
            first.takeover("release", "--here", code=1, says="Stop it first")
            first.stop_rookery(signal.SIGTERM)
            first.takeover("release", "--here")
            first.takeover("finish", "--here")
            first.start_zookeeper()
            ensemble.served_by("ZooKeeper")
            load.works()
            third.stop_rookery(signal.SIGTERM)
            third.takeover("finish", "--here")
            for host in ensemble.hosts:
                host.kill_zookeeper()
            for host in ensemble.hosts:
                shutil.copytree(host.directory, WORK / f"volume-{host.id}", dirs_exist_ok=True)
                host.serve()
            ensemble.served_by("Rookery")
            load.works()
            for host in ensemble.hosts:
                host.stop_rookery()
            for host in ensemble.hosts:
                host.takeover("return", "--here")
            ensemble.start()
            load.works()
            for host in ensemble.hosts:
                host.kill_zookeeper()
                shutil.rmtree(host.directory)
                shutil.move(WORK / f"volume-{host.id}", host.directory)
            count = len(load.made)
            ensemble.start()
            fresh = connect(ensemble.addresses)
            fresh.create("/new-clients-are-served")
            until(lambda: sum(host.metric("connection_request_count", host.port) for host in ensemble.hosts) > 100, "the old clients try")
            expect(len(load.made) <= count + 3, "old servers serve clients that have been at Rookery")
            close(fresh)
            for host in ensemble.hosts:
                host.kill_zookeeper()


@test("ways")
def strangers():
    """Neither another Rookery at a server's address nor a restored backup misleads a server that follows."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        client = connect(ensemble.addresses)
        client.create("/precious")
        ensemble.follow()
        for host in ensemble.hosts:
            for old in host.directory.glob("*/version-2"):
                shutil.copytree(old, old.with_name("backup"))
        client.delete("/precious")
        close(client)
        ensemble.ready()
        third = ensemble[3]
        for host in ensemble.hosts:
            host.kill_zookeeper()
        other = subprocess.Popen([*ROOKERY, "serve", f"--data-dir={WORK}/other", f"--client-port={third.port}"], stdout=subprocess.DEVNULL)
        third.children.append(other)
        until(third.server, "another Rookery serves")
        time.sleep(6)
        other.kill(), other.wait()
        expect(not list(ensemble.directory.glob("**/log.7fffffffffffffff")), "a vote was taken for a stranger")
        for host in ensemble.hosts:
            for old in list(host.directory.glob("*/version-2")):
                shutil.rmtree(old)
                old.with_name("backup").rename(old)
        ensemble.start()
        ensemble.ready()
        go(ensemble)
        client = connect(ensemble.addresses)
        expect(client.exists("/precious"), "the restored znode is there")
        close(client)


@test("ways")
def hard_rollback():
    """A rollback that fails is aborted with its reason. One with an entry that was never committed leaves the same tree everywhere."""
    with ensemble_of() as ensemble:
        ensemble.start()
        ensemble.follow()
        go(ensemble)
        early = ensemble.followers()[0]
        command = ensemble[1].begin("return", "--anyway")
        os.kill(until(early.zookeeper_pid, "ZooKeeper starts early"), signal.SIGKILL)
        expect("aborted" in command.communicate(timeout=TIMEOUT)[0], "the death of ZooKeeper calls the rollback off")
        ensemble.served_by("Rookery")
        leader, followers = ensemble.leader(), ensemble.followers()
        client = connect(f"127.0.0.1:{leader.port}")
        client.create("/committed")
        for host in followers:
            host.rookery.send_signal(signal.SIGSTOP)
        client.create_async("/never-committed")
        time.sleep(0.3)
        for host in followers:
            host.stop_rookery()
        leader.stop_rookery(signal.SIGTERM)
        close(client)
        for host in followers + [leader]:
            host.takeover("return", "--here")
            if host is not followers[0]:
                ensemble.served_by("ZooKeeper", [host])
        trees = []
        for host in ensemble.hosts:
            client = connect(f"127.0.0.1:{host.port}")
            client.sync("/")
            trees.append(sorted(client.get_children("/")))
            close(client)
        expect(trees == [["committed", "zookeeper"]] * 3, f"the servers have {trees}")


@test("ways")
def failing_start():
    """A ZooKeeper that cannot load the data calls the rollback off. One that does not start leaves the ensemble to Rookery."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        for host in ensemble.hosts:
            host.serve(ROOKERY_TAKEOVER_START_COMMAND="echo no such unit >&2; exit 5")
        ensemble.ready()
        go(ensemble)
        client = connect(ensemble.addresses)
        client.create("/precious")
        config = ensemble[2].config.read_text()
        ensemble[2].config.write_text(f"{config}takeover.jvmFlags=-Xmx1k\n")
        ensemble[1].takeover("return", "--anyway", "--at-once", code=1, says="aborted.*In the test load, ZooKeeper exited with code 1")
        ensemble[2].config.write_text(config)
        until(lambda: ensemble[1].takeover("return", "--dry-run", code=None) == 0, "all answer")
        ensemble[1].takeover("return", "--anyway", "--at-once", code=1, says="aborted.*did not start.*no such unit")
        ensemble.served_by("Rookery")
        expect(client.retry(client.exists, "/precious"), "the data is there")
        close(client)


@test("ways")
def replaced_disk():
    """A server whose disk is replaced after `go` is fenced again, and takes part in `finish`."""
    with ensemble_of(release="3.5") as ensemble:
        ensemble.start()
        ensemble.follow()
        go(ensemble)
        host = ensemble[3]
        host.stop_rookery()
        shutil.rmtree(host.data)
        host.data.mkdir()
        (host.data / "myid").write_text("3")
        host.serve()
        until(lambda: host.stage() == "taken" and ensemble[1].takeover("status", code=None) == 0, "it answers commands again")
        expect((host.data / "version-2/log.7fffffffffffffff").exists(), "the fence is back")
        ensemble[1].takeover("finish", says="The takeover is finished")


def replace(host):
    """As a StatefulSet changes a pod's image: the old process ends, the new one begins, and a probe asks `ruok`."""
    host.kill_zookeeper()
    host.serve()
    until(lambda: word(host.port, "ruok") == "imok", f"host {host.id} is ready")


def roll(ensemble, load, is_leader_first=False):
    """Returns the longest pause."""
    def move():
        leader, followers = ensemble.leader(), ensemble.followers()[::-1]
        for host in [leader, *followers] if is_leader_first else [*followers, leader]:
            replace(host)
        ensemble.served_by("Rookery")
    return load.the_same_across(move)


def roll_back(ensemble):
    """No Rookery knows how to start ZooKeeper, as in a pod."""
    command = ensemble[1].begin("return", "--at-once", "--anyway")
    for host in ensemble.hosts:
        expect(host.rookery.wait(TIMEOUT) == 0, f"Rookery ends on host {host.id} with code {host.rookery.returncode}")
    ensemble.start()
    expect(command.wait(TIMEOUT) == 0, f"return fails: {command.stdout.read()}")
    digest_is_right(ensemble)


@test("pods", sample=["3.5-3-leader-first", "observer"], **{
    f"{release}-{size}-leader-{when}": {"release": release, "size": size, "is_leader_first": when == "first"}
    for release, size, when in (("3.10", 3, "last"), ("3.9", 3, "first"), ("3.8", 5, "last"), ("3.10", 5, "first"), ("3.5", 3, "first"))
}, observer={"size": 4, "observers": [4], "is_leader_first": False})
def rolled(is_leader_first, **arguments):
    """One server after the other is replaced by Rookery on its directory. The ensemble goes back, and is replaced again to the end."""
    with ensemble_of(lines=["snapCount=500"], **arguments) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            load.works()
            first = roll(ensemble, load, is_leader_first)
            load.works()
            returned = load.the_same_across(lambda: roll_back(ensemble))
            load.works()
            for host in ensemble.hosts:
                host.takeover("finish", "--here")
            second = roll(ensemble, load, is_leader_first)
            until(lambda: ensemble[1].takeover("status", code=None) == 0, "all serve")
            ensemble[1].takeover("finish", says="The takeover is finished")
            print(f"  writes paused for {first:.2f} s and {second:.2f} s, and for {returned:.2f} s on the rollback; "
                  f"{load.works()} are all there")


@test("pods", sample=["three"], three={"size": 3}, five={"size": 5})
def rolled_with_kills(**arguments):
    """Servers are replaced in any order, while Rookery's processes are killed at random times and started again."""
    chance = random.Random(SEED)
    with ensemble_of(lines=["snapCount=2000"], **arguments) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            for round in range(1, int(os.environ.get("ROUNDS", 3)) + 1):
                order, found = chance.sample(ensemble.hosts, len(ensemble.hosts)), []
                for count, host in enumerate(order, 1):
                    host.kill_zookeeper()
                    host.serve()
                    for _ in range(chance.randint(1, 3)):
                        # Most stages are over too soon to be met by chance.
                        stage, end = chance.choice(["marking", "taking", "taken"]), time.monotonic() + chance.uniform(0.5, 6)
                        while host.stage() not in (stage, "taken") and time.monotonic() < end:
                            time.sleep(0.002)
                        time.sleep(chance.expovariate(1 / (0.5 if host.stage() == "taken" else 0.03)))
                        for one in chance.choice([[host], [host], order[:count]]):
                            one.stop_rookery()
                            found.append(f"{one.id} {one.stage()}")
                            one.serve()
                    for one in order[:count]:
                        until(lambda one=one: word(one.port, "ruok") == "imok", f"host {one.id} is ready")
                ensemble.served_by("Rookery")
                print(f"  round {round}: killed {', '.join(found)}; {load.works()} writes are all there")
                until(lambda: ensemble[1].takeover("return", "--dry-run", code=None) == 0, "all answer")
                roll_back(ensemble)
                load.works()
                for host in ensemble.hosts:
                    host.takeover("finish", "--here")


@test("pods")
def rolled_halfway():
    """The first server gives its vote back. A later one whose files lack the baseline zxid waits without a vote, and joins in the end."""
    with ensemble_of(size=5) as ensemble:
        ensemble.start()
        with Load(ensemble) as load:
            first, late, *rest = ensemble.followers() + [ensemble.leader()]
            replace(first)
            first.takeover("release", says="has given its vote back: start ZooKeeper")
            first.stop_rookery(signal.SIGTERM)
            first.start_zookeeper()
            ensemble.served_by("ZooKeeper")
            load.works()
            first.takeover("finish", "--here")
            load.own.retry(load.own.add_auth, "digest", CREDENTIALS)
            load.own.retry(load.own.delete, "/zookeeper/rookery", recursive=True)
            late.takeover("check")
            late.kill_zookeeper()
            replace(first)
            late.serve()
            until(lambda: "waits without a vote" in late.output(), "the late server waits")
            load.works()
            for host in rest:
                replace(host)
            ensemble.served_by("Rookery")
            print(f"  {load.works()} writes are all there")


@test("short")
def stopped_alone():
    """`serve` on the directory of a stopped standalone server serves its data and its sessions."""
    with ensemble_of(size=1) as ensemble:
        host = ensemble[1]
        ensemble.start()
        client = connect(ensemble.addresses)
        client.create("/still/ephemeral", b"mine", ephemeral=True, makepath=True)
        before = everything(client, "/still")
        host.kill_zookeeper()
        host.serve()
        ensemble.served_by("Rookery")
        expect(everything(client, "/still") == before, "the data is the same")
        client.create("/still/later")
        client.delete("/still/ephemeral")
        before = everything(client, "/still")
        # A standalone ZooKeeper never answers some of those who come while it starts.
        close(client)
        host.stop_rookery()
        expect(host.start_zookeeper().wait(TIMEOUT) != 0, "ZooKeeper does not start on the old data")
        host.takeover("return", "--here")
        ensemble.start()
        client = connect(ensemble.addresses)
        expect(everything(client, "/still") == before, "the data is the same again")
        close(client)


@test("figures", thousands={"znodes": 10_000}, hundred_thousand={"znodes": 100_000}, million={"znodes": 1_000_000})
def rolled_size(znodes):
    """Where servers are replaced, the pause grows with the tree."""
    with ensemble_of(heap="3g") as ensemble:
        ensemble.start()
        fill(ensemble, znodes)
        with Load(ensemble) as load:
            print(f"  writes paused for {roll(ensemble, load):.2f} s; {load.works()} are all there")


@test("figures", thousands={"znodes": 10_000}, million={"znodes": 1_000_000},
       million_at_once={"znodes": 1_000_000, "flags": ["--at-once"]})
def size(znodes, flags=()):
    """The pause does not grow with the tree."""
    with ensemble_of(heap="3g") as ensemble:
        ensemble.start()
        fill(ensemble, znodes)
        with Load(ensemble) as load:
            for _ in range(int(os.environ.get("ROUNDS", 3))):
                began = time.monotonic()
                ensemble.follow()
                print(f"  all follow after {time.monotonic() - began:.0f} s")
                there_and_back(ensemble, load, *flags)


@test("figures")
def busy():
    """The pause stays short while two other processes want each core."""
    with ensemble_of() as ensemble:
        ensemble.start()
        fill(ensemble, 10_000)
        with Load(ensemble) as load:
            for _ in range(int(os.environ.get("ROUNDS", 3))):
                ensemble.follow()
                others = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(2 * os.cpu_count())]
                ensemble[1].children += others
                print(f"  writes paused for {load.the_same_across(lambda: go(ensemble)):.2f} s")
                for other in others:
                    other.kill()
                back(ensemble)
                load.works()
                ensemble.finish_back()


run()
