"""Kafka and Solr go through `go` and `return` under load. They must keep their processes, their sessions and all that they acknowledged."""
import json
import os
import subprocess
import threading
import urllib.request

from hosts import TIMEOUT, expect, until
from load import close, connect
from plan import PORT, WORK, ensemble_of, test

PORTS = (PORT + 40, PORT + 41)
SESSION_MS = 60_000


def java(ensemble, application, name, *words, **options):
    """Starts a JVM that ends with the ensemble."""
    classes = f"{WORK}/{application}:{os.environ['INTEROP_CACHE']}/{application}-jars/*"
    with open(ensemble.directory / f"{name}.out", "a") as out:
        command = ["java", "-Xmx512m", *ensemble.jvm, "-cp", classes, *map(str, words)]
        child = subprocess.Popen(command, **{"stdout": out, "stderr": out, "text": True, "cwd": ensemble.directory} | options)
    ensemble[1].children.append(child)
    return child


def there_and_back(ensemble, servers, ephemerals, works):
    """`works` gets the name of the phase, and does something for which the application must write to the ensemble."""
    client = connect(ensemble.addresses)

    def sessions():
        stats = [client.retry(client.exists, path) for path in ephemerals]
        return [stat and (stat.czxid, stat.ephemeralOwner) for stat in stats]

    ensemble.follow()
    works("before")
    first = sessions()
    expect(all(first), f"one of {ephemerals} is missing")
    for words, side in ((["go"], "Rookery"), (["return", "--anyway"], "ZooKeeper")):
        said = ensemble[1].takeover(*words, says=f"The ensemble is {side}'s")
        print(" ", *[line for line in said.splitlines() if line.startswith("Writes paused")])
        ensemble.served_by(side)
        works(side.lower())
        expect(sessions() == first, f"a session has ended in `{words[0]}`")
        expect(all(server.poll() is None for server in servers), f"a server has ended in `{words[0]}`")
    close(client)


@test("applications")
def kafka():
    """Two brokers of Kafka 3.9 keep their controller and all records, and create topics on either side."""
    with ensemble_of() as ensemble:
        ensemble.start()
        brokers = []
        for id, port in enumerate(PORTS):
            settings = {"broker.id": id, "listeners": f"PLAINTEXT://127.0.0.1:{port}", "log.dirs": ensemble.directory / f"kafka-{id}",
                        "zookeeper.connect": ensemble.addresses, "zookeeper.session.timeout.ms": SESSION_MS,
                        "min.insync.replicas": 2, "log.cleaner.enable": "false", "auto.create.topics.enable": "false"}
            path = ensemble.directory / f"kafka-{id}.properties"
            path.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
            brokers.append(java(ensemble, "kafka", f"kafka-{id}", "kafka.Kafka", path))
        for id in range(len(PORTS)):
            until(lambda id=id: f"[KafkaServer id={id}] started" in (ensemble.directory / f"kafka-{id}.out").read_text(), "Kafka starts")
        addresses = ",".join(f"127.0.0.1:{port}" for port in PORTS)
        load = java(ensemble, "kafka", "producer", "KafkaLoad", addresses, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

        def create_topic(name):
            print(name, file=load.stdin, flush=True)
            expect(load.stdout.readline().strip() == name, f"Kafka creates no topic {name}")

        there_and_back(ensemble, brokers, ["/controller", "/brokers/ids/0", "/brokers/ids/1"], create_topic)
        sent, acknowledged, lost = map(int, load.communicate(timeout=TIMEOUT)[0].split())
        expect(sent == acknowledged > 0 and lost == 0, f"of {sent} records, {acknowledged} were acknowledged, and {lost} of those are lost")
        print(f"  {sent} records are all there")


SOLR_XML = """<solr><solrcloud><str name="host">127.0.0.1</str><int name="hostPort">{port}</int><str name="zkHost">{addresses}</str>
<str name="hostContext">/solr</str><int name="zkClientTimeout">{timeout}</int></solrcloud></solr>"""
SOLR_CONFIG = {
    "solrconfig.xml": """<config><luceneMatchVersion>9.0</luceneMatchVersion><schemaFactory class="ClassicIndexSchemaFactory"/>
        <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
        <requestHandler name="/select" class="solr.SearchHandler"/></config>""",
    "schema.xml": """<schema name="records" version="1.6"><uniqueKey>id</uniqueKey>
        <fieldType name="string" class="solr.StrField"/><fieldType name="long" class="solr.LongPointField" docValues="true"/>
        <field name="id" type="string"/><field name="_version_" type="long"/></schema>""",
}


def ask_solr(path, body=None):
    """Returns None if Solr refuses, as it does with updates while it has no connection to the ensemble."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://127.0.0.1:{PORTS[0]}/solr/{path}", data, {"Content-Type": "application/json"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT) as reply:
            return json.load(reply)
    except OSError:
        return None


@test("applications")
def solr():
    """Two nodes of Solr 9 keep their overseer and all documents, and create collections on either side."""
    with ensemble_of() as ensemble:
        ensemble.start()
        client = connect(ensemble.addresses)
        for name, text in SOLR_CONFIG.items():
            client.create(f"/configs/records/{name}", text.encode(), makepath=True)
        words = []
        for port in PORTS:
            home = ensemble.directory / f"solr-{port}"
            home.mkdir()
            (home / "solr.xml").write_text(SOLR_XML.format(port=port, addresses=ensemble.addresses, timeout=SESSION_MS))
            words += [home, port]
        nodes = java(ensemble, "solr", "solr", f"-Dsolr.install.dir={ensemble.directory}", "SolrNodes", *words)
        live = [f"/live_nodes/127.0.0.1:{port}_solr" for port in PORTS]
        until(lambda: nodes.poll() is not None or all(map(client.exists, live)), "Solr starts")
        close(client)
        until(lambda: nodes.poll() is not None or ask_solr("admin/collections?action=LIST"), "Solr answers")

        def create_collection(name):
            created = ask_solr(f"admin/collections?action=CREATE&name={name}&numShards=1&replicationFactor=2&collection.configName=records")
            expect(created and "failure" not in created, f"Solr creates no collection {name}")

        create_collection("records")
        acknowledged, refused, over = [], [], threading.Event()

        def index():
            while not over.wait(0.1):
                id = str(len(acknowledged) + len(refused))
                (acknowledged if ask_solr("records/update", [{"id": id}]) else refused).append(id)

        def works(phase):
            count = len(acknowledged)
            until(lambda: len(acknowledged) > count, "Solr takes documents")
            create_collection(phase)

        indexer = threading.Thread(target=index, daemon=True)
        indexer.start()
        try:
            there_and_back(ensemble, [nodes], ["/overseer_elect/leader", *live], works)
        finally:
            over.set()
        indexer.join()
        expect(ask_solr("records/update?commit=true", []), "Solr commits")
        there = {document["id"] for document in ask_solr("records/select?q=*:*&fl=id&rows=1000000")["response"]["docs"]}
        expect(there >= set(acknowledged), f"{len(set(acknowledged) - there)} acknowledged documents are lost")
        print(f"  {len(acknowledged)} documents are all there; Solr refused {len(refused)}")
