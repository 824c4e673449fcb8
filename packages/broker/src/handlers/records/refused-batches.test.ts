/** Several batches of one producer are in flight while the broker refuses some of them. */
import assert from "node:assert";
import { test } from "node:test";
import { errorByCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { ReplicationTestCluster, testTopic, testTopicId } from "../../replication/test-cluster.ts";

test("after a new producer's first batch gets NOT_ENOUGH_REPLICAS, its later batches are rejected until that batch is retried", async () => {
  const cluster = new ReplicationTestCluster(1);
  await cluster.start(1);
  await cluster.start(2);
  cluster.configure({ type: 2, name: testTopic }, "min.insync.replicas", "2");
  cluster.createTopic([1, 2]);
  cluster.change(0, { isr: [1] });
  await cluster.until(() => cluster.brokers.get(1)?.get()?.underMinInSyncReplicas === true);
  const client = await cluster.settle(cluster.client(1));
  const send = async (baseSequence: number): Promise<string> => {
    const records = [{ timestamp: 0, key: null, value: null }];
    const batch = buildRecordBatch({ records, producerId: 7, producerEpoch: 0, baseSequence });
    const topicData = [{ topicId: testTopicId, partitionData: [{ index: 0, records: batch }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: 10_000, topicData };
    const response = await cluster.settle(client.call(produceRequest, produceResponse, 13, request));
    return errorByCode(response.responses[0]?.partitionResponses[0]?.errorCode ?? -1).name;
  };
  assert.strictEqual(await send(0), "NOT_ENOUGH_REPLICAS");
  await cluster.until(() => cluster.brokers.get(1)?.get()?.underMinInSyncReplicas === false);
  assert.deepStrictEqual(
    [await send(1), await send(0), await send(1)],
    ["OUT_OF_ORDER_SEQUENCE_NUMBER", "NONE", "NONE"],
  );
  client.frames.close();
  await cluster.stop();
});
