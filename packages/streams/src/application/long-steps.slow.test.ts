/** On a node: a step that takes longer than the session timeout. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, run } from "../index.ts";

const sessionMs = 600;
const { node, kafka, directory, createTopics } = await startApplicationFixture({
  "group.streams.session.timeout.ms": `${sessionMs}`,
  "group.streams.min.session.timeout.ms": `${sessionMs}`,
});

test("an at-least-once application processes a record once although it takes longer than the session timeout, and keeps running", async () => {
  await createTopics({ in: 1, out: 1 });
  const texts = { key: text, value: text };
  const calls: string[] = [];
  const builder = new Builder(texts);
  const work = (value: string): string => {
    calls.push(value);
    for (const endMs = performance.now() + 1.2 * sessionMs; performance.now() < endMs;);
    return value;
  };
  builder.stream<string, string>("in").mapValues(work, { value: text }).to("out");
  const producer = kafka.producer(texts);
  for (const value of ["a", "b"]) producer.send("in", { key: "k", value });
  await producer.close();
  const brokers = node.bootstrapServers;
  await using _application = await run(builder, {
    applicationId: "long",
    brokers,
    stateDirectory: directory,
    guarantee: "at-least-once",
  });
  const isCommitted = async (): Promise<boolean> =>
    (await kafka.admin().groups.offsets("long")).some(({ offset }) => offset === 2);
  while (!(await isCommitted()));
  assert.deepEqual(calls, ["a", "b"]);
});
