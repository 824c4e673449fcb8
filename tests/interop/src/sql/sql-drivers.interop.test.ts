/** Each client of PostgreSQL runs one program against both servers, and must print the same values, types and errors. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { PostgresServer } from "../connect/postgres-server.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";

const fileOf = (name: string): string => join(import.meta.dirname, "../../clients/drivers", name);
const statements = fileOf("statements.sql");
const inNode = (driver: string) => [process.execPath, fileOf("drivers.mjs"), paths.nodeDrivers, driver, statements];
const inPython = (driver: string) => [paths.driversPython, fileOf("drivers.py"), driver, statements];
const jars = join(paths.jdbc, "libs");
const strictPsql = ["psql", "-X", "-v", "ON_ERROR_STOP=1"];

/** The URL is the last argument of each. */
const programs = {
  psql: ["psql", "-X", "-f", fileOf("session.psql")],
  pg: inNode("pg"),
  "postgres.js": inNode("postgres.js"),
  Kysely: inNode("Kysely"),
  Drizzle: inNode("Drizzle"),
  psycopg: inPython("psycopg"),
  asyncpg: inPython("asyncpg"),
  JDBC: ["java", "-XX:TieredStopAtLevel=1", "-cp", `${jars}:${jars}/*`, "UseJdbc", statements],
  pgx: [paths.pgx, statements],
};

const [node, postgres] = await Promise.all([startNode({ pg: true }), PostgresServer.start()]);
after(() => Promise.all([node.stop(), postgres.close()]));
const own = postgres.connect("postgres");
await own.unsafe("CREATE USER samsa SUPERUSER; ALTER USER samsa SET TimeZone = 'UTC'");
await own.end();
const urls = [node.pgAddress, `postgresql://127.0.0.1:${postgres.port}/postgres`].map((url) => `${url}?user=samsa`);

/** Returns the lines from Samsa and from PostgreSQL. Drivers send times in their own zone, so that is not UTC. */
function runOnBoth([command = "", ...args]: readonly string[]): Promise<string[][]> {
  const env = { TZ: "Europe/Berlin", LC_ALL: "C.UTF-8", PGUSER: "samsa" };
  return Promise.all(
    urls.map(async (url) => {
      const { stdout, stderr } = await run(command, [...args, url], { env, timeoutMs: 60_000 });
      return `${stdout}${stderr}`.split("\n");
    }),
  );
}

await runOnBoth([...strictPsql, "-f", fileOf("schema.sql")]);

for (const [name, program] of Object.entries(programs))
  test(`${name} gets the same values, names, types and error codes from Samsa as from PostgreSQL`, async () => {
    await runOnBoth([...strictPsql, "-c", "DELETE FROM notes"]);
    const [actual = [], expected = []] = await runOnBoth(program);
    assert.match(expected.join(), /anna/);
    const differing = (lines: string[], others: string[]) => lines.filter((line, at) => line !== others[at]);
    assert.deepEqual(differing(actual, expected), differing(expected, actual));
  });
