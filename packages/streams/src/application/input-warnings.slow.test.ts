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
