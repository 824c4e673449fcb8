/** The ORMs for Node, and the queries of graphical clients, must read the same from Samsa as from PostgreSQL. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { paths } from "../install.ts";
import { assertSameLines, startBothServers, strictPsql } from "./both-servers.ts";

const fileOf = (name: string): string => join(import.meta.dirname, "../../clients/tools", name);
const { runOnBoth } = await startBothServers(fileOf("schema.sql"));

for (const orm of ["TypeORM", "Sequelize", "Prisma", "Knex"])
  test(`${orm} reads the same views, tables and JSON paths from Samsa as from PostgreSQL`, async () => {
    const lines = await runOnBoth([process.execPath, fileOf("orms.mjs"), paths.orms, orm]);
    assertSameLines(lines);
    assert.doesNotMatch(lines.join("\n"), /FAILED/);
  });

test("the features with which Grafana, Metabase and DBeaver list tables and columns have PostgreSQL's results", async () => {
  assertSameLines(await runOnBoth([...strictPsql, "-f", fileOf("browsing.psql")]));
});
