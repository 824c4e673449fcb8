/** On a node: a state directory whose changelog was replaced while the application was stopped. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, run } from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();

test("a store on disk is restored from the start if its changelog has another topic id, and otherwise kept", async () => {
  await createTopics({ in: 1 });
  const texts = { key: text, value: text };
  const changelog = "moved-words-changelog";
  const send = async (topic: string, rows: Record<string, string>): Promise<void> => {
    await using producer = kafka.producer();
    for (const [key, value] of Object.entries(rows)) await producer.send(topic, { key, value });
  };
  /** Runs the application until the key has arrived. */
  const start = async (key: string): Promise<{ joined: string; warnings: string[] }> => {
    const { promise, resolve } = Promise.withResolvers<string>();
    const builder = new Builder(texts);
    builder
      .stream<string, string>("in")
      .groupByKey()
      .reduce((joined, value) => joined + value, { store: "words" })
      .toStream()
      .forEach((joined) => void resolve(String(joined)));
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
    await send("in", { [key]: "x" });
    const options = { applicationId: "moved", brokers: node.bootstrapServers, stateDirectory: directory, logger };
    await using _application = await run(builder, options);
    return { joined: await promise, warnings };
  };
  await start("a");
  assert.deepEqual(await start("a"), { joined: "xx", warnings: [] });
  await kafka.admin().topics.delete([changelog]);
  await createTopics({ [changelog]: 1 });
  // The new changelog ends behind the store's position.
  await send(changelog, Object.fromEntries([..."abcdefgh"].map((key) => [key, "copied "])));
  const { joined, warnings } = await start("a");
  assert.equal(joined, "copied x");
  assert.match(warnings.join(), /store words belongs to an earlier topic/);
  assert.deepEqual(await start("a"), { joined: "copied xx", warnings: [] });
});
