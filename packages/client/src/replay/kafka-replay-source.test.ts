/** A replayed topic whose log is replaced by another one of the same length. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { alterResponses } from "../testing/altered-responses.ts";
import { createKafkaReplaySource } from "./kafka-replay-source.ts";
import { ReplayedTopic } from "./replayed-topic.ts";

const crcPosition = 17;

let node: RunningNode;
before(async () => {
  node = await startNode({ topics: { state: 1 } });
});
after(() => node?.stop());

test("caughtUp compares the last batch while the reader has lost its fetch session", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.producer().send("state", { value: "a" });
  const topic = new ReplayedTopic({
    source: createKafkaReplaySource(kafka, { name: "state", partitions: 1, configs: {} }),
    clock: kafka.cluster.world.clock,
    logger: silentLogger,
    replay() {},
    onFailure: { stop: (error) => error as Error },
    errorFor: (reason) => new Error(reason),
  });
  await topic.open();
  const refused = Promise.withResolvers<void>();
  let isReplaced = false;
  alterResponses(kafka, {
    // Only the comparison has no session.
    Fetch(response) {
      if (response.sessionId !== 0) {
        response.errorCode = errorCode.FETCH_SESSION_ID_NOT_FOUND;
        refused.resolve();
      } else if (isReplaced) response.responses[0]?.partitions[0]?.records?.writeInt32BE(0, crcPosition);
    },
  });
  try {
    await refused.promise;
    await topic.caughtUp();
    isReplaced = true;
    await assert.rejects(topic.caughtUp(), /last records of state were lost/);
  } finally {
    topic.close();
  }
});
