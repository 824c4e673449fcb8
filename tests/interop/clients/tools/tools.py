"""Prints what a tool for Python reads with its defaults. Arguments: the tool, the URL."""
import os
import sys
import tempfile

tool, url = sys.argv[1:]


def use_sqlalchemy():
    import sqlalchemy as sa
    from sqlalchemy.ext.automap import automap_base
    from sqlalchemy.orm import Session

    engine = sa.create_engine(url)
    inspector = sa.inspect(engine)
    print(sorted(inspector.get_table_names()), inspector.get_view_names(), inspector.get_materialized_view_names())
    print(inspector.get_schema_names(), inspector.get_enums(), inspector.get_sequence_names())
    print(inspector.has_table("orders"), inspector.has_table("nothing"))
    print([index for index in inspector.get_indexes("totals") if not index["unique"]])
    metadata = sa.MetaData()
    metadata.reflect(engine, views=True)
    with engine.connect() as connection:
        for name, table in sorted(metadata.tables.items()):
            print(name, [(column.name, repr(column.type), column.primary_key) for column in table.columns])
            print(connection.execute(sa.select(table).order_by(table.columns[0])).all())
        customers = metadata.tables["customers"].columns
        print([(column.nullable, column.server_default and str(column.server_default.arg)) for column in customers])
        city = customers.profile[("address", "city")].astext
        print(connection.execute(sa.select(city).where(customers.profile["age"].as_integer() > 30)).all())
    with engine.connect().execution_options(isolation_level="REPEATABLE READ", stream_results=True) as connection:
        print(sorted(connection.execute(sa.select(metadata.tables["totals"])).all()))
    base = automap_base(metadata=metadata)
    base.prepare()
    with Session(engine) as session:
        print(session.get(base.classes.orders, 1).customer)


def use_duckdb():
    import pathlib

    import duckdb
    import duckdb_extension_postgres_scanner as package

    database = duckdb.connect(config={"autoinstall_known_extensions": False})
    database.load_extension(str(next(pathlib.Path(package.__file__).parent.rglob("*.duckdb_extension"))))
    database.execute(f"ATTACH '{url}' AS shop (TYPE postgres)")
    for query in [
        "SELECT name, column_names FROM (SHOW ALL TABLES) WHERE schema = 'public' ORDER BY name",
        "SELECT * FROM shop.customers ORDER BY name",
        "SELECT id, total, epoch(placed) FROM shop.orders WHERE customer = 'anna' AND id > 1",
        "SELECT customer, orders, spent FROM shop.totals ORDER BY spent",
        "SELECT count(*) FROM shop.totals",
        "SELECT name, sum(total) FROM shop.customers JOIN shop.orders ON customer = name GROUP BY name ORDER BY name",
        "SELECT * FROM postgres_query('shop', 'SELECT max(customer) FROM totals')",
        "SELECT count(*) FROM shop.public.orders",
    ]:
        print(database.execute(query).fetchall())


def use_pgcli():
    from pgcli.completion_refresher import CompletionRefresher
    from pgcli.main import PGCli
    from pgcli.pgcompleter import PGCompleter
    from prompt_toolkit.document import Document

    cli = PGCli()
    cli.connect_uri(url)
    completer = PGCompleter(smart_completion=True, pgspecial=cli.pgspecial)
    for refresh in CompletionRefresher.refreshers.values():
        refresh(completer, cli.pgexecute)
    for text in ["SELECT * FROM public.", "SELECT * FROM orders o WHERE o.", "SELECT * FROM totals t WHERE t."]:
        print(sorted(each.text for each in completer.get_completions(Document(text), None) if each.text.isalpha()))
    for text in ["SELECT * FROM totals ORDER BY 1", "SELECT * FROM customers ORDER BY 1", "\\dt", "\\dm", "\\d orders"]:
        for _, rows, headers, status, *_ in cli.pgexecute.run(text, cli.pgspecial):
            print(headers, rows and list(rows), status)


with tempfile.TemporaryDirectory() as directory:
    os.environ["XDG_CONFIG_HOME"] = directory
    {"SQLAlchemy": use_sqlalchemy, "DuckDB": use_duckdb, "pgcli": use_pgcli}[tool]()
