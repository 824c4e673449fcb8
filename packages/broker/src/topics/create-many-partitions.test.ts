/** Requests that create many partitions. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildTestBatch, type TestClient, withTestNode } from "../node/test-node.ts";

async function produceTo(client: TestClient, index: number): Promise<number | undefined> {
  const topicData = [{ name: "t", partitionData: [{ index, records: buildTestBatch("value") }] }];
  const response = await client.call(produceRequest, produceResponse, 9, { acks: -1, timeoutMs: 1000, topicData });
  return response.responses[0]?.partitionResponses[0]?.errorCode;
}

test("a topic with few partitions is usable when CreateTopics responds", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t", { partitions: 100 });
    assert.strictEqual(await produceTo(await connect(), 99), errorCode.NONE);
  }));

test("CreateTopics for many partitions responds before their logs are open, and the partitions are usable soon after", () =>
  withTestNode(async ({ connect, createTopic }) => {
    await createTopic("t", { partitions: 101 });
    const client = await connect();
    const first = await produceTo(client, 100);
    assert.strictEqual(first, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    let error: number | undefined = first;
    while (error === errorCode.UNKNOWN_TOPIC_OR_PARTITION) error = await produceTo(client, 100);
    assert.strictEqual(error, errorCode.NONE);
  }));
