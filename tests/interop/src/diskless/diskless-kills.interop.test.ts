/**
 * A diskless node under load is killed with its directory deleted, and frozen while a twin takes over. Nothing that was
 * acknowledged or read is lost, and no object is orphaned.
 *
 * `SAMSA_DISKLESS_STORE`: `bucket` starts versitygw; an s3:// URL uses the server in the variables of AWS's tools.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { randomInt } from "@samsa/env/seeds";
import { parseStoreLocation } from "@samsa/stores";
import { S3Server } from "../tables/s3-server.ts";
import { DisklessHosts } from "./diskless-hosts.ts";

const kills = Number(process.env.SAMSA_DISKLESS_KILLS ?? 5);
const twins = Number(process.env.SAMSA_DISKLESS_TWINS ?? 0);
const timeoutMs = 180_000;
const settings = {
  "samsa.diskless.interval.ms": "20",
  "samsa.diskless.checkpoint.objects": "15",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "200",
  "log.cleaner.backoff.ms": "200",
  "rlmm.config.remote.log.metadata.topic.num.partitions": "2",
  "offsets.topic.num.partitions": "2",
  "transaction.state.log.num.partitions": "2",
};
const keys = 10;
const padded = (count: number) => `${count} `.padEnd(2000, "v");

/** Writes to four topics and reads one of them, and remembers each response. */
class Load {
  /** By topic, the values by offset. */
  readonly known = {
    orders: new Map<number, string>(),
    loose: new Map<number, string>(),
    stock: new Map<number, string>(),
  };
  readonly committed: string[] = [];
  readonly #running: Promise<unknown>;
  #isOver = false;

  constructor(kafka: Kafka) {
    const idempotent = kafka.producer({ deliveryTimeoutMs: timeoutMs });
    const loose = kafka.producer({ acks: 1, deliveryTimeoutMs: timeoutMs });
    const transactional = kafka.producer({ transactionalId: "payer", deliveryTimeoutMs: timeoutMs });
    const reader = kafka.consumer({ topics: "loose", from: "earliest", isolation: "read_uncommitted", value: text });
    const read = async () => {
      for await (const { offset, value } of reader) this.#note("loose", offset, value);
    };
    const writers = Promise.all([
      this.#repeat(async (count) => {
        const value = padded(count);
        const [order, stock] = await Promise.all([
          idempotent.send("orders", { value }),
          idempotent.send("stock", { key: `${count % keys}`, value }),
        ]);
        this.#note("orders", order.offset, value);
        this.#note("stock", stock.offset, value);
      }),
      this.#repeat(async (count) =>
        this.#note("loose", (await loose.send("loose", { value: `${count}` })).offset, `${count}`),
      ),
      this.#repeat(async (count) => {
        const values = [padded(2 * count), padded(2 * count + 1)];
        await transactional.transaction((each) =>
          each.send(
            "payments",
            values.map((value) => ({ value })),
          ),
        );
        this.committed.push(...values);
      }),
    ]);
    this.#running = Promise.all([writers.finally(() => reader.close()), read()]);
    // The failure is reported by `stop`.
    this.#running.catch(() => {});
  }

  #note(topic: keyof Load["known"], offset: number, value: string): void {
    assert.equal(this.known[topic].get(offset) ?? value, value, `offset ${offset} of ${topic} was used twice`);
    this.known[topic].set(offset, value);
  }

  async #repeat(step: (count: number) => Promise<void>): Promise<void> {
    for (let count = 0; !this.#isOver; count++) await step(count);
  }

  /** Resolves when more records have been acknowledged. */
  async advanced(): Promise<void> {
    const target = this.known.orders.size + randomInt(5, 25);
    await Promise.race([this.#running, until("records are acknowledged", () => this.known.orders.size >= target)]);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }
}

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + timeoutMs; !(await holds()); await sleep(20))
    assert(Date.now() < endMs, `${what}: not within ${timeoutMs} ms`);
}

/** Appends an end mark, and returns the committed values before it by offset. */
async function readAll(kafka: Kafka, topic: string): Promise<Map<number, string>> {
  const end = await kafka.producer().send(topic, { key: "end", value: "end" });
  const values = new Map<number, string>();
  for await (const { offset, value } of kafka.consumer({ topics: topic, from: "earliest", value: text })) {
    if (offset === end.offset) break;
    values.set(offset, value);
  }
  return values;
}

/** Returns the keys that nothing refers to. It reads the objects as format version 1 describes them. */
async function orphans(location: string, environment: Record<string, string | undefined>): Promise<string[]> {
  const { open, prefix } = parseStoreLocation(location, { environment });
  const store = open(createRealWorld({ logger: silentLogger }));
  const all: string[] = [];
  for await (const { key } of store.list(prefix)) all.push(key.slice(prefix.length));
  const headerOf = async (key: string) => {
    const bytes = await store.get(prefix + key);
    return JSON.parse(bytes.toString("utf8", 10, 10 + bytes.readUInt32BE(6)));
  };
  const journal = await Promise.all(all.filter((key) => key.startsWith("diskless/journal/")).map(headerOf));
  const changes = journal.filter(({ kind }) => kind === "changes");
  const checkpoint = await headerOf(`diskless/packs/${changes.at(-1).checkpoint}`);
  const used = new Set([checkpoint.name, ...Object.keys(checkpoint.packs)].map((name) => `diskless/packs/${name}`));
  // Each segment has three objects, and no two segments of a partition start at the same offset.
  const segments = Map.groupBy(
    all.filter((key) => /\.(log|indexes|rsm-manifest)$/.test(key)),
    (key) => key.replace(/(\/\d{20})-.*/, "$1"),
  );
  assert(segments.size > 0, "segments were copied");
  return [
    ...changes.filter(({ number }) => number <= checkpoint.number).map(({ number }) => `journal object ${number}`),
    ...all.filter((key) => /^diskless\/(packs|probes)\//.test(key) && !used.has(key)),
    ...[...segments.values()].filter((objects) => objects.length !== 3).flat(),
  ];
}

test(`a diskless node loses no acknowledged record in ${kills} kills and ${twins} takeovers from a frozen instance`, async (context) => {
  const requested = process.env.SAMSA_DISKLESS_STORE;
  await using server = requested === "bucket" ? await S3Server.start() : undefined;
  await using hosts = await DisklessHosts.create(server ? "s3://lake/shop" : requested, server?.environment);
  let host: 0 | 1 = 0;
  let node = await hosts.start({ settings });
  const kafka = new Kafka({ brokers: hosts.bootstrap, timeoutMs, requestTimeoutMs: 5000, logger: silentLogger });
  await using closing = new AsyncDisposableStack();
  // After a failure, closing fails too, and would hide the reason.
  closing.defer(() => kafka.close().catch(() => {}));
  context.after(() => context.passed || context.diagnostic(hosts.output()));
  const configs = { "internal.segment.bytes": "16384" };
  await kafka
    .admin()
    .topics.create([
      ...["orders", "loose", "payments"].map((name) => ({ name, configs })),
      { name: "stock", configs: { ...configs, "cleanup.policy": "compact" } },
    ]);
  const load = new Load(kafka);
  for (let left = { kills, twins }; left.kills + left.twins > 0;) {
    await load.advanced();
    const old = node;
    if (randomInt(left.kills + left.twins) < left.kills) {
      left = { ...left, kills: left.kills - 1 };
      await hosts.kill(old);
      node = await hosts.start({ host, settings });
      continue;
    }
    left = { ...left, twins: left.twins - 1 };
    old.daemon.process.kill("SIGSTOP");
    host = host === 0 ? 1 : 0;
    node = await hosts.start({ host, settings });
    // Sometimes the successor has deleted the journal around the fence before its predecessor continues.
    if (randomInt(2) === 0) await load.advanced();
    old.daemon.process.kill("SIGCONT");
    await old.daemon.printed(/Another node has taken over[\s\S]*This node is fenced/);
    assert.equal(await old.daemon.end("SIGTERM"), 0);
  }
  await load.advanced();
  await load.stop();
  await hosts.kill(node);
  await hosts.start({ host, settings });

  const { orders, loose, stock } = load.known;
  assert.deepEqual(await readAll(kafka, "orders"), orders);
  assert.deepEqual([...(await readAll(kafka, "payments")).values()], load.committed);
  const [looseNow, stockNow] = await Promise.all([readAll(kafka, "loose"), readAll(kafka, "stock")]);
  for (const [offset, value] of loose) assert.equal(looseNow.get(offset), value, `offset ${offset} of loose`);
  for (const [offset, value] of [...stock].slice(-keys)) assert.equal(stockNow.get(offset), value);
  await until("the log is compacted", async () => !(await readAll(kafka, "stock")).has(0));
  let found: unknown;
  await until("no object is orphaned", async () => {
    // A checkpoint may delete objects while they are listed.
    found = await orphans(hosts.store, { ...process.env, ...server?.environment }).catch(String);
    return Array.isArray(found) && found.length === 0;
  }).catch((cause: unknown) => assert.fail(new Error(JSON.stringify(found), { cause })));
  context.diagnostic(
    `${orders.size} orders, ${loose.size} records with acks=1, ${load.committed.length / 2} transactions`,
  );
});
