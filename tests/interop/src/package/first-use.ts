/** A node with default settings takes the load of librdkafka and franz-go, and runs a view on it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { producers, readers } from "../clients/clients.ts";
import type { WireRecord } from "../clients/records.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { run, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";
import { newExternalDirectory } from "./packed-package.ts";

const statements = `CREATE STREAM orders (item text, cents int);
  CREATE MATERIALIZED VIEW bestsellers AS
    SELECT item, sum(cents) AS cents FROM orders GROUP BY item ORDER BY 2 DESC LIMIT 10;`;
const clients = ["confluent-kafka", "franz-go"];
const ordersOfClient = 20_000;

function ordersOf(item: string): WireRecord[] {
  return Array.from({ length: ordersOfClient }, (_, id) => {
    const value = Buffer.from(JSON.stringify({ id, item, cents: 5, note: "x".repeat(200) })).toString("base64");
    return { key: null, value, headers: [], timestamp: Date.now() };
  });
}

/** Only the ports and the directory differ from the defaults. */
export async function checkFirstUse(cwd: string, program: string, start: readonly string[]): Promise<void> {
  const directory = newExternalDirectory();
  const [port, sqlPort] = await freePorts(2);
  const bootstrap = `127.0.0.1:${port}`;
  const overrides = [
    `listeners=PLAINTEXT://${bootstrap},CONTROLLER://127.0.0.1:0`,
    `log.dirs=${join(directory, "data")}`,
    `samsa.sql.port=${sqlPort}`,
    "samsa.console.port=0",
  ].flatMap((setting) => ["--override", setting]);
  const samsa = async (...args: string[]) => (await run("npx", ["samsa", ...args], { cwd })).stdout.toString();
  const sql = (text: string) => samsa("psql", `http://127.0.0.1:${sqlPort}`, "-c", text);
  const node = startDaemon(program, [...start, "--sql", ...overrides], { cwd });
  try {
    await node.printed(/SQL server is ready/);
    await samsa("topics", "create", "orders", "--partitions", "2", "--bootstrap-server", bootstrap);
    for (const [partition, client] of clients.entries()) {
      const [producer, reader] = [
        producers.find(({ name }) => name === client),
        readers.find(({ name }) => name === client),
      ];
      assert(producer !== undefined && reader !== undefined);
      const [where, orders] = [{ bootstrap, topic: "orders", partition, directory }, ordersOf(client)];
      await producer.produce(where, "none", orders);
      await reader.check(
        where,
        orders.map((order, offset) => ({ ...order, offset })),
      );
      // The first client's orders are the view's backlog, and the second's arrive while it runs.
      if (partition === 0) await sql(statements);
    }
    const rows = async () =>
      (await sql("SELECT * FROM bestsellers;"))
        .replaceAll(/ +/g, " ")
        .match(/^\S+ \d+$/gm)
        ?.sort();
    await eventuallyEquals(
      rows,
      clients.map((client) => `${client} ${5 * ordersOfClient}`),
    );
  } finally {
    await node.end("SIGTERM");
  }
}
