"""ClickHouse's engine in a process of its own: a query per line in, its answer or error per line out, as JSON."""
import importlib.util
import json
import os
import sys

# `import chdb` opens an engine and closes it, and only the first engine of a process can have an S3Queue. So this takes the native module.
[package] = importlib.util.find_spec("chdb").submodule_search_locations
os.chdir(package)
sys.path.append(package)
chdb = importlib.import_module("_chdb")
os.chdir(sys.argv[1])

connection = chdb.connect(f"{sys.argv[1]}/data?config-file={sys.argv[1]}/config.xml")
for line in sys.stdin:
    try:
        said = {"rows": str(connection.query(json.loads(line), "TSV"))}
    except RuntimeError as error:
        said = {"error": str(error)}
    print(json.dumps(said), flush=True)
