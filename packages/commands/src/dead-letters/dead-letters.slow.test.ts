/** `samsa dead-letters` with a real node. */
import assert from "node:assert/strict";
import diagnostics from "node:diagnostics_channel";
import { after, test } from "node:test";
import { json, Kafka, type RecordToSend, silentLogger } from "@samsa/client";
import { startNode } from "samsa";
import { type CallCommandOptions, callCommand } from "../testing/call-command.ts";

const node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
const kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
const producer = kafka.producer();
after(() => kafka.close().then(() => node.stop()));

async function samsa(line: string, options: CallCommandOptions = {}) {
  const args = `dead-letters ${line}`.trim().split(" ");
  const { code, output, stderr } = await callCommand({ brokers: node.bootstrapServers, ...options }, args);
  return { code, output: output.toString(), stderr };
}

const jsonOf = async (line: string) => JSON.parse((await samsa(`${line} --json`.trim())).output);

/** Creates the topic, and `TOPIC-dead` with one partition. */
async function createTopics(name: string, { partitions = 1, configs = {}, deadConfigs = {} } = {}): Promise<void> {
  await kafka.admin().topics.create([
    { name, partitions, configs },
    { name: `${name}-dead`, partitions: 1, configs: deadConfigs },
  ]);
}

/** Each record that is not JSON becomes a dead letter. */
async function consume(topic: string, group: string): Promise<void> {
  const onBadRecord = { deadLetterTopic: `${topic}-dead` };
  await using consumer = kafka.consumer({
    group,
    topics: topic,
    from: "earliest",
    until: "end",
    value: json(),
    onBadRecord,
  });
  await readAll(consumer);
}

async function readAll<Item>(consumer: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = [];
  for await (const item of consumer) items.push(item);
  return items;
}

const ownHeaders = (headers: readonly { key: string; value: unknown }[]) =>
  headers.filter(({ key }) => key !== "samsa.redrive").map(({ key, value }) => ({ key, value }));

async function recordsOf(topic: string, partition = 0) {
  const records = await readAll(
    kafka.consumer({ partitions: [{ topic, partition, offset: 0 }], from: "earliest", until: "end" }),
  );
  return records.map(({ key, value, headerList }) => ({
    key,
    value,
    headers: ownHeaders(headerList),
  }));
}

function letterOf(
  topic: string,
  offset: number,
  value: string | null = `${offset}`,
): RecordToSend<string, string | null> {
  const origin = { "dead-letter.topic": topic, "dead-letter.partition": "0", "dead-letter.offset": `${offset}` };
  return { value, timestamp: 1_700_000_000_000 + offset, headers: { ...origin, "dead-letter.error": "failed" } };
}

test("a redrive sends the selected records back unchanged and once, and names the other groups", async () => {
  await createTopics("orders", { partitions: 3 });
  const headers = [
    { key: "tag", value: Buffer.from([0xff]) },
    { key: "tag", value: null },
    { key: "dead-letter.note", value: "of the user" },
  ];
  await producer.send("orders", [
    { key: Buffer.from([0xfe, 0]), value: Buffer.from([0x80, 1]), headers, partition: 2 },
    { key: "bob\u001b", value: "{", partition: 2 },
  ]);
  await consume("orders", "billing");
  await kafka.admin().groups.alterOffsets("shipping", [{ topic: "orders", partition: 0, offset: 0 }]);
  await kafka.admin().groups.alterOffsets("unrelated", [{ topic: "orders-dead", partition: 0, offset: 0 }]);
  assert.equal((await samsa("")).output, "TOPIC        DEAD-LETTERS\norders-dead             2\n");
  assert.match((await samsa("list orders-dead")).output, /\n0:1 +\S+Z +orders-2@1 +billing +bob\\u001b +the value of /);

  assert.match((await samsa("redrive orders-dead")).stderr, /^Select the dead letters/);
  const sent = "1 dead letter of orders-dead.\norders gets 1 record. Other groups that will read it again: shipping.\n";
  assert.equal((await samsa("redrive orders-dead 0:0 --dry-run")).output, `Would redrive ${sent}`);
  assert(!(await kafka.admin().topics.list()).some(({ name }) => name.endsWith(".resolved")));
  const { stderr, ...result } = await samsa("redrive orders-dead 0:0");
  assert.deepEqual(result, { code: 0, output: `Redrove ${sent}` });
  assert.match(stderr, /^Warning: shipping will process these records of orders twice.* --to /);
  const again = await jsonOf("redrive orders-dead 0:0");
  assert.deepEqual([again.letters, again.alreadyResolved], [0, 1]);
  const [first, , ...copies] = await recordsOf("orders", 2);
  assert.deepEqual(copies, [first]);

  assert.deepEqual(
    (await jsonOf("list orders-dead")).map(({ id }: { id: string }) => id),
    ["0:1"],
  );
  assert.equal((await jsonOf("list orders-dead --resolved")).length, 2);
  for (const filter of ["--group shipping", "--origin other", "--error timeout"])
    assert.equal((await jsonOf(`discard orders-dead ${filter}`)).letters, 0);
  assert.deepEqual((await samsa("discard orders-dead 0:1 0:9")).stderr, "Topic orders-dead has no dead letter 0:9.");
  assert.equal((await samsa("")).output, "No dead letters.\n");
  assert.equal((await jsonOf("redrive orders-dead --all --resolved")).letters, 2);
  assert.match((await samsa("list order-dead")).stderr, /did you mean orders-dead/);
});

test("a record that has failed in two groups is redriven once", async () => {
  await createTopics("shared");
  await producer.send("shared", { value: "{" });
  for (const group of ["first", "second"]) await consume("shared", group);
  const { letters, targets } = await jsonOf("redrive shared-dead --all");
  assert.deepEqual([letters, targets], [2, [{ topic: "shared", records: 1, otherGroups: [] }]]);
  assert.equal((await recordsOf("shared")).length, 2);
});

test("refused letters stay among 1,200 that are redriven in order, and a later run sends only those", async () => {
  await createTopics("many", { configs: { "max.message.bytes": "10000" } });
  const letters = Array.from({ length: 1200 }, (_, offset) => letterOf("many", offset));
  letters[700] = letterOf("many", 700, "x".repeat(20_000));
  await producer.send("many-dead", [...letters, letterOf("missing", 0), letterOf("_schemas", 0), { value: "plain" }]);
  assert.equal((await jsonOf("list many-dead")).length, 100);
  const { code, output, stderr } = await samsa("redrive many-dead --all");
  assert.match(output, /^Redrove 1199 dead letters/);
  assert.match(stderr, /0:700 .*MESSAGE_TOO_LARGE.*\n.*missing does not exist\n.*internal topic.*\n.*no header names/);
  assert.equal(code, 1);
  await kafka.admin().configs.alter([{ type: "topic", name: "many", set: { "max.message.bytes": "100000" } }]);
  assert.equal((await jsonOf("redrive many-dead --origin many")).letters, 1);
  const values = (await recordsOf("many")).map(({ value }) => String(value));
  assert.deepEqual(
    values,
    [...letters.toSpliced(700, 1), letters[700]].map((letter) => letter?.value),
  );
  assert.equal((await jsonOf("redrive many-dead --all --to many")).letters, 3);
});

test("an interrupted redrive marks what it has sent, and the next one sends the rest", async (t) => {
  await createTopics("long");
  await producer.send(
    "long-dead",
    Array.from({ length: 1200 }, (_, offset) => letterOf("long", offset)),
  );
  const { promise: interrupted, resolve } = Promise.withResolvers<void>();
  const interrupt = (): void => resolve();
  diagnostics.subscribe("tracing:samsa:send:start", interrupt);
  t.after(() => diagnostics.unsubscribe("tracing:samsa:send:start", interrupt));
  assert.match((await samsa("redrive long-dead --all", { interrupted })).stderr, /interrupted. Run it again/);
  assert((await jsonOf("redrive long-dead --all")).letters >= 700);
  assert.equal((await recordsOf("long")).length, 1200);
});

test("a letter without its value is restored from its topic, and never becomes a tombstone", async () => {
  await createTopics("large", { deadConfigs: { "max.message.bytes": "1000" } });
  const record = { key: "ann", value: "x".repeat(2000), headers: { tag: "1" } };
  await producer.send("large", [record, record]);
  await consume("large", "resizing");
  await kafka.admin().records.delete([{ topic: "large", partition: 0, offset: 1 }]);
  const { letters, refusals } = await jsonOf("redrive large-dead --all");
  assert.match(`${letters} ${refusals[0].id} ${refusals[0].reason}`, /^1 0:0 it may lack the value/);
  const [original, ...copies] = await recordsOf("large");
  assert.deepEqual(copies, [original]);

  await kafka.admin().topics.delete(["large"]);
  await createTopics("large");
  await kafka.producer().send("large", record);
  assert.equal((await jsonOf("redrive large-dead --all")).refused, 1);
});

test("letters of streams, connectors and share groups lose only the headers of their last failure", async (t) => {
  await createTopics("kinds");
  const own = { key: "dead-letter.topic", value: "earlier" };
  await producer.send("kinds", { key: "ann", value: "shared", headers: [own] });
  const place = { topic: "kinds", partition: "0", offset: "0" };
  const added = (prefix: string, values: object) =>
    Object.entries(values).map(([key, value]) => ({ key: prefix + key, value }));
  const ofConnector = { "connector.name": "mails", "exception.message": "of a sink" };
  await using writer = kafka.producer({ transactionalId: "kinds" });
  for (const letter of [
    {
      value: "streamed",
      timestamp: 1000,
      headers: [own, ...added("__streams.errors.", { exception: "Error", message: "of a step", ...place })],
    },
    { value: "sunk", timestamp: 2000, headers: [own, ...added("__connect.errors.", { ...place, ...ofConnector })] },
    { value: null, headers: added("__dlq.errors.", { ...place, group: "workers", message: "rejected" }) },
    { value: "source", headers: added("__connect.errors.", { topic: "kinds", ...ofConnector }) },
  ])
    await writer.transaction((transaction) => void transaction.send("kinds-dead", letter));
  await t.waitFor(async () => assert.match((await samsa("")).output, /kinds-dead +up to 8/), { timeout: 30_000 });
  const listed = (await jsonOf("list kinds-dead")).map(
    ({ group, error }: Record<string, string>) => `${group}: ${error}`,
  );
  assert.deepEqual(listed, [
    "null: of a step",
    "connect-mails: of a sink",
    "workers: rejected",
    "connect-mails: of a sink",
  ]);
  assert.match((await samsa("redrive kinds-dead --all")).stderr, /^The dead letter 0:6 .* source connector/m);
  const records = await readAll(kafka.consumer({ topics: "kinds", from: "earliest", until: "end" }));
  assert.deepEqual(
    records
      .slice(1)
      .map(
        ({ value, timestamp, headerList }) =>
          `${value} ${timestamp < 10_000} ${ownHeaders(headerList).map(({ value }) => value)}`,
      ),
    ["streamed true earlier", "sunk false earlier", "shared false earlier"],
  );
  await samsa("discard kinds-dead --all");
  assert.doesNotMatch((await samsa("")).output, /kinds-dead/);
});

test("the markers of a deleted dead letter topic do not hide the letters of its successor", async () => {
  for (const _ of ["first", "second"]) {
    await createTopics("again");
    await kafka.producer().send("again-dead", letterOf("again", 0));
    await producer.send("again-dead.resolved", { value: "no marker" });
    assert.equal((await jsonOf("discard again-dead --all")).letters, 1);
    await kafka.admin().topics.delete(["again-dead"]);
  }
});

const wholeTopic = (topics: string) => readAll(kafka.consumer({ topics, from: "earliest", until: "end" }));
const dayMs = 86_400_000;

for (const [days, retention, keepsTime, flags = "--all"] of [
  [30, -1, true],
  [5, 7 * dayMs, true],
  [6.9, 7 * dayMs, false],
  [4, 7 * dayMs, false, "--all --current-time"],
] as const)
  test(`a letter has the time of its failure, and a redrive ${flags} after ${days} days ${keepsTime ? "restores the original time" : "gives the current time"}`, async () => {
    const topic = `aged-${days}`;
    const startedMs = Date.now() - 1000;
    const timestamp = Math.floor(startedMs - days * dayMs);
    await createTopics(topic, { configs: { "retention.ms": `${retention}` } });
    await producer.send(topic, { value: "{", timestamp });
    for (const offset of [0, 1]) {
      await consume(topic, topic);
      assert((await wholeTopic(`${topic}-dead`)).every((letter) => letter.timestamp >= startedMs));
      await samsa(`redrive ${topic}-dead ${flags}`);
      const copy = (await wholeTopic(topic))[offset + 1] ?? assert.fail("no copy");
      assert(keepsTime ? copy.timestamp === timestamp : copy.timestamp >= startedMs);
      const origin = { topic, partition: 0, offset, timestamp, group: topic, to: topic };
      assert.deepEqual(
        copy.headerList.map(({ value }) => JSON.parse(String(value))),
        [origin],
      );
    }
  });

test("resolving deletes the resolved letters that are older than a week, up to the first unresolved one", async () => {
  await createTopics("aged", { deadConfigs: { "retention.ms": "-1" } });
  const headers = { "dead-letter.topic": "aged", "dead-letter.partition": "0", "dead-letter.offset": "0" };
  const letters = [9, 9, 9, 1].map((days) => ({ value: "x", headers, timestamp: Date.now() - days * 86_400_000 }));
  await producer.send("aged-dead", letters);
  const startAfter = async (line: string) => {
    assert.equal((await samsa(line)).code, 0);
    return (await kafka.admin().records.offsets([{ topic: "aged-dead", partition: 0 }], "earliest"))[0]?.offset;
  };
  assert.equal(await startAfter("discard aged-dead 0:0 0:2"), 1);
  assert.equal(await startAfter("discard aged-dead --all --dry-run"), 1);
  assert.equal(await startAfter("discard aged-dead --all"), 3);
});
