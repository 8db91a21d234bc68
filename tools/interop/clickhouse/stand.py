"""Starts the programs of a case on 127.0.0.1, and ends them with it."""
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import tempfile
import time

HERE = pathlib.Path(__file__).parent
OBSERVER = "peerType=observer"
signal.signal(signal.SIGTERM, signal.default_int_handler)


def until(is_so, seconds=60):
    """What another process does has no event to await."""
    end = time.monotonic() + seconds
    reason = None
    while time.monotonic() < end:
        try:
            if is_so():
                return
        except (OSError, RuntimeError) as error:
            reason = error
        time.sleep(0.1)
    raise AssertionError(f"not so within {seconds} s") from reason


def srvr(port):
    with socket.create_connection(("127.0.0.1", port), 2) as server:
        server.sendall(b"srvr")
        return dict(line.strip().split(": ", 1) for line in server.makefile() if ": " in line)


def with_mode(ports, mode):
    return next(port for port in ports if srvr(port)["Mode"] == mode)


def request(port, method, path, body=""):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=120)) as server:
        server.request(method, path, body)
        response = server.getresponse()
        text = response.read().decode().strip()
    if response.status != 200:
        raise RuntimeError(text)
    return text


def zookeeper_xml(ports, more):
    nodes = "".join(f"<node><host>127.0.0.1</host><port>{port}</port></node>" for port in ports)
    return f"<zookeeper>{nodes}{more}</zookeeper><send_crash_reports><enabled>false</enabled></send_crash_reports>"


class Stand(contextlib.ExitStack):
    def __init__(self):
        super().__init__()
        self.ports = itertools.count(int(os.environ["FIRST_PORT"]))
        # The servers of keepers(), by their ports for clients.
        self.processes = {}

    def directory(self):
        return pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))

    def start(self, directory, command, **options):
        log = self.enter_context(open(directory / "log", "w"))
        process = self.enter_context(subprocess.Popen(command, **{"cwd": directory, "stdout": log, "stderr": log, **options}))
        self.callback(process.kill)
        return process

    def keepers(self, *settings, target="rookery"):
        """A server for each text of settings. Returns their ports for clients."""
        ports = [next(self.ports) for _ in settings]
        roles = [":observer" if OBSERVER in text else "" for text in settings]
        members = [f"server.{at + 1}=127.0.0.1:{next(self.ports)}:{next(self.ports)}{role}" for at, role in enumerate(roles)]
        for at, port in enumerate(ports):
            directory = self.directory()
            (directory / "data").mkdir()
            lines = [f"dataDir={directory}/data", f"clientPort={port}", "clientPortAddress=127.0.0.1",
                     "admin.enableServer=false", settings[at]]
            if len(ports) > 1:
                (directory / "data/myid").write_text(f"{at + 1}")
                lines += members
            (directory / "zoo.cfg").write_text("\n".join(lines))
            command = [HERE.parent / "bin/serve", "zoo.cfg"]
            if target == "zookeeper":
                # bin/serve would cut the JVM's heap and compiler down, and this one is measured.
                command = ["java", "-cp", f"{os.environ['INTEROP_JARS']}/*",
                           "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"]
            self.processes[port] = self.start(directory, command)
        until(lambda: all("Mode" in srvr(port) for port in ports))
        return ports

    def engine(self, keepers, more="", release="26.9", settings=""):
        """The engine of a recent ClickHouse. Returns a function that runs a query in it."""
        directory = self.directory()
        (directory / "config.xml").write_text(
            f"<clickhouse>{zookeeper_xml(keepers, more)}{settings}<keeper_map_path_prefix>/maps</keeper_map_path_prefix></clickhouse>"
        )
        python = f"{os.environ['ENGINES']}/{release}/bin/python"
        process = self.start(directory, [python, HERE / "engine.py", directory], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

        def query(sql):
            print(json.dumps(sql), file=process.stdin, flush=True)
            assert select.select([process.stdout], [], [], 60)[0], f"no answer to {sql}"
            line = process.stdout.readline()
            said = json.loads(line) if line else {"error": (directory / "log").read_text()}
            if "error" in said:
                raise RuntimeError(said["error"])
            return said["rows"].strip()

        query("CREATE DATABASE d")
        return query

    def server(self, keepers):
        """A whole server of ClickHouse's. Returns a function that runs a query in it."""
        directory, port = self.directory(), next(self.ports)
        (directory / "config.xml").write_text(f"""<clickhouse>{zookeeper_xml(keepers, "")}
            <logger><level>warning</level><console>1</console></logger><path>{directory}/data/</path>
            <mark_cache_size>5368709120</mark_cache_size>
            <listen_host>127.0.0.1</listen_host><http_port>{port}</http_port><tcp_port>{next(self.ports)}</tcp_port>
            <interserver_http_host>127.0.0.1</interserver_http_host><interserver_http_port>{next(self.ports)}</interserver_http_port>
            <merge_tree><parts_to_delay_insert>3000</parts_to_delay_insert><parts_to_throw_insert>3000</parts_to_throw_insert></merge_tree>
            <profiles><default/></profiles><quotas><default/></quotas>
            <users><default><password/><profile>default</profile><quota>default</quota>
            <networks><ip>127.0.0.1</ip></networks></default></users>
            </clickhouse>""")
        other = os.environ.get("CLICKHOUSE_SERVER")
        program = [other] if other else [f"{os.environ['ENGINES']}/25.8/bin/python", HERE / "server.py"]
        command = [*program, f"--config-file={directory}/config.xml"]
        self.start(directory, command, env={**os.environ, "CLICKHOUSE_WATCHDOG_ENABLE": "0"})

        def query(sql):
            return request(port, "POST", "/", sql)

        until(lambda: query("CREATE DATABASE d") == "")
        return query

    def bucket(self, files):
        """A bucket of seaweedfs with these files. Returns its URL."""
        directory = self.directory()
        ports = {f"{part}.port{kind}": next(self.ports) for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")}
        (directory / "s3.json").write_text(json.dumps({"identities": [{"name": "anonymous", "actions": ["Admin"]}]}))
        flags = "-dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=100"
        flags += " -s3 -s3.port.iceberg=0 -s3.config=s3.json"
        self.start(directory, [os.environ["WEED"], "server", *flags.split(), *(f"-{name}={port}" for name, port in ports.items())])
        for path, text in [("/files", ""), *((f"/files/{name}", text) for name, text in files.items())]:
            until(lambda path=path, text=text: request(ports["s3.port"], "PUT", path, text) == "")
        return f"http://127.0.0.1:{ports['s3.port']}/files"
