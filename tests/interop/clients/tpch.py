"""Writes TPC-H's queries, and a sample of its tables, to the given file as JSON."""
import json
import pathlib
import sys

import duckdb
import duckdb_extension_tpch

database = duckdb.connect(config={"autoinstall_known_extensions": "false", "autoload_known_extensions": "false"})
(extension,) = pathlib.Path(duckdb_extension_tpch.__file__).parent.glob("**/*.duckdb_extension")
database.execute(f"LOAD '{extension}'; CALL dbgen(sf = 0.02)")
# Smaller scales have duplicate keys or empty results. The sample keeps the rare rows that queries 17 to 20 look for.
database.execute("""
    CREATE TEMP TABLE rare AS SELECT p_partkey FROM part WHERE p_name LIKE 'forest%'
      OR p_brand IN ('Brand#12', 'Brand#23', 'Brand#34')
      AND (p_size <= 15 AND p_container SIMILAR TO '(SM|MED|LG).*' OR p_container = 'MED BOX');
    DELETE FROM lineitem WHERE l_orderkey % 29 > 0 AND l_partkey NOT IN (FROM rare)
      AND l_orderkey NOT IN (SELECT l_orderkey FROM lineitem GROUP BY 1 HAVING sum(l_quantity) > 300);
    DELETE FROM orders WHERE o_orderkey NOT IN (SELECT l_orderkey FROM lineitem);
    DELETE FROM partsupp WHERE ps_partkey % 5 > 0 AND ps_partkey NOT IN (FROM rare);
    DROP TABLE rare;
""")


def fetch(query):
    return database.execute(query).fetchall()


def table(name):
    columns = {column: kind for column, kind, *_ in fetch(f"DESCRIBE {name}")}
    return {"name": name, "columns": columns, "rows": [dict(zip(columns, row)) for row in fetch(f"FROM {name}")]}


queries = [query.strip().rstrip(";") for _, query in fetch("FROM tpch_queries() ORDER BY 1")]
tables = [table(name) for (name,) in fetch("SHOW TABLES")]
pathlib.Path(sys.argv[1]).write_text(json.dumps({"queries": queries, "tables": tables}, default=str))
