/** A consumer that was away for longer than the topic keeps its records goes on at the first one that is left. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { FakeGateway } from "../testing/fake-gateway.ts";
import { text } from "../values/value-type.ts";
import type { DeletedRecords } from "./consumer-options.ts";

let node: RunningNode;
let gateway: FakeGateway;

before(async () => {
  node = await startNode({ topics: { told: 1, logged: 1 } });
  gateway = await FakeGateway.open({ brokers: new Map([[1, node.bootstrapServers]]) });
});

after(async () => {
  await gateway?.close();
  await node?.stop();
});

/** Writes ten records and deletes the first six, while the consumer is paused behind the second one. */
async function readWithGap(topic: string, of: Kafka, onDeleted?: (records: DeletedRecords) => void): Promise<string[]> {
  await using direct = new Kafka({ brokers: node.bootstrapServers });
  const producer = direct.producer();
  for (const value of ["0", "1"]) await producer.send(topic, { value });
  const consumer = of.consumer({
    partitions: [{ topic, partition: 0, offset: 0 }],
    from: "latest",
    value: text,
    ...(onDeleted === undefined ? {} : { onDeleted }),
  });
  const values: string[] = [];
  for await (const { value } of consumer) {
    values.push(value);
    if (value === "1") {
      consumer.pause();
      for (let index = 2; index < 10; index++) await producer.send(topic, { value: String(index) });
      await direct.admin().records.delete([{ topic, partition: 0, offset: 6 }]);
      consumer.resume();
    }
    if (value === "9") break;
  }
  await consumer.close();
  return values;
}

/** Returns the first missed offset. A fetch that is in flight at the pause still gets the next record. */
function firstMissedOf(values: readonly string[]): number {
  assert.match(values.join(""), /^012?6789$/);
  return values.indexOf("6");
}

test("a consumer notifies the application of records that were deleted before they were read", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const reported: DeletedRecords[] = [];
  const offset = firstMissedOf(await readWithGap("told", kafka, (records) => reported.push(records)));
  assert.deepEqual(reported, [{ topic: "told", partition: 0, offset, nextOffset: 6 }]);
});

test("a consumer behind a gateway logs that unread records were deleted, if the application has no callback for them", async () => {
  const warnings: unknown[] = [];
  const logger = { ...silentLogger, warn: (_: string, fields?: object) => warnings.push(fields) };
  await using kafka = new Kafka({ brokers: gateway.url, logger });
  const offset = firstMissedOf(await readWithGap("logged", kafka));
  assert.deepEqual(warnings, [{ topic: "logged", partition: 0, offset, nextOffset: 6 }]);
});
