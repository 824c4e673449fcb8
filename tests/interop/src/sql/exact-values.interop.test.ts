/** The values of live queries with the real builders. Each program has its own tests, and the compiler checks its inferred types. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { connectSql, type SqlClient, sql } from "@samsa/sql/live";
import { openSql } from "@samsa/sql/program";
import postgres from "postgres";
import { startNode } from "samsa";
import { PostgresServer } from "../connect/postgres-server.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { numericQueries, numericSchema, randomNumericQuery } from "./numeric-queries.ts";

const programs = join(import.meta.dirname, "../../clients/builders");
const library = fileURLToPath(import.meta.resolve("@samsa/sql/live"));
const compiler = fileURLToPath(new URL("bin/tsc", import.meta.resolve("typescript/package.json")));
const compilerOptions = `--strict --exactOptionalPropertyTypes --noEmit --skipLibCheck --allowImportingTsExtensions
  --module nodenext --lib esnext --types node`.split(/\s+/);

const [node, server] = await Promise.all([startNode({ pg: true, connect: true }), PostgresServer.start()]);
after(() => Promise.all([node.stop(), server.close()]));
const schema = readFileSync(join(programs, "schema.sql"), "utf8");
const [original, samsa] = [server.connect("postgres"), postgres(`${node.pgAddress}?user=samsa`, { onnotice() {} })];
await original.unsafe(`CREATE USER samsa SUPERUSER; ALTER USER samsa SET TimeZone = 'UTC'; ${schema}`);
for (const statement of schema.trim().split(/;$/m).filter(Boolean))
  await samsa.unsafe(statement + (statement.includes("CREATE TABLE") ? " WITH (STORED = true)" : ""));
await samsa.unsafe("CREATE MATERIALIZED VIEW sent AS SELECT id, sent_at FROM messages");
await Promise.all([original.end(), samsa.end()]);

const env = {
  POSTGRES_URL: `postgresql://127.0.0.1:${server.port}/postgres?user=samsa`,
  SAMSA_PG_URL: `${node.pgAddress}?user=samsa`,
  SQL_URL: node.sqlAddress ?? "",
  TZ: "America/New_York",
  // The program reports to this test, not to the runner.
  NODE_TEST_CONTEXT: "",
};

for (const [subject, program, packages] of [
  ["Drizzle 0.45", "drizzle-0.ts", paths.builders],
  ["Drizzle 1.0", "drizzle-1.ts", paths.nextBuilders],
  ["Kysely", "kysely.ts", paths.builders],
] as const)
  test(`a live query of ${subject} has the rows and types that it gets from PostgreSQL, also in a page`, async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "samsa-builders-"));
    const cwd = directory.path;
    symlinkSync(join(packages, "node_modules"), join(cwd, "node_modules"));
    writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
    for (const name of readdirSync(programs)) {
      const text = readFileSync(join(programs, name), "utf8");
      writeFileSync(join(cwd, name), text.replaceAll('"samsa/live"', JSON.stringify(library)));
    }
    const [{ stdout, stderr }] = await Promise.all([
      run(process.execPath, ["--test-reporter=spec", program], { cwd, env, exitCodes: [0, 1] }),
      run(process.execPath, [compiler, ...compilerOptions, program], { cwd }),
    ]);
    assert(/pass \d\d\n.*fail 0\n/.test(String(stdout)), stdout + stderr);
  });

test("a query has the same values with and without the option, also in openSql", async (t) => {
  using state = mkdtempDisposableSync(join(tmpdir(), "samsa-builders-"));
  await using embedded = await openSql({ brokers: node.bootstrapServers, stateDirectory: state.path });
  const remote = connectSql({ url: env.SQL_URL });
  t.after(remote.close);
  for (const client of [remote, embedded] as Pick<SqlClient, "live" | "with">[])
    for (const source of [sql`messages`, sql`sent`]) {
      const rows = [client, client.with({ values: "exact" })].map((each) => {
        const query = each.live`SELECT sent_at, 0 AS id, id FROM ${source} WHERE id = ${2}`;
        return new Promise((resolve) => t.after(query.subscribe(resolve)));
      });
      const exact = [{ sent_at: "2026-01-15T12:00:00.123456Z", id: 2 }];
      assert.equal(JSON.stringify(await Promise.all(rows)), JSON.stringify([exact, exact]));
    }
});

describe("imported tables", async () => {
  const [admin, shop] = [server.connect("postgres"), server.connect("shop")];
  const own = postgres(`${node.pgAddress}?user=samsa`, { onnotice() {} });
  const exact = connectSql({ url: env.SQL_URL });
  after(() => Promise.all([admin.end(), shop.end(), own.end(), exact.close()]));
  await admin`CREATE DATABASE shop`;
  await shop.unsafe(numericSchema());
  const response = await fetch(`${node.connectAddress}/connectors/shop/config`, {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ "connector.class": "postgresql", url: server.url("shop") }),
  });
  assert(response.ok, await response.text());
  await own`IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (stored 'true', keep_schemas 'true')`;
  await own`IMPORT FOREIGN SCHEMA public LIMIT TO (carts) FROM SERVER shop OPTIONS (stored 'true', prefix 'old_')`;
  await own`CREATE INDEX ON payments (amount)`;
  await own`CREATE MATERIALIZED VIEW totals AS SELECT id, total FROM carts`;

  const queryOf = (text: string) => ({ sql: text, parameters: [] });
  const statementOf = async (part: string) => {
    const all = await (await fetch(`${env.SQL_URL}/samsa/live/statements`)).json();
    const found = (all as { text: string; rowsRead: number; temporaryViews: number }[]).find(({ text }) =>
      text.includes(part),
    );
    return found ?? assert.fail(`No statement has ${part}.`);
  };

  /** Follows the queries through the changes. */
  async function assertSameRows(t: TestContext, texts: readonly string[], ...changes: string[]): Promise<void> {
    const queries = texts.map((text) => exact.live(queryOf(text)));
    for (const query of queries) t.after(query.subscribe(() => {}));
    for (const change of ["SELECT 1", ...changes]) {
      await shop.unsafe(change);
      await exact.caughtUp();
      for (const [at, text] of texts.entries()) {
        const [expected, snapshot] = [[...(await shop.unsafe(text))], queries[at]?.getSnapshot()];
        assert.deepEqual([text, snapshot?.error, snapshot?.rows], [text, undefined, expected]);
        assert.deepEqual([text, await exact.all(queryOf(text))], [text, expected]);
      }
    }
  }

  test("a numeric without a precision has PostgreSQL's scale, also after an UPDATE of the scale alone", (t) =>
    assertSameRows(
      t,
      [...numericQueries, ...Array.from({ length: 100 }, randomNumericQuery)],
      `UPDATE items SET price = price * 1.0, rate = trim_scale(rate) WHERE id % 3 = 0;
        UPDATE carts SET total = total * 1.0; UPDATE sizes SET size = size * 1.0`,
    ));

  test("a temporary view has the scales, and a query with them uses its index", async (t) => {
    const queries = [
      "SELECT cart, sum(amount) AS paid, max(amount) FROM payments GROUP BY cart ORDER BY cart",
      "SELECT sum(CASE WHEN paid_at < now() THEN amount END) AS due FROM payments",
      "SELECT max(amount) AS greatest FROM payments",
      "SELECT amount AS found FROM payments WHERE amount = 1.0 ORDER BY id",
    ];
    await assertSameRows(t, queries, "UPDATE payments SET amount = amount * 1.00000 WHERE id IN (8, 101000)");
    for (const part of ["AS paid", "AS due"]) assert.equal((await statementOf(part)).temporaryViews, 1);
    for (const part of ["AS greatest", "AS found"]) assert((await statementOf(part)).rowsRead < 100);
  });

  test("a driver, an import without keep_schemas and a view have the trailing zeros too", async () => {
    const results = [
      own`SELECT total FROM carts WHERE id = 2`,
      exact.live`SELECT total FROM old_carts WHERE id = 2`.read({ fresh: true }),
      exact.live`SELECT total FROM totals WHERE id = 2`.read({ fresh: true }),
    ];
    assert.deepEqual(
      (await Promise.all(results)).flatMap((rows) => [...rows]),
      [{ total: "1.500" }, { total: "1.500" }, { total: "1.500" }],
    );
  });

  test("the last microsecond of 9999 keeps its value, and finds its row as a Date and as a text", async () => {
    const [row] = await exact.all<{ valid_to: Date; valid_until: Date }>`SELECT * FROM carts WHERE id = 1`;
    assert.deepEqual([row?.valid_to.toJSON(), row?.valid_until.toJSON()], Array(2).fill("9999-12-31T23:59:59.999999Z"));
    for (const end of [row?.valid_to ?? null, "9999-12-31 23:59:59.999999"]) {
      const rows = await exact.all`SELECT id FROM carts WHERE valid_to = ${end} AND valid_until = ${end}
        AND valid_to > now() AND valid_to > '9999-12-31 23:59:59' AND valid_to::date = '9999-12-31'`;
      assert.deepEqual(rows, [{ id: 1 }]);
    }
  });
});
