"""kazoo's clients on the followers and an observer notice nothing when the leader is killed."""
import unittest

from kazoo.client import KazooClient
from stand import OBSERVER, Stand, srvr, with_mode

WRITES = 400
TIMEOUT = 120


class Election(unittest.TestCase):
    def test_suspends_no_client_and_applies_each_write_once(self):
        with Stand() as stand:
            ports = stand.keepers("", "", "", OBSERVER)
            leader = with_mode(ports, "leader")
            clients = {f"/{port}": KazooClient(f"127.0.0.1:{port}", timeout=30) for port in ports if port != leader}
            self.assertEqual([srvr(port)["Mode"] for port in ports if port != leader], ["follower", "follower", "observer"])
            states = []
            for path, zk in clients.items():
                zk.start(TIMEOUT)
                stand.callback(zk.close)
                stand.callback(zk.stop)
                zk.add_listener(states.append)
                zk.create(path, ephemeral=True)
            writes = []
            # The versions allow only one order, and no repetition.
            for version in range(WRITES):
                if version == WRITES // 2:
                    stand.processes[leader].kill()
                writes += [zk.set_async(path, b"", version) for path, zk in clients.items()]
            for write in writes:
                write.wait(TIMEOUT)
            self.assertEqual(states, [])
            self.assertEqual([write.exception for write in writes if not write.successful()], [])


unittest.main()
