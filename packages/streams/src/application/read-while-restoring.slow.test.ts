/** Queries of a table while some of its tasks are being restored. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { KafkaError, text } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder } from "../dsl/builder.ts";
import { run } from "./run.ts";

const { node, kafka, createTopics } = await startApplicationFixture();

test("reading a row while its store is being restored throws a retriable error instead of returning null", async () => {
  await createTopics({ in: 2 });
  const builder = new Builder({ key: text, value: text });
  const { view } = builder.table("in", { store: "rows", kind: "memory" });
  const options = { applicationId: "reading", brokers: node.bootstrapServers };
  const first = await run(builder, options);
  await first.running();
  await first.close();
  const changelog = "reading-rows-changelog";
  const producer = kafka.producer({ key: text, value: text });
  for (const partition of [0, 1])
    await producer.send(changelog, { key: `row ${partition}`, value: "there", partition });
  const writer = kafka.producer({ transactionalId: "writer", key: text, value: text });
  const written = Promise.withResolvers<void>();
  const mayEnd = Promise.withResolvers<void>();
  const writing = writer.transaction(async (transaction) => {
    await transaction.send(changelog, { key: "last row", value: "there", partition: 0 });
    written.resolve();
    await mayEnd.promise;
  });
  await written.promise;

  // The first task waits for the transaction, and the second one is ready.
  await using application = await run(builder, options);
  while (application.tasks.length === 0) await setImmediate();
  const rows = application.read(view);
  const isRefused = (error: unknown): boolean =>
    KafkaError.is(error) && error.code === "REBALANCE_IN_PROGRESS" && error.retriable;
  assert.equal(await rows.get("row 1"), "there");
  await assert.rejects(rows.get("row 0"), isRefused);
  await assert.rejects(rows.range().next(), isRefused);
  await assert.rejects(rows.approximateCount(), isRefused);

  mayEnd.resolve();
  await writing;
  await application.running();
  assert.equal(await rows.get("row 0"), "there");
  assert.equal(await rows.get("no row"), null);
  assert.equal(await rows.approximateCount(), 3);
});
