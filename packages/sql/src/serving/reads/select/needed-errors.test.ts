/** The queries of `testdata/needed-errors.txt` run over a line whose quantity is 0, and whose note is no number. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { queryFinalRows } from "../../../testing/final-rows.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import type { TestService } from "../../../testing/test-service.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { failingAtErrors } from "../../service/sessions/row-error-log.ts";

const failingLog = failingAtErrors(() => {});

/** The third line belongs to Bo. */
function openShop(quantity: number, note: string, moreLines = 0): TestService {
  const service = openTestService();
  service.version = postgresqlVersion;
  runStatements(
    service,
    `CREATE TABLE orders (id int PRIMARY KEY, customer text);
    CREATE TABLE lines (id int PRIMARY KEY, order_id int, cents int, quantity int, note text);`,
  );
  const write = (topic: string, id: number, row: object): void =>
    void service.write(topic, { key: Buffer.from(String(id)), value: Buffer.from(JSON.stringify(row)), timestamp: 0 });
  for (const [at, customer] of ["Ann", "Bo", "Cy", "Di"].entries()) write("orders", at + 1, { customer });
  for (let id = 10; id < 10 + moreLines; id++) write("lines", id, { order_id: 1, cents: 4, quantity: 2 });
  const lines = [
    [1, 10, 2, "1"],
    [1, 30, 3, "2"],
    [2, 10, quantity, note],
    [2, 8, 4, "1"],
    [3, 9, 3, "1"],
  ];
  for (const [at, [order_id, cents, quantity, note]] of lines.entries())
    write("lines", at + 1, { order_id, cents, quantity, note });
  return service;
}

const rowsOf = async (service: TestService, query: string) =>
  (await queryFinalRows(service, query, undefined, failingLog)).rows;

const resultOf = (service: TestService, query: string): Promise<string> => textOf(rowsOf(service, query));

const textOf = (selecting: Promise<readonly Row[]>): Promise<string> =>
  selecting.then(
    (rows) => `(${rows.map((row) => row.map(String)).join(") (")})`,
    (error: Error) => `${sqlStateOf(error)} ${error.message}`,
  );

const shop = openShop(0, "x");
const repaired = [openShop(1, "1"), openShop(-1, "0"), openShop(100, "3")];
const recorded = readFileSync(join(import.meta.dirname, "testdata", "needed-errors.txt"), "utf8");

test("a SELECT fails for the values that its result needs, and for no others", async () => {
  const cases = [...recorded.matchAll(/^(.+)\n {2}(.+)$/gm)];
  assert(cases.length > 80);
  for (const [, query = "", result = ""] of cases) {
    assert.equal(await resultOf(shop, query), result, query);
    // A result that needs none of the bad values is the same with any others, unless the query tests the divisor.
    if (result.startsWith("(") && !/(?:WHEN|\(WHERE) quantity|min\(quantity\)/.test(query))
      for (const other of repaired) assert.equal(await resultOf(other, query), result, query);
  }
});

test("a SELECT on cursors fails for the same values", async () => {
  const stores = new MemoryStores(
    `CREATE TABLE t_orders (id int PRIMARY KEY, customer text);
    CREATE TABLE t_lines (id int PRIMARY KEY, order_id int, cents int, quantity int, note text);
    CREATE MATERIALIZED VIEW orders WITH (TASKS = 1) AS SELECT * FROM t_orders;
    CREATE MATERIALIZED VIEW lines WITH (TASKS = 1) AS SELECT * FROM t_lines;
    CREATE INDEX ON lines (order_id);`,
    {
      orders: (await rowsOf(shop, "SELECT * FROM orders")).map(([id = null, customer = null]) => ({ id, customer })),
      lines: (await rowsOf(shop, "SELECT * FROM lines")).map((row) =>
        Object.fromEntries(["id", "order_id", "cents", "quantity", "note"].map((name, at) => [name, row[at] ?? null])),
      ),
    },
  );
  const cases = [...recorded.matchAll(/^(.+)\n {2}(.+)$/gm)].filter(([, query = ""]) =>
    /on cursors/.test(stores.explain(query)),
  );
  assert(cases.length > 60, `${cases.length} cases`);
  for (const [, query = "", result] of cases)
    assert.equal(await textOf(stores.select(query, true, { log: failingLog }).then(({ rows }) => rows)), result, query);
});

test("an error after the first rows neither repeats them nor hides a needed value", async () => {
  const large = openShop(0, "x", 3000);
  const query = "SELECT id FROM lines WHERE cents / quantity > 1 AND order_id";
  const ids = (await rowsOf(large, `${query} = 1`)).flat();
  assert.deepEqual([ids.length, new Set(ids).size], [3002, 3002]);
  await assert.rejects(rowsOf(large, `${query} > 0`), /Division by zero/);
});

test("a SELECT whose log takes errors has NULL for them", async () => {
  const { rows } = await queryFinalRows(shop, "SELECT cents / quantity FROM lines WHERE id = 3");
  assert.deepEqual(rows, [[null]]);
});
