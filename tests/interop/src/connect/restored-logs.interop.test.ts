/** A node starts with an older copy of its data directory, so its log uses offsets and leader epochs a second time. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { source } from "@samsa/connect/connector";
import { openTestWorker, type TestWorker } from "@samsa/connect/testing";
import { type RunningNode, startNode } from "samsa";
import { freePorts } from "../targets.ts";

const root = mkdtempSync(join(tmpdir(), "samsa-restored-"));
after(() => rmSync(root, { recursive: true, force: true }));

/** A node with the topic `orders`. */
class RestorableNode implements AsyncDisposable {
  readonly folder = mkdtempSync(join(root, "node-"));
  readonly #port: number;
  #node: RunningNode | undefined;

  constructor(port: number) {
    this.#port = port;
  }

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  async start(directory: "data" | "copy", port = this.#port): Promise<string> {
    await this.#node?.stop();
    const options = { port, directory: join(this.folder, directory), topics: { orders: 1 }, logger: silentLogger };
    this.#node = await startNode(options);
    return this.#node.bootstrapServers;
  }

  async copy(): Promise<void> {
    await this.#node?.stop();
    cpSync(join(this.folder, "data"), join(this.folder, "copy"), { recursive: true });
    await this.start("data");
  }

  /** The copy gets the values at another address, so that no reader sees its log grow. */
  async restore(...values: readonly string[]): Promise<void> {
    await this.start("copy", 0);
    await this.send(...values);
    await this.start("copy");
  }

  async send(...values: readonly string[]): Promise<void> {
    await using kafka = new Kafka({ brokers: this.#node?.bootstrapServers ?? this.address, logger: silentLogger });
    const producer = kafka.producer();
    for (const value of values) await producer.send("orders", { value });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#node?.stop();
  }
}

async function startRestorableNode(): Promise<RestorableNode> {
  const [port = 0] = await freePorts(1);
  const node = new RestorableNode(port);
  await node.start("data");
  return node;
}

const traceOf = ({ worker }: TestWorker): string => worker.storage.statuses.tasks("orders").get(0)?.trace ?? "";

async function readOrders({ kafka }: TestWorker): Promise<string> {
  await using consumer = kafka.consumer({ topics: "orders", from: "earliest", until: "end" });
  let values = "";
  for await (const { value } of consumer) values += value;
  return values;
}

async function eventually(check: () => void | Promise<void>): Promise<void> {
  for (const endMs = Date.now() + 30_000; ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

/** The connector has delivered a, and after the copy also b and c. */
const restores = [
  { log: "longer", values: [..."xyz"], expected: "abcaxyz", problem: /orders-0 .* other records before offset 3/ },
  { log: "equally long", values: [..."xy"], expected: "abcaxy", problem: /orders-0 .* other records before offset 3/ },
  { log: "shorter", values: ["x"], expected: "abc", problem: /orders-0 .* offset [23]/ },
] as const;

describe("connectors after a restore", { concurrency: 3 }, () => {
  test("an idle source whose worker keeps running writes the records again that a restore has removed", async () => {
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address);
    const file = join(node.folder, "orders.txt");
    const has = (text: string) => eventually(async () => assert.equal(await readOrders(opened), text));
    appendFileSync(file, "a\n");
    await opened.worker.configure("orders", { "connector.class": "file-source", topic: "orders", file });
    await has("a");
    await node.copy();
    appendFileSync(file, "b\nc\n");
    await has("abc");
    await node.restore();
    await has("abc");
    await eventually(() => assert.match(traceOf(opened), /get those records twice/));
  });

  test("a source task that starts just after a restore continues at its restored offset", async () => {
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address, { sessionTimeoutMs: 30_000 });
    const file = join(node.folder, "orders.txt");
    const has = (text: string) => eventually(async () => assert.equal(await readOrders(opened), text));
    appendFileSync(file, "a\n");
    await opened.worker.configure("orders", { "connector.class": "file-source", topic: "orders", file });
    await has("a");
    await node.copy();
    appendFileSync(file, "b\n");
    await has("ab");
    await opened.worker.storage.ofSources.caughtUp();
    await node.start("copy", 0);
    await opened.worker.restartTask("orders", 0);
    appendFileSync(file, "c\n");
    await node.start("copy");
    await has("abc");
  });

  test("a running source goes back if other workers have made the restored offsets topic longer", async () => {
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address);
    const file = join(node.folder, "orders.txt");
    const has = (text: string) => eventually(async () => assert.equal(await readOrders(opened), text));
    appendFileSync(file, "a\n");
    await opened.worker.configure("orders", { "connector.class": "file-source", topic: "orders", file });
    await has("a");
    await node.copy();
    appendFileSync(file, "b\n");
    await has("ab");
    await opened.worker.storage.ofSources.caughtUp();
    await using other = new Kafka({ brokers: await node.start("copy", 0), logger: silentLogger });
    const offsets = Array.from({ length: 20 }, (_, at) => ({ key: '["other",{}]', value: "{}", partition: at % 2 }));
    await other.producer().send("connect-offsets", offsets);
    await node.start("copy");
    await has("ab");
  });

  test("a running source starts again if the restored offsets topic is empty", async () => {
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address);
    const file = join(node.folder, "orders.txt");
    const has = (text: string) => eventually(async () => assert.equal(await readOrders(opened), text));
    await opened.worker.configure("orders", { "connector.class": "file-source", topic: "orders", file });
    await opened.reaches("orders", "RUNNING", 0);
    await node.copy();
    appendFileSync(file, "a\nb\n");
    await has("ab");
    await node.restore();
    await has("ab");
    await eventually(() => assert.match(traceOf(opened), /get those records twice/));
  });

  test("a worker stops a connector that the restored configurations lack, without the cleanup of a deletion", async () => {
    const events: string[] = [];
    const idle = source({
      config: {},
      async *read({ signal }) {
        await once(signal, "abort");
        events.push("stopped");
        yield* [];
      },
      remove: async () => void events.push("removed"),
    });
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address, { connectors: { idle } });
    const create = async (): Promise<void> => {
      await opened.worker.configure("orders", { "connector.class": "idle" });
      await opened.reaches("orders", "RUNNING", 0);
    };
    await node.copy();
    await create();
    await node.restore();
    await eventually(() => assert.deepEqual(events, ["stopped"]));
    await create();
    assert.deepEqual(events, ["stopped"]);
  });

  test("a sink with auto.offset.reset=latest gets the new records of a restored log that was equally long", async () => {
    await using node = await startRestorableNode();
    await using opened = await openTestWorker(node.address);
    const file = join(node.folder, "orders.txt");
    const has = (text: string) => eventually(() => assert.equal(readFileSync(file, "utf8"), text));
    const config = {
      "connector.class": "file-sink",
      topics: "orders",
      "consumer.override.auto.offset.reset": "latest",
    };
    const { groups } = opened.kafka.admin();
    await opened.worker.configure("orders", { ...config, file });
    await eventually(async () => assert.equal((await groups.offsets("connect-orders")).length, 1));
    await node.copy();
    await node.send("a");
    await has("a\n");
    await node.restore("x");
    await eventually(() => assert.match(traceOf(opened), /other records before offset 1/));
    await node.send("b");
    await has("a\nb\n");
  });

  for (const { log, values, expected, problem } of restores) {
    for (const state of ["running", "stopped"]) {
      test(`a ${state} mirror reports a source whose restored log is ${log}, but not one that has restarted`, async () => {
        await using source = await startRestorableNode();
        await using node = await startNode({ logger: silentLogger });
        await using target = await openTestWorker(node.bootstrapServers);
        const hasCopied = (text: string): Promise<void> =>
          eventually(async () => assert.equal((await readOrders(target)).slice(0, text.length), text));
        const during = async (change: () => Promise<void>): Promise<void> => {
          if (state === "running") return change();
          await target.worker.setTarget("orders", "STOPPED");
          await target.reaches("orders", "STOPPED");
          await change();
          await target.worker.setTarget("orders", "STARTED");
        };
        await source.send("a");
        const config = { "connector.class": "mirror", "source.cluster.bootstrap.servers": source.address };
        await target.worker.configure("orders", config);
        await target.read("orders", 1);
        await during(() => source.copy());
        await source.send("b", "c");
        await hasCopied("abc");
        assert.doesNotMatch(traceOf(target), /offset/);
        await during(() => source.restore(...values));
        await hasCopied(expected);
        await eventually(() => assert.match(traceOf(target), problem));
      });
    }

    test(`a file sink whose worker keeps running reports a restored log that is ${log}`, async () => {
      await using node = await startRestorableNode();
      await using opened = await openTestWorker(node.address);
      const file = join(node.folder, "orders.txt");
      const written = (): string => (existsSync(file) ? readFileSync(file, "utf8").replaceAll("\n", "") : "");
      await node.send("a");
      await opened.worker.configure("orders", { "connector.class": "file-sink", topics: "orders", file });
      await eventually(() => assert.equal(written(), "a"));
      await node.copy();
      await node.send("b", "c");
      await eventually(() => assert.equal(written(), "abc"));
      assert.equal(traceOf(opened), "");
      await node.restore(...values);
      await eventually(() => assert.equal(written().slice(0, expected.length), expected));
      await eventually(() => assert.match(traceOf(opened), problem));
    });
  }
});
