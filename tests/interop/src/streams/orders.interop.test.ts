/** Deploys the second version of `examples/orders` under load, and kills it once. Groups have their default timeouts. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { brokerUnderTest, freePorts } from "../targets.ts";

const example = join(import.meta.dirname, "../../../../examples/orders");
const customerCount = 8;
const ordersPerPhase = 40;
const cents = 1200;
const patience = { timeout: 120_000 };

test(`the order service stores each event once and reads its own writes across a deploy and a kill (${brokerUnderTest})`, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-orders-"));
  const cluster = await RunningCluster.start({
    nodes: 1,
    properties: { "share.coordinator.state.topic.num.partitions": "1" },
  });
  const instances: Daemon[] = [];
  const output = (): string => instances.map((instance) => instance.output()).join("");
  t.after(async () => {
    for (const instance of instances) await instance.end("SIGKILL");
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });
  await using kafka = new Kafka({ brokers: cluster.bootstrap });
  await kafka.admin().topics.create([{ name: "prices", configs: { "cleanup.policy": "compact" } }]);
  const ports = await freePorts(2);
  let origin = "";

  async function start(version: number): Promise<Daemon> {
    const env = { BROKERS: cluster.bootstrap, PORT: String(ports[version - 1]) };
    const instance = startDaemon(process.execPath, [join(example, `version-${version}.ts`)], { env, cwd: directory });
    instances.push(instance);
    await instance.printed(/listens/, patience.timeout);
    origin = `http://127.0.0.1:${env.PORT}`;
    return instance;
  }

  const sent: string[] = [];
  /** Repeats the request while the service is unavailable. */
  function request<Body>(method: string, path: string): Promise<Body> {
    const key = crypto.randomUUID();
    if (method === "POST") sent.push(key);
    return t.waitFor(async () => {
      const response = await fetch(origin + path, { method, headers: { "idempotency-key": key } });
      const body = await response.json();
      assert.notEqual(response.status, 503, String(body));
      return body as Body;
    }, patience);
  }

  const placed: string[] = [];
  let isLoaded = true;
  async function keepOrdering(customer: number): Promise<void> {
    for (let count = 0; isLoaded; count++) {
      const id = `${customer}-${count}`;
      assert.partialDeepStrictEqual(await request("POST", `/orders/${id}/add/book`), { cents });
      assert.partialDeepStrictEqual(await request("POST", `/orders/${id}/place`), { cents, isPlaced: true });
      placed.push(id);
    }
  }

  const first = await start(1);
  assert.equal(await request("PUT", `/prices/book/${cents}`), cents);
  for (let count = 0; count < 3; count++) await request("POST", "/orders/early/add/book");
  const load = Promise.all(Array.from({ length: customerCount }, (_, customer) => keepOrdering(customer)));
  async function moreOrders(): Promise<void> {
    const goal = placed.length + ordersPerPhase;
    await Promise.race([load, t.waitFor(() => assert(placed.length >= goal, output()), patience)]);
  }
  await moreOrders();
  const second = await start(2);
  await moreOrders();
  assert.equal(await first.end("SIGTERM", patience.timeout), 0, first.output());
  await moreOrders();
  await second.end("SIGKILL");
  const restarted = await start(2);
  await moreOrders();
  isLoaded = false;
  await load;

  const stored: string[] = [];
  for await (const { headers } of kafka.consumer({
    topics: "orders-events",
    from: "earliest",
    until: "end",
    key: text,
  }))
    stored.push(String(headers["command-id"]));
  assert.deepEqual(stored.sort(), sent.sort());
  assert.equal(await request("GET", "/ordered/book"), placed.length + 3);
  assert.equal(await request("GET", "/revenue/cents"), placed.length * cents);
  assert.deepEqual(await request("POST", "/orders/early/add/book"), { code: "FULL", message: "the order has 3 items" });
  await kafka.admin().groups.caughtUp("shop");
  const withoutReceipt = (printed: string): string[] => placed.filter((id) => !printed.includes(`Receipt for ${id}:`));
  await t.waitFor(() => assert.deepEqual(withoutReceipt(output()), []), patience);
  assert.equal(await restarted.end("SIGINT", patience.timeout), 0, restarted.output());
  t.diagnostic(`${stored.length} events`);
});
