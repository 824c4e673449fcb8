/** Tools that describe a database before they read it must print the same with Samsa as with PostgreSQL. */
import { join } from "node:path";
import { test } from "node:test";
import { paths } from "../install.ts";
import { assertSameLines, linesOf, startBothServers, strictPsql } from "./both-servers.ts";

const fileOf = (name: string): string => join(import.meta.dirname, "../../clients/tools", name);
const { urls, runOnBoth } = await startBothServers(fileOf("schema.sql"));

for (const tool of ["SQLAlchemy", "DuckDB", "pgcli"])
  test(`${tool} finds and reads the same views and tables in Samsa as in PostgreSQL`, async () => {
    assertSameLines(await runOnBoth([paths.toolsPython, fileOf("tools.py"), tool]));
  });

test("JDBC's metadata has the same tables, columns and keys", async () => {
  const jars = join(paths.jdbcMetadata, "libs");
  assertSameLines(await runOnBoth(["java", "-XX:TieredStopAtLevel=1", "-cp", `${jars}:${jars}/*`, "ListObjects"]));
});

test("postgres_fdw imports and reads the same views and tables from Samsa as from PostgreSQL", async () => {
  const local = urls[1] ?? "";
  const lines: string[][] = [];
  for (const { port } of urls.map((url) => new URL(url))) {
    const database = `from_${port}`;
    await linesOf([...strictPsql, "-c", `CREATE DATABASE ${database}`, local]);
    const url = local.replace("/postgres?", `/${database}?`);
    lines.push(await linesOf([...strictPsql, "-v", `port=${port}`, "-f", fileOf("foreign-tables.psql"), url]));
  }
  assertSameLines(lines);
});
