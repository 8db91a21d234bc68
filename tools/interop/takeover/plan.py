"""Which tests there are, the ensembles that they begin with, and how those that were asked for are run."""
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from hosts import MAIN, ROOKERY, Ensemble, Failed

WORK, PORT = Path(sys.argv[1]), int(sys.argv[2])
SEED = int(os.environ.get("SEED", "1"))
IS_SAMPLE = os.environ.get("SAMPLE") == "1"
TESTS = {}


def test(*groups, sample=None, **variants):
    """With SAMPLE=1, only the variants that `sample` names exist."""
    if sample and IS_SAMPLE:
        variants = {name: variants[name] for name in sample}

    def add(function):
        for name, arguments in (variants or {"": {}}).items():
            full = "-".join(filter(None, [function.__name__, name])).replace("_", "-")
            TESTS[full] = (function, arguments, (*groups, function.__name__.replace("_", "-"), *arguments.pop("groups", ())))
        return function
    return add


def ensemble_of(**arguments):
    directory = WORK / "ensemble"
    shutil.rmtree(directory, ignore_errors=True)
    return Ensemble(directory, PORT, **arguments)


def secured(how):
    directory = WORK / "secrets"
    if how == "tls":
        subprocess.run([*ROOKERY, "certs", "-d", directory, *[f"--server={n}=localhost,127.0.0.1" for n in range(1, 6)]],
                       check=True, capture_output=True)
        password = (directory / "password").read_text().strip()

        def stores(host):
            return [f"ssl.quorum.{name}Store.{key}" for name, file in (("key", f"server-{host.id}"), ("trust", "truststore"))
                    for key in (f"location={directory}/{file}.p12", f"password={password}")]

        return {"lines": ["sslQuorum=true"], "own": stores}
    if how == "kerberos":
        directory.mkdir(exist_ok=True)
        module = f'''{{ com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true
            keyTab="{WORK}/kdc/zkquorum.localhost.keytab" principal="zkquorum/localhost@KAZOOTEST.ORG"; }};'''
        (directory / "jaas.conf").write_text(f"QuorumServer {module}\nQuorumLearner {module}\n")
        lines = [f"quorum.auth.{key}=true" for key in ("enableSasl", "learnerRequireSasl", "serverRequireSasl")]
        return {"lines": lines, "flags": [f"-Djava.security.auth.login.config={directory}/jaas.conf",
                                          f"-Djava.security.krb5.conf={os.environ['KRB5_CONFIG']}"]}
    if how == "kerberos-for-all":
        peers = secured("kerberos")
        with open(directory / "jaas.conf", "a") as jaas:
            for section, name in (("Server", "zookeeper/localhost"), ("Client", "alice")):
                jaas.write(f'''{section} {{ com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true
                    keyTab="{WORK}/kdc/{name.replace("/", ".")}.keytab" principal="{name}"; }};\n''')
        lines = ["authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider", "sessionRequireClientSASLAuth=true"]
        return {"lines": peers["lines"] + lines, "flags": peers["flags"], "client_flags": peers["flags"]}
    if how == "password":
        directory.mkdir(exist_ok=True)
        module = "org.apache.zookeeper.server.auth.DigestLoginModule required"
        (directory / "jaas.conf").write_text(f'QuorumServer {{ {module} user_peer="secret"; }};\n'
                                          f'QuorumLearner {{ {module} username="peer" password="secret"; }};\n')
        lines = [f"quorum.auth.{key}=true" for key in ("enableSasl", "learnerRequireSasl", "serverRequireSasl")]
        return {"lines": lines, "flags": [f"-Djava.security.auth.login.config={directory}/jaas.conf", "-Dzookeeper.fips-mode=false"]}
    return {}


def has_own_network():
    """`in_own_network` names the namespace that it has left."""
    here = os.readlink("/proc/self/ns/net")
    return os.environ.get("NETWORK_LEFT", here) != here


def in_own_network(name):
    """Runs a test in a new network namespace. Returns whether it has passed."""
    env = os.environ | {"NETWORK_LEFT": os.readlink("/proc/self/ns/net"), "ROOKERY_MAIN": MAIN, "SEED": str(SEED)}
    command = [sys.executable, "-u", *sys.argv[:3], name]
    unshare = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    return subprocess.run([*unshare, *command], env=env).returncode == 0


def run():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    wanted = sys.argv[3:] or ["short"]
    chosen = [name for name, (_, _, groups) in TESTS.items() if {name, "all", *groups} & set(wanted)]
    if not chosen:
        sys.exit(f"There is no such test. These are: {' '.join(TESTS)}")
    failed = []
    for name in chosen:
        function, arguments, groups = TESTS[name]
        if "own-network" in groups and not has_own_network():
            failed += [] if in_own_network(name) else [name]
            continue
        print(f"{name}: {function.__doc__}")
        began = time.monotonic()
        try:
            function(**arguments)
            print(f"  passed in {time.monotonic() - began:.0f} s")
        except Failed as error:
            print(f"FAILED with SEED={SEED}: {error}")
            failed.append(name)
            if os.environ.get("KEEP"):
                break
    if not has_own_network():
        print(f"takeover: {len(failed)} of {len(chosen)} tests failed", *failed)
    sys.exit(1 if failed else 0)
