"""Reads tables with DuckDB and pyiceberg. Each line of the input is a JSON request, and each gets a line with the answer.

{"engine": "duckdb", "catalog": URL, "sql": "SELECT … FROM samsa.kafka.orders"}
{"engine": "duckdb", "folder": PATH or s3://…, "sql": "SELECT … FROM iceberg"}
{"engine": "pyiceberg", "catalog": URL, "table": NAME, "sql": "SELECT … FROM iceberg"}
{"engine": "pyiceberg", "folder": …, "sql": …}
"""

import glob
import json
import os
import sys

import duckdb
import duckdb_extension_avro
import duckdb_extension_httpfs
import duckdb_extension_iceberg
from pyiceberg.catalog import load_catalog
from pyiceberg.table import StaticTable

endpoint = os.environ.get("AWS_ENDPOINT_URL_S3", "")
key, secret = os.environ.get("AWS_ACCESS_KEY_ID", ""), os.environ.get("AWS_SECRET_ACCESS_KEY", "")
store = {
    "s3.endpoint": endpoint,
    "s3.access-key-id": key,
    "s3.secret-access-key": secret,
    "s3.region": os.environ.get("AWS_REGION", "us-east-1"),
    "s3.path-style-access": "true",
}


def open_duckdb():
    connection = duckdb.connect(config={"autoinstall_known_extensions": "false", "autoload_known_extensions": "false"})
    for package in (duckdb_extension_avro, duckdb_extension_httpfs, duckdb_extension_iceberg):
        folder = os.path.dirname(package.__file__)
        (extension,) = glob.glob(f"{folder}/**/*.duckdb_extension", recursive=True)
        connection.execute(f"LOAD '{extension}'")
    if endpoint:
        host = endpoint.split("://")[1]
        connection.execute(
            f"CREATE SECRET (TYPE s3, KEY_ID '{key}', SECRET '{secret}', ENDPOINT '{host}', URL_STYLE 'path', USE_SSL false)"
        )
    return connection


attached = {}


def ask_duckdb(request):
    """A connection stays open, as in a notebook."""
    catalog = request.get("catalog")
    if catalog is None:
        connection = open_duckdb()
        connection.execute(f"CREATE VIEW iceberg AS SELECT * FROM iceberg_scan('{request['folder']}')")
    elif catalog in attached:
        connection = attached[catalog]
    else:
        connection = open_duckdb()
        access = request.get("access", "AUTHORIZATION_TYPE 'none'")
        connection.execute(f"ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '{catalog}', {access})")
        attached[catalog] = connection
    return connection.execute(request["sql"])


def ask_pyiceberg(request):
    if "catalog" in request:
        properties = {"type": "rest", "uri": request["catalog"], **store, **request.get("access", {})}
        table = load_catalog("samsa", **properties).load_table(("kafka", request["table"]))
    else:
        table = StaticTable.from_metadata(request["folder"], store)
    iceberg = table.inspect.entries().flatten().select(["data_file.record_count"]) if request.get("entries") else table.scan().to_arrow()
    return duckdb.sql(request["sql"])


for line in sys.stdin:
    request = json.loads(line)
    ask = {"duckdb": ask_duckdb, "pyiceberg": ask_pyiceberg}[request["engine"]]
    try:
        answer = {"rows": ask(request).fetchall()}
    except Exception as error:
        answer = {"error": f"{type(error).__name__}: {error}"}
    print(json.dumps(answer, default=str), flush=True)
