/** `admin.groups.caughtUp` with a streams application. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { Builder, run } from "@samsa/streams";
import { startNode } from "samsa";

test("groups.caughtUp waits for the records that an application writes after the call and reads again", async () => {
  await using node = await startNode({ topics: { first: 1, second: 1 } });
  const brokers = node.bootstrapServers;
  await using kafka = new Kafka({ brokers });
  const gates = { first: Promise.withResolvers<void>(), second: Promise.withResolvers<void>() };
  const done: string[] = [];
  const builder = new Builder({ key: text, value: text });
  const gated = (topic: keyof typeof gates) =>
    builder
      .stream(topic)
      .mapAsync(() => gates[topic].promise.then(() => `${done.push(topic)}`), { concurrency: 1, value: text });
  gated("first").to("second");
  gated("second");
  await using _application = await run(builder, { applicationId: "stages", brokers });
  await kafka.producer().send("first", { key: "a", value: "x" });
  await kafka.admin().groups.caughtUp("stages", {
    onProgress: ([behind]) => gates[behind?.topic as keyof typeof gates].resolve(),
  });
  const doneAtReturn = [...done];
  gates.second.resolve();
  assert.deepEqual(doneAtReturn, ["first", "second"]);
});
