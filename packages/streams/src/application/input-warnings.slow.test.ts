/** The warnings of an application that may miss records or process them twice. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, type RunOptions, run } from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();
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
  test(`an ${guarantee} task with a ${kind} store warns only if it has state but no committed offset`, async () => {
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
    const { joined, warnings } = await add("b");
    assert.deepEqual([joined, warnings.length], ["aab", 1]);
    assert.match(warnings.join(), /Task 0_0 has state, but no committed offset for \w+-0: it starts at offset 0/);
    assert.deepEqual(await add("c"), { joined: "aabc", warnings: [] });
  });

async function startWithGlobalTable(topic: string, warnings: string[]) {
  await createTopics({ [topic]: 1, [`${topic}-events`]: 1 });
  const builder = new Builder(texts);
  builder.stream(`${topic}-events`).forEach(() => {});
  builder.globalTable(topic, texts);
  const application = await start(builder, warnings, { applicationId: topic, metadataAgeMsMax: 200 });
  await application.running();
  return application;
}

test("an application warns once each time that partitions are added to the topic of a global table", async () => {
  const warnings: string[] = [];
  await using application = await startWithGlobalTable("grown", warnings);
  for (const partitions of [2, 3]) {
    await kafka.admin().topics.addPartitions([{ name: "grown", partitions }]);
    await waitUntil(() => warnings.join().includes(`grown now has ${partitions} partitions instead of 1`));
  }
  assert.deepEqual([warnings.length, application.state], [2, "running"]);
});

test("an application warns that a global table keeps its rows if its topic is recreated", async () => {
  const warnings: string[] = [];
  await using _application = await startWithGlobalTable("replaced", warnings);
  await kafka.admin().topics.delete(["replaced"]);
  await createTopics({ replaced: 1 });
  await waitUntil(() => warnings.join().includes("old rows stay"));
});
