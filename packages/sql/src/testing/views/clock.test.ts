/** Views with `now()`. The suite `views-postgres` compares more of them with PostgreSQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { dayMs, hourMs, timestampOfText } from "../../language/postgresql/expressions/times.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import { runSqlTest } from "../run-test.ts";
import { clockSources } from "./clock-cases.ts";
import { TestCircuit } from "./test-circuit.ts";

const msOf = (text: string): number => Number(timestampOfText(text, "applied", 3));
const startMs = msOf("2026-03-01");

test("the work follows the rows that expire, also after a pause, and they release their state in a join", () => {
  const query = "SELECT s.id FROM s JOIN t ON s.n = t.id WHERE s.at BETWEEN now() - interval '7 days' AND now()";
  const circuit = new TestCircuit(clockSources, query, 100);
  circuit.write("t", [0, 0, null, null]);
  for (let id = 0; id < 500; id++) circuit.write("s", [id, 0, startMs - id, null]);
  assert.equal(circuit.settle(startMs).length, 500);
  const { yields } = circuit;
  assert.equal(circuit.settle(startMs + 7 * dayMs - 499).length, 500);
  assert.equal(circuit.yields, yields);
  assert.equal(circuit.settle(startMs + 7 * dayMs - 498).length, 499);
  assert(circuit.yields < yields + 10);
  const { transactions } = circuit;
  assert.deepEqual(circuit.settle(startMs + 900 * dayMs), []);
  assert(circuit.transactions >= transactions + 5);
  assert.equal(circuit.stateSize, 2);
});

test("a row returns when a month's last day or a local hour repeats", () => {
  for (const [condition, at, first, stepMs, expected] of [
    ["at > now() - interval '1 month'", "2026-02-28 12:00", "2026-03-27", 12 * hourMs, "111010101000"],
    ["at::timestamp > now() AT TIME ZONE 'Europe/Oslo'", "2026-10-25 02:30", "2026-10-24 23:30", hourMs / 2, "110100"],
  ] as const) {
    const circuit = new TestCircuit(clockSources, `SELECT id FROM s WHERE ${condition}`);
    circuit.write("s", [1, 0, msOf(at), null]);
    assert.equal(
      Array.from(expected, (_, step) => circuit.settle(msOf(first) + step * stepMs).length).join(""),
      expected,
    );
  }
});

test("a deletion finds its row after the clock has gone back", () => {
  const circuit = new TestCircuit(clockSources, "SELECT id FROM t WHERE at > now()");
  for (const id of [1, 2]) circuit.write("t", [id, 0, startMs + id, null]);
  assert.deepEqual(circuit.settle(startMs + 1), ["2"]);
  for (const id of [1, 2]) circuit.write("t", [id], true);
  assert.deepEqual(circuit.settle(startMs), []);
});

test("a test file moves the clock of a view on a view, in each dialect", async () => {
  const text = `SET 'samsa.test.now' = '2026-03-01 12:00';
    CREATE STREAM orders (id INT, sent VARCHAR) WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON');
    CREATE MATERIALIZED VIEW recent AS SELECT id FROM orders WHERE sent > now() - interval '7 days';
    CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM recent;
    ASSERT VALUES total (n) VALUES (0);
    INSERT INTO orders VALUES (1, '2026-03-01T10:00:00Z');
    ASSERT VALUES total (n) VALUES (1);
    SET 'samsa.test.now' = '2026-03-08 10:00';
    ASSERT VALUES total (n) VALUES (0);`;
  const { functions } = openTestService().context;
  const run = async (script: string, dialect?: string) =>
    (await runSqlTest({ name: "", text: script, failure: undefined }, functions, String, dialect)).failure ?? "passed";
  assert.equal(await run(text), "passed");
  assert.equal(
    await run(text.replace("'2026-03-01T10:00:00Z'", "(now() - interval '2 hours')::text"), "postgresql"),
    "passed",
  );
  assert.match(await run(text.replace("08 10:00", "08 09:59")), /has only 2 records/);
  assert.match(await run(text.replace("03-08", "02-08")), /cannot go back/);
  assert.match(await run(text.replace(/.*/, "")), /reads the clock. Set it first/);
});

test("a use of the clock that a view cannot follow is refused by name", () => {
  const service = openTestService();
  runStatements(service, `SET 'samsa.sql.dialect' = 'postgresql'; SET samsa.test.now = '2026-03-01'; ${clockSources}`);
  for (const [view, message] of [
    ["AS SELECT id, now() FROM s", /now\(\) is not supported here/],
    ["AS SELECT id FROM s WHERE extract(second FROM now()) > n", /would change all the time/],
    ["AS SELECT id FROM s WHERE abs(extract(epoch FROM now() - at)) < 5", /would change all the time/],
    ["AS SELECT id FROM s WHERE at::time > LOCALTIME", /LOCALTIME is not supported/],
    ["AS SELECT id FROM s WHERE random() < 0.5", /random\(\) is not supported/],
    ["AS SELECT s.id FROM s LEFT JOIN t ON s.due > CURRENT_DATE - t.n", /only one side/],
    ["WITH (TASKS = 2) AS SELECT id FROM s WHERE at > now()", /Remove TASKS/],
  ] as const)
    assert.throws(() => runStatements(service, `CREATE MATERIALIZED VIEW v ${view};`), message);
});
