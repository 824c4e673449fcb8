/** A `numeric` without a precision keeps the scale that was written. The expected values are PostgreSQL's. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { bind, execute, message, parse, query, RawPgClient, sync } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const ports = await startPgPorts();
const client = await RawPgClient.open((await ports.open()).port);
after(async () => {
  client[Symbol.dispose]();
  await ports.close();
});

/** Returns the first value of each row, and the SQLSTATEs. */
async function send(...messages: Buffer[]): Promise<string> {
  return (await client.send(...messages)).match(/(?<=D:)\S+|E:\w+/g)?.join(" ") ?? "";
}

const run = (text: string, ...values: (string | Buffer)[]): Promise<string> =>
  values.length === 0 ? send(query(text)) : send(parse("", text), bind("", "", ...values), execute(), sync);

/** -1.50 in the binary format. */
const binary = Buffer.from("0002" + "0000" + "4000" + "0002" + "0001" + "1388", "hex");

for (const [table, properties] of Object.entries({ prices: "", fees: "WITH (STORED = false)" }))
  test(`each write keeps the scale, and each read shows it ${properties}`, async () => {
    const steps: (readonly [text: string, expected: string, ...values: (string | Buffer)[]])[] = [
      [`CREATE TABLE @ (id int PRIMARY KEY, price numeric DEFAULT 0.00, note jsonb, n int) ${properties}`, ""],
      [
        `INSERT INTO @ VALUES (1, 1.50, '{"price": 2.000}'), (2, '1.5', '{"price": 2.000}') RETURNING price`,
        "1.50 1.5",
      ],
      ["INSERT INTO @ (id) VALUES (3) RETURNING price + 1", "1.00"],
      ["INSERT INTO @ VALUES (4, $1), (5, $2), (6, '100')", "", "7.000", binary],
      ["SELECT price FROM @ ORDER BY id", "1.50 1.5 0.00 7.000 -1.50 100"],
      ["SELECT price FROM @ WHERE id = 4", "7.000"],
      ["SELECT count(*) FROM @ WHERE price = $1", "2", "1.500"],
      ["SELECT sum(price) FROM @", "108.500"],
      ["SELECT concat(price, '|', price * 2.0) FROM @ WHERE id = 1", "1.50|3.000"],
      ["UPDATE @ SET n = 1 WHERE id < 3", ""],
      ["UPDATE @ SET price = price + $1 WHERE id = 6 RETURNING price", "100.10", "0.10"],
      ["UPDATE @ SET price = $1 WHERE id = 5", "", "2.0"],
      ["INSERT INTO @ VALUES (4, 8.10) ON CONFLICT (id) DO UPDATE SET price = excluded.price", ""],
      ["INSERT INTO @ VALUES (3, 1) ON CONFLICT (id) DO UPDATE SET n = excluded.id RETURNING price", "0.00"],
      ["INSERT INTO @ SELECT 7, price FROM @ WHERE id = 1; INSERT INTO @ SELECT 8, '3.30'", ""],
      ["SELECT price FROM @ ORDER BY id", "1.50 1.5 0.00 8.10 2.0 100.10 1.50 3.30"],
      ["UPDATE @ a SET n = 2 FROM @ b WHERE a.id = 1 AND b.id = 4 RETURNING a.price + b.price", "9.60"],
      ["BEGIN; UPDATE @ SET price = 4.40 WHERE id = 2; SELECT price FROM @ WHERE id < 3 ORDER BY id", "1.50 4.40"],
      ["SELECT price FROM @ WHERE id = 1 FOR UPDATE; ROLLBACK", "1.50"],
      ["DELETE FROM @ WHERE id = 8 RETURNING price", "3.30"],
      ["ALTER TABLE @ ADD fee numeric DEFAULT 1.0, ADD label text; ALTER TABLE @ RENAME price TO cost", ""],
      ["UPDATE @ SET fee = 2, label = cost WHERE id = 1", ""],
      ["SELECT concat(cost, '|', fee, '|', label) FROM @ WHERE id < 3 ORDER BY id", "1.50|2|1.50 1.5|1.0|"],
    ];
    for (const [text, expected, ...values] of steps)
      assert.equal(await run(text.replaceAll("@", table), ...values), expected, `${text}: ${client.reports}`);
  });

test("COPY, a new key and the action of a foreign key keep the scale", async () => {
  await run("CREATE TABLE owners (id int PRIMARY KEY); INSERT INTO owners VALUES (1)");
  await run("CREATE TABLE loaded (id int, owner int REFERENCES owners ON DELETE SET NULL, price numeric)");
  await send(query("COPY loaded FROM STDIN"), message("d", Buffer.from("1\t1\t2.50\n")), message("c"));
  assert.equal(await run("ALTER TABLE loaded ADD PRIMARY KEY (id)"), "");
  await run("DELETE FROM owners");
  await run("COPY loaded TO STDOUT");
  assert.equal(String(client.copyData), "1\t\\N\t2.50\n");
  await run("COPY (SELECT -price + 1 FROM loaded) TO STDOUT (FORMAT binary)");
  assert.ok(client.copyData[0]?.includes(binary));
});

test("numbers that differ only in their scale are one key and one unique value", async () => {
  await run("CREATE TABLE rates (rate numeric PRIMARY KEY, other numeric UNIQUE)");
  assert.equal(await run("INSERT INTO rates VALUES (0.50, 1.0)"), "");
  assert.equal(await run("INSERT INTO rates VALUES (0.5, 2)"), "E:23505");
  assert.equal(await run("INSERT INTO rates VALUES (2, 1.00)"), "E:23505");
  assert.equal(await run("SELECT rate FROM rates WHERE rate = 0.500"), "0.50");
  assert.equal(await run("DELETE FROM rates WHERE other = 1; SELECT count(*) FROM rates"), "0");
});

for (const [name, tableProperties, viewProperties] of [
  ["shared", "", ""],
  ["alone", "WITH (STORED = false)", ""],
  ["staged", "", "WITH (TASKS = 2)"],
] as const)
  test(`a view keeps the scales of its rows and groups, also for the next view: ${name}`, async () => {
    const steps: (readonly [text: string, expected: string])[] = [
      [`CREATE TABLE @ (id int PRIMARY KEY, team int, price numeric) ${tableProperties}`, ""],
      ["SET samsa.fresh = on; INSERT INTO @ VALUES (1, 1, 1.50), (2, 1, 2.500), (3, 2, 1.5), (4, 2, NULL)", ""],
      [
        `CREATE MATERIALIZED VIEW @_rows ${viewProperties} AS
          SELECT a.id, a.id::numeric AS plain, a.price, a.price + b.price AS pair FROM @ a JOIN @ b ON b.id = a.team`,
        "",
      ],
      [
        `CREATE MATERIALIZED VIEW @_teams ${viewProperties} AS
          SELECT team, sum(price) AS total, max(price) AS most FROM @ GROUP BY team`,
        "",
      ],
      [`CREATE MATERIALIZED VIEW @_prices ${viewProperties} AS SELECT price, count(*) AS n FROM @ GROUP BY price`, ""],
      [`CREATE MATERIALIZED VIEW @_next ${viewProperties} AS SELECT total * 2 AS twice FROM @_teams`, ""],
      [
        "SELECT concat(plain, '|', price, '|', pair) FROM @_rows ORDER BY id",
        "1|1.50|3.00 2|2.500|4.000 3|1.5|4.000 4||",
      ],
      ["SELECT concat(total, '|', most) FROM @_teams ORDER BY total", "1.5|1.5 4.000|2.500"],
      ["SELECT price FROM @_prices WHERE price = 1.500 AND n = 2", "1.50"],
      ["SELECT twice FROM @_next ORDER BY 1", "3.0 8.000"],
      ["DELETE FROM @ WHERE id = 2; UPDATE @ SET price = 1.5000 WHERE id = 3", ""],
      ["SELECT total FROM @_teams ORDER BY team", "1.50 1.5000"],
      ["SELECT price FROM @_prices WHERE n = 2", "1.5000"],
      ["SELECT twice::text FROM @_next ORDER BY 1", "3.00 3.0000"],
    ];
    for (const [text, expected] of steps)
      assert.equal(await run(text.replaceAll("@", name)), expected, `${text}: ${client.reports}`);
  });

test("a stream keeps the scale, also in the windows of a view", async () => {
  await run("CREATE STREAM sales (at timestamptz, price numeric, WATERMARK FOR at AS at - interval '1 second')");
  await run("INSERT INTO sales VALUES ('2026-01-01Z', 1.50), ('2026-01-01Z', 2.0)");
  await run(`CREATE MATERIALIZED VIEW daily AS SELECT window_start, sum(price) AS total
    FROM TUMBLE(sales, at, interval '1 day') GROUP BY window_start, window_end`);
  assert.equal(await run("SELECT price FROM sales ORDER BY price"), "1.50 2.0", String(client.reports));
  assert.equal(await run("SET samsa.fresh = on; SELECT total FROM daily"), "3.50", String(client.reports));
});
