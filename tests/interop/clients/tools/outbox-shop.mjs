// Adds orders, each with a job in its transaction, and notes the ids of the jobs that run. Every fifth order is rolled
// back. Arguments: the folder with pg, the URL, the brokers.
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { addToOutbox, Kafka } from "../../../../packages/client/src/index.ts";

const [folder, url, brokers] = process.argv.slice(2);
const pool = new (createRequire(`${folder}/`)("pg").Pool)({ connectionString: url });
pool.on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));

async function addOrder() {
  const client = await pool.connect();
  try {
    await client.query("BEGIN");
    const { rows } = await client.query("INSERT INTO orders SELECT WHERE EXISTS (SELECT FROM open) RETURNING id");
    for (const { id } of rows) await addToOutbox(client, { queue: "shop.mails", value: id });
    // Transactions commit in another order than they insert.
    await sleep(10 + ((rows[0]?.id ?? 0) % 7) * 20);
    await client.query(rows[0]?.id % 5 === 0 ? "ROLLBACK" : "COMMIT");
  } finally {
    client.release();
  }
}

async function addOrders() {
  for (;;) await addOrder().catch(() => sleep(100));
}

const note = ({ id, value }) => pool.query("INSERT INTO receipts VALUES ($1, $2)", [value, id]);
const mails = new Kafka({ brokers }).queue("shop.mails");
await Promise.all([addOrders(), addOrders(), mails.work(note, { removeFinished: false, backoffMs: 200 })]);
