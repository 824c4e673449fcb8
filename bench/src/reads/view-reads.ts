/** `npm run bench -- view-reads [--short]`: pgbench reads a view and stored tables that change, and the same rows in PostgreSQL. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../report.ts";
import { measureRead, psql, readFresh, type Server, startServers } from "./servers.ts";

const sizes = {
  full: { rows: 1_000_000, seconds: 4, rounds: 3 },
  short: { rows: 100_000, seconds: 3, rounds: 1 },
};
const [ordersPerCustomer, linesPerOrder, changesPerSecond, clients] = [50, 4, 100, 4];

const table = "CREATE TABLE items (id int PRIMARY KEY, customer int, number int, reference int, cents int)";
const query =
  "SELECT customer, number, max(reference) AS reference, sum(cents) AS total, count(*) AS items FROM items GROUP BY 1, 2";
const indexes = "CREATE INDEX ON totals (reference); CREATE INDEX ON totals (total DESC)";
/** `lines` has as many rows as `items`. */
const storedTables = [
  "CREATE TABLE orders (id int PRIMARY KEY, customer int, placed int)",
  "CREATE TABLE lines (id int PRIMARY KEY, order_id int, product int, cents int)",
];
const storedIndexes = "CREATE INDEX ON orders (customer, placed DESC); CREATE INDEX ON lines (order_id)";
const newestOrders = "FROM orders o WHERE customer = :buyer ORDER BY placed DESC LIMIT 20";
/** With the highest ratio to PostgreSQL's CPU that passes. */
const reads: Readonly<Record<string, readonly [text: string, ratioMax: number]>> = {
  "by the whole key": ["SELECT * FROM totals WHERE customer = :customer AND number = 7", 3],
  "a customer's newest 20": ["SELECT * FROM totals WHERE customer = :customer ORDER BY number DESC LIMIT 20", 3],
  "by another column": ["SELECT * FROM totals WHERE reference = :row", 3],
  "a sorted page": ["SELECT * FROM totals WHERE total < :row ORDER BY total DESC LIMIT 20", 3],
  "a stored table by its key": ["SELECT * FROM lines WHERE id = :row", 3],
  "20 orders joined with their 80 lines": [
    `SELECT o.id, l.product, l.cents FROM (SELECT * ${newestOrders}) o JOIN lines l ON l.order_id = o.id ORDER BY o.placed DESC, l.id`,
    5,
  ],
  "20 orders with their lines as JSON": [
    `SELECT o.id, (SELECT jsonb_agg(jsonb_build_object('product', product, 'cents', cents) ORDER BY id) FROM lines WHERE order_id = o.id) ${newestOrders}`,
    5,
  ],
};

export async function runViewReadsBench(isShort: boolean): Promise<void> {
  const { rows, seconds, rounds } = isShort ? sizes.short : sizes.full;
  await using stack = new AsyncDisposableStack();
  const { samsa, postgres, change } = await loadServers(stack, rows);
  const changing = new AbortController();
  const changed = (async () => {
    const changes: Promise<void>[] = [];
    for (const startMs = performance.now(); !changing.signal.aborted; await sleep(50))
      while (changes.length < ((performance.now() - startMs) / 1000) * changesPerSecond)
        changes.push(change(changes.length));
    await Promise.all(changes);
  })();
  stack.defer(() => changing.abort());
  function measure(server: Server, text: string, background: number): Promise<number> {
    const script = `\\set customer random(0, ${rows / ordersPerCustomer - 1})\n\\set buyer random(0, ${rows / linesPerOrder / ordersPerCustomer - 1})\n\\set row random(100, ${rows - 1})\n${text};\n`;
    return measureRead(server, { script, clients, seconds }, background);
  }
  for (const [text] of Object.values(reads)) await measure(samsa, text, 0);
  const idleBefore = samsa.cpuSeconds();
  await sleep(1000 * seconds);
  const background = samsa.cpuSeconds() - idleBefore;
  const lines = [
    "| µs of the server's CPU | Samsa | PostgreSQL's table | ratio (range) | PostgreSQL runs the view's query |",
    "|---|--:|--:|--:|--:|",
  ];
  for (const [name, [text, ratioMax]] of Object.entries(reads)) {
    const [own, peer] = [[], []] as [number[], number[]];
    for (let round = 0; round < rounds; round++) {
      own.push(await measure(samsa, text, background));
      peer.push(await measure(postgres, text, 0));
    }
    const ofQuery = text.replace("FROM totals", `FROM (${query}) totals`);
    const computed = ofQuery === text ? "" : Math.round(await measure(postgres, ofQuery, 0));
    const ratios = own.map((each, round) => each / (peer[round] as number));
    const ratio = `${median(ratios).toFixed(1)} (${Math.min(...ratios).toFixed(1)} to ${Math.max(...ratios).toFixed(1)})`;
    lines.push(`| ${[name, Math.round(median(own)), Math.round(median(peer)), ratio, computed].join(" | ")} |`);
    if (median(ratios) > ratioMax) process.exitCode = 1;
  }
  changing.abort();
  await changed;
  for (const [read] of Object.values(reads)) {
    const text = `SET samsa.fresh = on; ${read.replace(/:customer|:buyer/, "0").replace(":row", "5000")}`;
    assert.equal(await psql(samsa, text), await psql(postgres, text));
  }
  const caption = `${rows} rows, medians of ${rounds} rounds, ${cpus()[0]?.model}, Node ${process.version}. The changes alone take ${Math.round((100 * background) / seconds)} % of a core, which is subtracted.`;
  const report = [
    "# Reads of a view and of stored tables",
    "",
    `Written by \`npm run bench -- view-reads\`. ${caption}`,
    "",
    ...lines,
    "",
  ].join("\n");
  console.log(report);
  if (!isShort) writeFileSync(join(import.meta.dirname, "../../results/view-reads.md"), report);
}

async function loadServers(stack: AsyncDisposableStack, rows: number) {
  const { samsa, postgres, database, producer } = await startServers(stack);
  const sql = stack.adopt(database.connect("postgres"), (each) => each.end());
  // The primes scatter the entries of the indexes.
  const itemOf = (id: number) => ({
    customer: Math.floor(id / ordersPerCustomer),
    number: id % ordersPerCustomer,
    reference: (id * 7919) % rows,
    cents: (id * 104_729) % rows,
  });
  await sql.unsafe(`${table}; INSERT INTO items SELECT id, id / ${ordersPerCustomer}, id % ${ordersPerCustomer},
      id * 7919 % ${rows}, id * 104729 % ${rows} FROM generate_series(0::bigint, ${rows - 1}) id;
    CREATE INDEX ON items (customer, number); CREATE TABLE totals AS ${query};
    ALTER TABLE totals ADD PRIMARY KEY (customer, number); ${indexes}`);
  const orders = rows / linesPerOrder;
  const buyers = orders / ordersPerCustomer;
  const lineOf = (id: number) => ({ order_id: Math.floor(id / linesPerOrder), product: id % 1000, cents: id % 9973 });
  await sql.unsafe(`${storedTables.join("; ")}; ${storedIndexes};
    INSERT INTO orders SELECT id, id % ${buyers}, id FROM generate_series(0, ${orders - 1}) id;
    INSERT INTO lines SELECT id, id / ${linesPerOrder}, id % 1000, id % 9973 FROM generate_series(0, ${rows - 1}) id`);
  await sql.unsafe("VACUUM ANALYZE");
  await psql(samsa, [table, ...storedTables].map((each) => `${each} WITH (STORED = false)`).join("; "));
  for (let id = 0; id < rows; id++) {
    const sent = [
      producer.send("items", { key: id, value: itemOf(id) }),
      producer.send("lines", { key: id, value: lineOf(id) }),
      id < orders && producer.send("orders", { key: id, value: { customer: id % buyers, placed: id } }),
    ];
    if (id % 10_000 === 9999) await Promise.all(sent);
  }
  async function load(subject: string, statements: string, read: string): Promise<void> {
    const before = samsa.cpuSeconds();
    await readFresh(samsa, read, statements);
    console.log(`${subject} and two indexes took ${Math.round(samsa.cpuSeconds() - before)} s of CPU.`);
  }
  await load("The view", `CREATE MATERIALIZED VIEW totals AS ${query}; ${indexes}`, "SELECT 1 FROM totals LIMIT 1");
  const storing = ["orders", "lines"].map((name) => `ALTER TABLE ${name} SET (STORED = true)`).join("; ");
  await load("The stored tables", `${storing}; ${storedIndexes}`, "SELECT 1 FROM orders, lines WHERE false");
  async function change(count: number): Promise<void> {
    const id = (count * 15_485_863) % rows;
    const item = { ...itemOf(id), cents: rows + count };
    await Promise.all([
      producer.send("items", { key: id, value: item }),
      producer.send("lines", { key: id, value: { ...lineOf(id), cents: item.cents } }),
      sql.unsafe(`UPDATE items SET cents = ${item.cents} WHERE id = ${id};
        UPDATE lines SET cents = ${item.cents} WHERE id = ${id};
        UPDATE totals SET total = ${item.cents} WHERE customer = ${item.customer} AND number = ${item.number}`),
    ]);
  }
  return { samsa, postgres, change };
}
