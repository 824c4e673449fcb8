/** A node's metrics match what the test did to it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import type { KafkaNode } from "../node/node.ts";
import { buildTestBatch, type TestClient, withTestNode } from "../node/test-node.ts";

const processMetrics = {
  idleShare: 0.75,
  cpuSeconds: 12.5,
  residentBytes: 1000,
  openFiles: 20,
  diskBytes: { read: 1, written: 2 },
};

/** The samples by name and labels. */
async function samplesOf(node: KafkaNode): Promise<ReadonlyMap<string, number>> {
  let page = "";
  for await (const piece of node.metrics(processMetrics) ?? []) page += piece;
  const lines = page.split("\n");
  const samples = lines.filter((line) => line !== "" && !line.startsWith("#"));
  return new Map(samples.map((line) => [line.slice(0, line.lastIndexOf(" ")), Number(line.split(" ").at(-1))]));
}

async function produce(client: TestClient, name: string, records: Buffer): Promise<number | undefined> {
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  const response = await client.call(produceRequest, produceResponse, 9, { acks: -1, timeoutMs: 1000, topicData });
  return response.responses[0]?.partitionResponses[0]?.errorCode;
}

async function deleteTopic(client: TestClient, name: string): Promise<void> {
  const request = { topicNames: [name], timeoutMs: 1000 };
  const { responses } = await client.call(deleteTopicsRequest, deleteTopicsResponse, 4, request);
  assert.equal(responses[0]?.errorCode, 0);
}

async function fetchAll(client: TestClient, topic: string): Promise<number> {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
  const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, topics: [{ topic, partitions }] };
  const { responses } = await client.call(fetchRequest, fetchResponse, 11, request);
  return responses[0]?.partitions[0]?.records?.length ?? 0;
}

test("a node's metrics count records, bytes, requests and errors by topic and by API", () =>
  withTestNode(async ({ node, connect, createTopic }) => {
    await createTopic("orders", { configs: { "max.message.bytes": "1000" } });
    const client = await connect();
    const [few, tooLarge] = [buildTestBatch("a", "b", "c"), buildTestBatch("x".repeat(2000))];
    assert.equal(await produce(client, "orders", Buffer.from(few)), 0);
    assert.equal(await produce(client, "orders", Buffer.from(few)), 0);
    assert.equal(await produce(client, "orders", tooLarge), 10);
    const fetched = await fetchAll(client, "orders");
    const samples = await samplesOf(node);
    const topic = (name: string) => samples.get(`kafka_server_brokertopicmetrics_${name}_total{topic="orders"}`);
    assert.equal(topic("messagesin"), 6);
    assert.equal(topic("bytesin"), 2 * few.length);
    assert.equal(topic("bytesout"), fetched);
    assert.equal(topic("bytesrejected"), tooLarge.length);
    assert.equal(topic("totalproducerequests"), 3);
    assert.equal(samples.get("kafka_server_brokertopicmetrics_messagesin_total"), 6);
    const requests = "kafka_network_requestmetrics";
    assert.equal(samples.get(`${requests}_requests_total{request="Produce",version="9"}`), 3);
    assert.equal(samples.get(`${requests}_errors_total{request="Produce",error="NONE"}`), 2);
    assert.equal(samples.get(`${requests}_errors_total{request="Produce",error="MESSAGE_TOO_LARGE"}`), 1);
    assert.equal(samples.get(`${requests}_requests_total{request="FetchConsumer",version="11"}`), 1);
    assert.equal(samples.get(`${requests}_requests_total{request="Fetch",version="11"}`), 1);
    assert.ok(
      [...samples.keys()].every((name) => !name.includes("JoinGroup")),
      "what was never called is left out",
    );
    assert.equal(samples.get('kafka_log_log_logendoffset{topic="orders",partition="0"}'), 6);
    assert.equal(samples.get("kafka_server_replicamanager_underreplicatedpartitions"), 0);
    assert.equal(samples.get("kafka_controller_kafkacontroller_activecontrollercount"), 1);
    assert.equal(samples.get('kafka_server_raftmetrics_current_state{current_state="leader"}'), 1);
    assert.equal(samples.get("process_open_fds"), 20);
    assert.equal(samples.get("kafka_server_kafkaserver_linux_disk_write_bytes"), 2);
    assert.equal(samples.get('kafka_topic_partition_replicas{topic="orders",partition="0"}'), 1);
    assert.equal(samples.get('kafka_topic_partition_leader_is_preferred{topic="orders",partition="0"}'), 1);
    assert.equal(samples.get("kafka_server_raftchannelmetrics_request_total"), 0);
    assert.ok([...samples.keys()].some((name) => /^kafka_broker_info\{id="1",address="[^"]+:\d+"\}$/.test(name)));
    client.frames.close();
  }));

test("the time that a fetch waits for records counts as remote time in the request metrics", () =>
  withTestNode(async ({ node, connect, createTopic }) => {
    await createTopic("quiet");
    const client = await connect();
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const request = { maxWaitMs: 400, minBytes: 1, maxBytes: 1000, topics: [{ topic: "quiet", partitions }] };
    await client.call(fetchRequest, fetchResponse, 11, request);
    const samples = await samplesOf(node);
    const median = (part: string) =>
      samples.get(`kafka_network_requestmetrics_${part}{request="FetchConsumer",quantile="0.5"}`) ?? -1;
    for (const part of ["totaltimems", "remotetimems"])
      assert.ok(median(part) > 370 && median(part) < 430, `${part}: ${median(part)}`);
    assert.ok(median("localtimems") < 10);
    client.frames.close();
  }));

test("a group's lag metric is the log end offset minus its committed offset", () =>
  withTestNode(async ({ node, connect, createTopic }) => {
    await createTopic("orders");
    const client = await connect();
    await produce(client, "orders", buildTestBatch("a", "b", "c", "d", "e"));
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 2 }] }];
    let code = -1;
    for (let tries = 0; code !== 0 && tries < 1000; tries++) {
      await client.call(findCoordinatorRequest, findCoordinatorResponse, 3, { key: 'a "group"' });
      const response = await client.call(offsetCommitRequest, offsetCommitResponse, 8, {
        groupId: 'a "group"',
        generationIdOrMemberEpoch: -1,
        topics,
      });
      code = response.topics[0]?.partitions[0]?.errorCode ?? -1;
    }
    assert.equal(code, 0);
    const samples = await samplesOf(node);
    const labels = '{consumergroup="a \\"group\\"",topic="orders",partition="0"}';
    assert.equal(samples.get(`kafka_consumergroup_lag${labels}`), 3);
    assert.equal(samples.get(`kafka_consumergroup_current_offset${labels}`), 2);
    assert.equal(samples.get("kafka_coordinator_group_groupmetadatamanager_numoffsets"), 1);
    client.frames.close();
  }));

test("when a topic is deleted, its metrics disappear and the totals keep their values", () =>
  withTestNode(async ({ node, connect, createTopic }) => {
    await createTopic("orders");
    const client = await connect();
    await produce(client, "orders", buildTestBatch("a", "b"));
    await deleteTopic(client, "orders");
    const samples = await samplesOf(node);
    assert.equal(samples.get("kafka_server_brokertopicmetrics_messagesin_total"), 2);
    assert.ok([...samples.keys()].every((name) => !name.includes('topic="orders"')));
    client.frames.close();
  }));

test("a running node reports itself as ready, and a stopped node reports that it is shutting down", async () => {
  let stopped: KafkaNode | undefined;
  await withTestNode(async ({ node }) => {
    assert.deepEqual(node.reasonsAgainstReadiness(), []);
    stopped = node;
  });
  assert.deepEqual(stopped?.reasonsAgainstReadiness(), ["The node is shutting down."]);
  assert.equal(stopped?.metrics(processMetrics), undefined);
});
