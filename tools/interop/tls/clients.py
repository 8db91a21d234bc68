"""kazoo over TLS, unmodified. Arguments: host:port, the directory of `rookery certs`."""
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.security import make_acl

servers, directory = sys.argv[1:]


def client(who):
    pem = f"{directory}/{who}.pem"
    zk = KazooClient(servers, use_ssl=True, ca=f"{directory}/ca.pem", certfile=pem, keyfile=pem)
    zk.start(120)
    return zk


alice, bob = client("alice"), client("bob")
alice.create("/kazoo", b"secret", acl=[make_acl("x509", "CN=alice", all=True)])
assert alice.get("/kazoo")[0] == b"secret"
try:
    bob.get("/kazoo")
    sys.exit("another client may read it")
except NoAuthError:
    print("ok   kazoo: only who an ACL names by its certificate may read")
alice.delete("/kazoo")
alice.stop()
bob.stop()
