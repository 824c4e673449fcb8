/** `samsa consume --key` prints the same records with the key index as by scanning. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { int64, Kafka } from "@samsa/client";
import { hideApis } from "@samsa/client/missing-apis";
import { withBytesRead } from "@samsa/client/read-bytes";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";
import { KeyConsumer } from "./consume-key.ts";

const node = await startNode({ properties: { "transaction.state.log.num.partitions": "1" } });
const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
after(() => kafka.close().finally(() => node.stop()));
const producer = kafka.producer({ compression: "none" });
const topics = ["indexed", "plain"];
await kafka.admin().topics.create([
  { name: "indexed", partitions: 2, configs: { "samsa.key.index": "on" } },
  { name: "plain", partitions: 2 },
]);
const hourMs = 3_600_000;
const startMs = Date.now() - 4 * hourMs;
const others = Array.from({ length: 500 }, (_, index) => ({ key: `other ${index}`, value: "x".repeat(1000) }));
for (const topic of topics) {
  await producer.send(topic, { key: "ann", value: "a", partition: 0, timestamp: startMs, headers: { by: "web" } });
  await producer.send(topic, { key: "ann", value: "b", partition: 1, timestamp: startMs + hourMs });
  const aborted = kafka.producer({ transactionalId: topic }).transaction(async (transaction) => {
    await transaction.send(topic, { key: "ann", value: "aborted", partition: 1, timestamp: startMs + hourMs });
    throw new Error("declined");
  });
  await assert.rejects(aborted, /declined/);
  await producer.send(topic, { key: "ann", value: "c", partition: 0, timestamp: startMs + 3 * hourMs });
  await producer.send(topic, { key: int64.encode(5), value: "five" });
  await producer.send(topic, { key: "text", value: "like a type" });
  await producer.send(topic, others);
}

const consume = (...args: readonly string[]) => callCommand({ brokers: node.bootstrapServers }, ["consume", ...args]);

async function linesOf(...args: readonly string[]): Promise<string[]> {
  const { code, output, stderr } = await consume(...args);
  assert.equal(code, 0, stderr);
  return output.toString().split("\n").slice(0, -1).sort();
}

const ann = ["--key", "ann"];
const cases: readonly (readonly [args: string[], lines: string[]])[] = [
  [
    [...ann, "--until-end"],
    ["a", "b", "c"],
  ],
  [
    [...ann, "--tail", "2"],
    ["b", "c"],
  ],
  [[...ann, "--partition", "0", "--from-beginning", "--max-messages", "1"], ["a"]],
  [[...ann, "--partition", "0", "--offset", "1", "--until-end"], ["c"]],
  [[...ann, "--until-end", "--command-property", "auto.offset.reset=by_duration:PT2H"], ["c"]],
  [
    [...ann, "--until-end", "--isolation-level", "read_uncommitted"],
    ["a", "aborted", "b", "c"],
  ],
  [
    [...ann, "--until-end", "--partition", "0", "--property", "print.headers=true"],
    ["NO_HEADERS\tc", "by:web\ta"],
  ],
  [["--key", "int64", "--key", "5", "--until-end"], ["5\tfive"]],
  [["--key", "text", "--key", "text", "--until-end"], ["text\tlike a type"]],
  [["--key", "nobody", "--until-end"], []],
];

test("samsa consume --key prints a key's records of all partitions, with an index and without", async () => {
  for (const [args, lines] of cases)
    for (const topic of topics) assert.deepEqual(await linesOf(topic, ...args), lines, `${topic} ${args.join(" ")}`);
  assert.deepEqual(await linesOf("--include", "indexed|plain", ...ann, "--until-end"), [..."aabbcc"]);
  const [described] = await kafka.admin().configs.describe([{ type: "topic", name: "plain" }]);
  assert(!described?.configs?.some(({ name, value }) => name === "samsa.key.index" && value !== "off"));
});

test("with an index, the cost of samsa consume --key does not grow with the records of other keys", async () => {
  const bytesOf = async (topic: string) => (await withBytesRead(() => linesOf(topic, ...ann, "--until-end")))[1];
  const before = await bytesOf("indexed");
  await producer.send("indexed", others);
  assert.equal(await bytesOf("indexed"), before);
  assert((await bytesOf("plain")) > 100 * before);
});

test("samsa consume --key scans on brokers without ReadKey", async (t) => {
  hideApis(t, /^READ_KEY$/);
  const [lines, bytes] = await withBytesRead(() => linesOf("indexed", ...ann, "--until-end"));
  assert.deepEqual(lines, ["a", "b", "c"]);
  assert(bytes > 100_000);
});

test("samsa consume --key refuses a group, a second key and a key of another type", async () => {
  assert.match((await consume("indexed", ...ann, "--group", "shop")).stderr, /would skip the records of all other/);
  assert.match((await consume("indexed", ...ann, "--key", "bo")).stderr, /selects only one key/);
  for (const key of ["ann", "1.5", "", "70000"])
    assert.match((await consume("indexed", "--key", "int16", "--key", key)).stderr, /is not of the type int16/);
});

test("a key is followed from the end of its history, without a gap or a repeat", async () => {
  const settings = { topics: "indexed", from: "earliest", isolation: "read_committed" } as const;
  await using consumer = new KeyConsumer(kafka, settings, { key: Buffer.from("ann"), logger: silentLogger });
  const values: string[] = [];
  const [, bytes] = await withBytesRead(async () => {
    for await (const { value } of consumer) {
      values.push(String(value));
      if (values.length === 1) await producer.send("indexed", { key: "ann", value: "d", partition: 0 });
      if (values.length === 4) await producer.send("indexed", { key: "ann", value: "e", partition: 1 });
      if (values.length === 5) break;
    }
  });
  assert.deepEqual(values, [..."abcde"]);
  assert(bytes < 10_000, `${bytes} bytes`);
});
