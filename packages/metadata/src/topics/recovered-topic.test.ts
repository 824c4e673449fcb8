/** Topics that are created with an id and a leader epoch, as they had them in remote storage. */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  createControllerTestBed,
} from "../controller/controller-test-bed.ts";
import { recoveredTopicSettings } from "./recovered-topic.ts";

const topicId = "Ua9fGJyDQeKLq3C5xw0h2g";

async function bedWithBroker() {
  const bed = createControllerTestBed();
  const { brokerEpoch } = await bed.committed(
    bed.controller.requests.registerBroker(buildBrokerRegistration(1), { apiVersion: 5 }),
  );
  await bed.committed(
    bed.controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, Number(brokerEpoch), Number(brokerEpoch)), {
      apiVersion: 2,
    }),
  );
  const create = async (name: string, settings: Readonly<Record<string, string>>, isForwarded = false) => {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
    const topic = { name, numPartitions: 2, replicationFactor: 1, assignments: [], configs };
    const request = { topics: [topic], timeoutMs: 1000, validateOnly: false };
    const response = bed.controller.requests.createTopics(request, { apiVersion: 7, isForwarded });
    return (await bed.committed(response)).topics[0];
  };
  return { bed, create };
}

test("a topic recovered from remote storage gets its topic id, its leader epoch and its configs", async () => {
  const { bed, create } = await bedWithBroker();
  const created = await create("orders", {
    "retention.ms": "-1",
    ...recoveredTopicSettings({ topicId, leaderEpoch: 7 }),
  });
  assert.equal(created?.errorCode, errorCode.NONE);
  assert.equal(created?.topicId, topicId);
  const records = bed.raft.records();
  const epochs = records.flatMap((each) => (each.type === "PartitionRecord" ? [each.message.leaderEpoch] : []));
  assert.deepEqual(epochs, [7, 7]);
  const settings = records.flatMap((each) => (each.type === "ConfigRecord" ? [each.message.name] : []));
  assert.deepEqual(settings, ["min.insync.replicas", "retention.ms"]);
  assert.equal((await create("other", recoveredTopicSettings({ topicId, leaderEpoch: 7 })))?.errorCode, 36);
});

test("CreateTopics rejects a client's topic id, and an invalid id or leader epoch of a recovered topic", async () => {
  const { create } = await bedWithBroker();
  const refused = await create("orders", recoveredTopicSettings({ topicId, leaderEpoch: 7 }), true);
  assert.match(refused?.errorMessage ?? "", /Unknown topic config name: samsa\.(topic\.id|leader\.epoch)/);
  for (const identity of [
    { topicId: "x", leaderEpoch: 1 },
    { topicId, leaderEpoch: -1 },
    { topicId, leaderEpoch: 2 ** 31 },
  ]) {
    assert.equal((await create("orders", recoveredTopicSettings(identity)))?.errorCode, errorCode.INVALID_CONFIG);
  }
});
