"""A takeover must outrun a large and busy ensemble whose servers restart."""
import itertools
import os
import signal
import threading
import time

from hosts import expect, until
from load import close, connect, fill
from plan import ensemble_of, test

COUNTERS = 100
UNANSWERED_MAX = 2000
# Long enough to miss more writes than the leader keeps in memory.
DOWN_SECONDS = 5


def write(client, rate, acknowledged, over):
    """Sets counters at a steady rate, without waiting for each reply. Notes the time, the counter and the value of each that succeeds."""
    began, places = time.monotonic(), threading.Semaphore(UNANSWERED_MAX)

    def on_reply(result, number):
        places.release()
        if result.successful():
            acknowledged.append((time.monotonic(), number % COUNTERS, number))

    for number in itertools.count():
        if over.wait(max(0, began + number / rate - time.monotonic())):
            return
        if places.acquire(timeout=1):
            result = client.set_async(f"/counters/{number % COUNTERS}", b"%d" % number)
            result.rawlink(lambda result, number=number: on_reply(result, number))


def restart(ensemble, seconds, restarted, over):
    """Kills one server after the other, the first soon after the copies begin. It cannot start again once its vote is Rookery's."""
    for host in itertools.cycle(ensemble.hosts):
        if over.wait(seconds - DOWN_SECONDS if restarted else DOWN_SECONDS):
            return
        if pid := host.zookeeper_pid():
            os.kill(pid, signal.SIGKILL)
            time.sleep(DOWN_SECONDS)
            host.start_zookeeper()
            restarted.append(host.id)


@test(sample=["small"], million={"znodes": 1_000_000, "rate": 1000, "seconds": 120, "heap": "3g"},
       small={"znodes": 20_000, "rate": 150, "seconds": 60, "heap": "256m"})
def restarts(znodes, rate, seconds, heap):
    """`go` succeeds on a large ensemble under load, while one ZooKeeper server after the other restarts."""
    with ensemble_of(heap=heap) as ensemble:
        ensemble.start()
        fill(ensemble, znodes)
        client = connect(ensemble.addresses)
        for counter in range(COUNTERS):
            client.create(f"/counters/{counter}", b"-1", makepath=True)
        acknowledged, restarted, over = [], [], threading.Event()
        threads = [threading.Thread(target=write, args=(client, rate, acknowledged, over), daemon=True),
                   threading.Thread(target=restart, args=(ensemble, seconds, restarted, over), daemon=True)]
        began = time.monotonic()
        try:
            for thread in threads:
                thread.start()
            for host in ensemble.hosts:
                host.serve()
            until(lambda: restarted and all(host.metric("takeover_following") == 1 for host in ensemble.hosts), "all follow", 30 * seconds)
            until(lambda: ensemble[1].takeover("go", code=None) == 0, "go succeeds", 30 * seconds)
            ensemble.served_by("Rookery")
            ended = time.monotonic()
            until(lambda: acknowledged[-1][0] > ended, "writes go on")
        finally:
            over.set()
        for thread in threads:
            thread.join()
        highest = {counter: number for _, counter, number in sorted(acknowledged, key=lambda one: one[2])}
        client.retry(client.sync, "/")
        for counter, number in highest.items():
            expect(int(client.retry(client.get, f"/counters/{counter}")[0]) >= number, f"the acknowledged write {number} is lost")
        close(client)
        expect(ensemble[1].metric("znode_count", ensemble[1].port) > znodes, "znodes are lost")
        reached = sum(at <= ended for at, _, _ in acknowledged) / (ended - began)
        print(f"  taken over after {ended - began:.0f} s and {len(restarted)} restarts, at {reached:.0f} writes a second")
        expect(reached >= 0.9 * rate, f"this machine is too slow for {rate} writes a second")
