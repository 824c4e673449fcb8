/** An application whose offsets are lost, or whose tables lose their topics or records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, type RunOptions, run } from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture({
  "auto.create.topics.enable": "false",
});
const texts = { key: text, value: text };

function start(builder: Builder, warnings: string[], options: Omit<RunOptions, "brokers">) {
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  return run(builder, { brokers: node.bootstrapServers, stateDirectory: directory, logger, ...options });
}

async function waitUntil(isSo: () => boolean): Promise<void> {
  const signal = AbortSignal.timeout(20_000);
  while (!isSo()) await setTimeout(10, undefined, { signal });
}

for (const [guarantee, kind] of [
  ["at-least-once", "disk"],
  ["exactly-once", "memory"],
] as const)
  test(`an ${guarantee} application with a ${kind} store refuses to start without its offsets`, async () => {
    await createTopics({ [kind]: 2 });
    await using producer = kafka.producer();
    /** Runs the application until it has added the value. */
    const add = async (value: string): Promise<{ joined: string; warnings: string[] }> => {
      await producer.send(kind, { key: "key", value, partition: 0 });
      let joined = "";
      const builder = new Builder(texts);
      builder
        .stream<string, string>(kind)
        .groupByKey()
        .reduce((all, next) => all + next, { store: "words", kind })
        .toStream()
        .forEach((all) => {
          joined = String(all);
        });
      const warnings: string[] = [];
      await using application = await start(builder, warnings, { applicationId: kind, guarantee });
      await application.running();
      await waitUntil(() => joined.endsWith(value));
      return { joined, warnings };
    };
    assert.deepEqual(await add("a"), { joined: "a", warnings: [] });
    await kafka.admin().groups.delete([kind]);
    const remedies = new RegExp(`count records twice.*topics delete ${kind}-words-changelog.*reset-offsets ${kind}`);
    await assert.rejects(add("b"), remedies);
    await kafka.admin().groups.alterOffsets(kind, [{ topic: kind, partition: 0, offset: 1 }]);
    assert.deepEqual(await add("c"), { joined: "abc", warnings: [] });
    await kafka.admin().groups.delete([kind]);
    await kafka.admin().topics.delete([`${kind}-words-changelog`]);
    assert.equal((await add("d")).joined, "abcd");
  });

/** Returns a function that runs an application until its joined values end with `last`. */
function joinerOf(applicationId: string, repartitions: boolean) {
  return async (inputs: readonly string[], last: string): Promise<string> => {
    let joined = "";
    const builder = new Builder(texts);
    const stream = builder.stream<string, string>(inputs);
    (repartitions ? stream.repartition({ name: "all", partitions: 1 }) : stream)
      .groupByKey()
      .reduce((all, next) => all + next, { store: "words", kind: "memory" })
      .toStream()
      .forEach((all) => {
        joined = String(all);
      });
    await using application = await start(builder, [], { applicationId });
    await application.running();
    await waitUntil(() => joined.endsWith(last));
    return joined;
  };
}

async function sendWord(topic: string, partition: number, value: string): Promise<void> {
  await using producer = kafka.producer();
  await producer.send(topic, { key: "key", value, partition });
}

test("an application refuses to start without the offset of one partition, and names it", async () => {
  await createTopics({ halves: 2 });
  const joinUntil = joinerOf("halves", false);
  await sendWord("halves", 1, "a");
  await joinUntil(["halves"], "a");
  await kafka.admin().groups.deleteOffsets("halves", [{ topic: "halves", partition: 1 }]);
  await sendWord("halves", 1, "b");
  await assert.rejects(joinUntil(["halves"], "b"), /count records twice.*reset-offsets halves --topic halves:1 /);
  await kafka.admin().groups.alterOffsets("halves", [{ topic: "halves", partition: 1, offset: 1 }]);
  assert.equal(await joinUntil(["halves"], "b"), "ab");
});

test("before a repartition, an added input or partition is read, but an input without its offsets is refused", async () => {
  await createTopics({ left: 1, right: 1 });
  const joinUntil = joinerOf("sides", true);
  await sendWord("left", 0, "a");
  await joinUntil(["left"], "a");
  await sendWord("right", 0, "b");
  assert.equal(await joinUntil(["left", "right"], "b"), "ab");
  await kafka.admin().groups.deleteOffsets("sides", [{ topic: "right", partition: 0 }]);
  await assert.rejects(joinUntil(["left", "right"], "b"), /offsets for right have expired/);
  await kafka.admin().groups.alterOffsets("sides", [{ topic: "right", partition: 0, offset: 1 }]);
  await kafka.admin().topics.addPartitions([{ name: "left", partitions: 2 }]);
  await sendWord("left", 1, "c");
  assert.equal(await joinUntil(["left", "right"], "c"), "abc");
});

const createTable = (name: string, partitions: number) =>
  kafka.admin().topics.create([{ name, partitions, configs: { "cleanup.policy": "compact" } }]);

test("a global table reads added partitions, and has only the rows of a recreated topic", async (t) => {
  await createTopics({ clicks: 1 });
  await createTable("rows", 1);
  const put = (key: string, partition: number) => kafka.producer().send("rows", { key, value: "row", partition });
  await put("old", 0);
  const builder = new Builder(texts);
  builder.stream("clicks").forEach(() => {});
  const { view } = builder.globalTable("rows");
  await using application = await start(builder, [], { applicationId: "global", metadataAgeMsMax: 200 });
  const keys = async (): Promise<unknown[]> => {
    const found: unknown[] = [];
    for await (const [key] of application.read(view).range()) found.push(key);
    return found;
  };
  const expectKeys = (...all: string[]) =>
    t.waitFor(async () => assert.deepEqual(await keys(), all), { timeout: 60_000 });
  await kafka.admin().topics.addPartitions([{ name: "rows", partitions: 2 }]);
  await put("added", 1);
  await expectKeys("added", "old");
  await kafka.admin().topics.delete(["rows"]);
  await createTable("rows", 3);
  for (const partition of [0, 1, 2]) await put(`new ${partition}`, partition);
  await expectKeys("new 0", "new 1", "new 2");
});
