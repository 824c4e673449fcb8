/** Each client of PostgreSQL runs one program against both servers, and must print the same values, types and errors. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { connectSql } from "@samsa/sql/live";
import { paths } from "../install.ts";
import { assertSameLines, startBothServers, strictPsql } from "./both-servers.ts";

const fileOf = (name: string): string => join(import.meta.dirname, "../../clients/drivers", name);
const statements = fileOf("statements.sql");
const inNode = (driver: string) => [process.execPath, fileOf("drivers.mjs"), paths.nodeDrivers, driver, statements];
const inPython = (driver: string) => [paths.driversPython, fileOf("drivers.py"), driver, statements];
const jars = join(paths.jdbc, "libs");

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

const { node, runOnBoth } = await startBothServers(fileOf("schema.sql"));

for (const [name, program] of Object.entries(programs))
  test(`${name} gets the same values, names, types and error codes from Samsa as from PostgreSQL`, async () => {
    await runOnBoth([...strictPsql, "-c", "DELETE FROM notes"]);
    assertSameLines(await runOnBoth(program));
  });

test("a live query takes a SELECT of Kysely or Drizzle, with its names and parameters", async (t) => {
  const load = createRequire(`${paths.nodeDrivers}/`);
  const { Kysely, PostgresDialect } = load("kysely");
  const { inArray } = load("drizzle-orm");
  const { numeric, pgTable, QueryBuilder, text } = load("drizzle-orm/pg-core");
  const db = connectSql({ url: node.sqlAddress ?? "" });
  t.after(db.close);
  const names = ["anna", "' OR true --"];
  const totals = pgTable("totals", { customer: text(), allSpent: numeric("spent") });
  const ofKysely = new Kysely({ dialect: new PostgresDialect({}) })
    .selectFrom("totals")
    .select(["customer", "spent as allSpent"])
    .where("customer", "in", names)
    .limit(5);
  const ofDrizzle = new QueryBuilder().select().from(totals).where(inArray(totals.customer, names)).limit(5);
  const expected = [{ customer: "anna", allSpent: "30.50" }];
  for (const built of [ofKysely, ofKysely.compile(), ofDrizzle]) {
    const query = db.live(built);
    query.subscribe(() => {});
    assert.deepEqual([await query.read({ fresh: true }), query.getSnapshot().rows], [expected, expected]);
  }
});
