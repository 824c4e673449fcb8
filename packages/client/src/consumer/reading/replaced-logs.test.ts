/** The comparison of a partition's last batch does not keep a consumer from the records after it. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import { alterResponses } from "../../testing/altered-responses.ts";
import { ReplacedLogDetector } from "./replaced-logs.ts";

let node: RunningNode;
before(async () => {
  node = await startNode({ topics: { orders: 1, events: 1, visits: 1 } });
});
after(() => node?.stop());

test("a reader gets the next records if the broker fails to read the batch before them", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.producer().send("orders", [{ value: "old" }, { value: "new" }]);
  alterResponses(kafka, {
    // Apache Kafka responds so if its remote storage fails. Only the comparison has no session.
    Fetch({ sessionId, responses }) {
      for (const data of sessionId === 0 ? responses.flatMap(({ partitions }) => partitions) : [])
        data.errorCode = errorCode.UNKNOWN_SERVER_ERROR;
    },
  });
  const replacedLogs = new ReplacedLogDetector(kafka.cluster);
  const { promise: arrival, resolve: arrived, reject: failed } = Promise.withResolvers<void>();
  const reader = kafka.partitionReader({}, { arrived, outOfRange: failed, failed, replacedLogs });
  const state = reader.add({ topic: "orders", partition: 0, offset: 1 });
  replacedLogs.expect(state, 1, 0);
  await arrival;
  assert.equal(state.take()?.value?.toString(), "new");
  reader.close();
});

test("a reader continues with a warning if a broker without fetch sessions returns another batch before its position", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, child: () => logger, warn: (message: string) => void warnings.push(message) };
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger });
  await kafka.producer().send("events", [{ value: "old" }, { value: "new" }]);
  alterResponses(kafka, { Fetch: (response) => Object.assign(response, { sessionId: 0 }) });
  const replacedLogs = new ReplacedLogDetector(kafka.cluster);
  const { promise: arrival, resolve: arrived, reject: failed } = Promise.withResolvers<void>();
  const outOfRange = () => failed(new Error("the log counts as replaced"));
  const reader = kafka.partitionReader({}, { arrived, outOfRange, failed, replacedLogs });
  const state = reader.add({ topic: "events", partition: 0, offset: 1 });
  replacedLogs.expect(state, 1, 0);
  await arrival;
  assert.equal(state.take()?.value?.toString(), "new");
  assert.match(warnings.join(), /before offset 1 of events-0 has changed/);
  reader.close();
});

test("another batch before the position is a replaced log if the broker has offered a fetch session before", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const producer = kafka.producer();
  await producer.send("visits", { value: "old" });
  const replacedLogs = new ReplacedLogDetector(kafka.cluster);
  let event = Promise.withResolvers<string>();
  const reader = kafka.partitionReader(
    {},
    {
      arrived: () => event.resolve("arrived"),
      outOfRange: () => event.resolve("replaced"),
      failed: (error) => event.reject(error),
      replacedLogs,
    },
  );
  const state = reader.add({ topic: "visits", partition: 0, offset: 0 });
  await event.promise;
  while (state.hasReady) state.take();
  event = Promise.withResolvers();
  replacedLogs.expect(state, 1, 0);
  // The broker has restarted, and its session cache is full.
  state.requested?.session.lost();
  alterResponses(kafka, { Fetch: (response) => Object.assign(response, { sessionId: 0 }) });
  await producer.send("visits", { value: "new" });
  const outcome = await event.promise;
  reader.close();
  assert.equal(outcome, "replaced");
});
