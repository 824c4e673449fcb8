/**
 * Members of a share group on a whole node: what they acquire, how they acknowledge it, and what happens to it when
 * they leave.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { initializeShareGroupStateRequest } from "@samsa/protocol/messages/initialize-share-group-state-request";
import { initializeShareGroupStateResponse } from "@samsa/protocol/messages/initialize-share-group-state-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { shareAcknowledgeRequest } from "@samsa/protocol/messages/share-acknowledge-request";
import { shareAcknowledgeResponse } from "@samsa/protocol/messages/share-acknowledge-response";
import { type ShareFetchRequest, shareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import { type ShareFetchResponse, shareFetchResponse } from "@samsa/protocol/messages/share-fetch-response";
import { updateFeaturesRequest } from "@samsa/protocol/messages/update-features-request";
import { updateFeaturesResponse } from "@samsa/protocol/messages/update-features-response";
import { readRecords } from "@samsa/protocol/records";
import type { Authorizer } from "../authorization/authorizer.ts";
import { buildTestBatch, type TestClient, type TestNode, withTestNode } from "../node/test-node.ts";
import { splitIntoBatches } from "./read-batches.ts";

const accept = 1;
const release = 2;
const reject = 3;

/** A member with a connection of its own. */
class Member {
  readonly client: TestClient;
  readonly #id: string;
  readonly #topicId: string;
  epoch = 0;

  constructor(client: TestClient, id: string, topicId: string) {
    this.client = client;
    this.#id = id;
    this.#topicId = topicId;
  }

  async fetch(
    options: Partial<ShareFetchRequest> & { readonly acknowledgements?: readonly [number, number, number][] } = {},
  ) {
    const { acknowledgements = [], ...rest } = options;
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: batches(acknowledgements) }];
    const response = await this.client.call(shareFetchRequest, shareFetchResponse, 2, {
      groupId: "g",
      memberId: this.#id,
      shareSessionEpoch: this.epoch,
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 1 << 20,
      maxRecords: 500,
      batchSize: 500,
      topics: this.epoch === 0 || acknowledgements.length > 0 ? [{ topicId: this.#topicId, partitions }] : [],
      forgottenTopicsData: [],
      ...rest,
    });
    if (response.errorCode === errorCode.NONE) this.epoch++;
    return response;
  }

  /** Returns the error code of the partition, or of the whole response. */
  async acknowledge(...acknowledgements: readonly [number, number, number][]): Promise<number> {
    const topics = [
      {
        topicId: this.#topicId,
        partitions: [{ partitionIndex: 0, acknowledgementBatches: batches(acknowledgements) }],
      },
    ];
    const request = { groupId: "g", memberId: this.#id, shareSessionEpoch: this.epoch, topics };
    const response = await this.client.call(shareAcknowledgeRequest, shareAcknowledgeResponse, 1, request);
    if (response.errorCode === errorCode.NONE) this.epoch++;
    return response.responses[0]?.partitions[0]?.errorCode ?? response.errorCode;
  }

  async got(options?: Parameters<Member["fetch"]>[0]): Promise<string> {
    return acquired(await this.fetch(options));
  }
}

function batches(acknowledgements: readonly [number, number, number][]) {
  return acknowledgements.map(([firstOffset, lastOffset, type]) => ({
    firstOffset,
    lastOffset,
    acknowledgeTypes: [type],
  }));
}

/** `0-2 ×1`: the offsets and their delivery count. */
function acquired(response: ShareFetchResponse): string {
  assert.equal(response.errorCode, errorCode.NONE);
  const [partition] = response.responses[0]?.partitions ?? [];
  assert.equal(partition?.errorCode ?? 0, errorCode.NONE);
  assert.equal((partition?.acquiredRecords.length ?? 0) > 0, (partition?.records?.length ?? 0) > 0);
  return (partition?.acquiredRecords ?? [])
    .map(({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset} ×${deliveryCount}`)
    .join(" ");
}

interface Scenario extends TestNode {
  member(id: string): Promise<Member>;
  produce(...values: readonly string[]): Promise<void>;
}

/** What the group's coordinator does when the first member joins. */
async function initialize(client: TestClient, topicId: string): Promise<void> {
  for (;;) {
    const keys = { keyType: 2, coordinatorKeys: [`g:${topicId}:0`] };
    await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, keys);
    const partitions = [{ partition: 0, stateEpoch: 1, startOffset: 0 }];
    const request = { groupId: "g", topics: [{ topicId, partitions }] };
    const response = await client.call(initializeShareGroupStateRequest, initializeShareGroupStateResponse, 0, request);
    const error = response.results[0]?.partitions[0]?.errorCode;
    if (error === errorCode.NONE) return;
    assert(error === errorCode.NOT_COORDINATOR || error === errorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }
}

function withGroup(body: (scenario: Scenario) => Promise<void>, authorizer?: Authorizer): Promise<void> {
  return withTestNode(
    async (node) => {
      await node.createTopic("t");
      const client = await node.connect();
      const { topics } = await client.call(metadataRequest, metadataResponse, 12, {
        topics: [{ topicId: undefined, name: "t" }],
      });
      const topicId = topics[0]?.topicId ?? "";
      await initialize(client, topicId);
      await body({
        ...node,
        async member(id) {
          return new Member(await node.connect(), id, topicId);
        },
        async produce(...values) {
          const topicData = [{ name: "t", partitionData: [{ index: 0, records: buildTestBatch(...values) }] }];
          const { responses } = await client.call(produceRequest, produceResponse, 9, {
            acks: -1,
            timeoutMs: 1000,
            topicData,
          });
          assert.equal(responses[0]?.partitionResponses[0]?.errorCode, errorCode.NONE);
        },
      });
    },
    authorizer ? { authorizer } : {},
  );
}

test("share group members split the records, and a member gets the records that another member releases", () =>
  withGroup(async ({ member, produce }) => {
    await produce("a", "b", "c");
    await produce("d");
    const [anna, ben] = [await member("anna"), await member("ben")];
    assert.equal(await anna.got({ maxRecords: 2 }), "0-2 ×1");
    assert.equal(await ben.got(), "3-3 ×1");
    assert.equal(await anna.acknowledge([0, 0, accept], [1, 2, release]), errorCode.NONE);
    assert.equal(await ben.got({ acknowledgements: [[3, 3, accept]] }), "1-2 ×2");
    assert.equal(await anna.acknowledge([1, 1, accept]), errorCode.INVALID_RECORD_STATE);
  }));

test("a ShareFetch waits for new records, and for records that another member releases", () =>
  withGroup(async ({ member, produce, simulation }) => {
    const [anna, ben] = [await member("anna"), await member("ben")];
    const waiting = anna.got({ maxWaitMs: 60_000 });
    await produce("a");
    assert.equal(await waiting, "0-0 ×1");
    const again = ben.got({ maxWaitMs: 60_000 });
    assert.equal(await anna.acknowledge([0, 0, release]), errorCode.NONE);
    assert.equal(await again, "0-0 ×2");
    assert(simulation.nowMs < 30_000);
    assert.equal(await anna.got({ maxWaitMs: 500 }), "");
  }));

test("a share group member's records are released at once when the member leaves, and after the lock timeout if it is silent", () =>
  withGroup(async ({ member, produce, simulation }) => {
    await produce("a");
    const [anna, ben, carl] = [await member("anna"), await member("ben"), await member("carl")];
    assert.equal(await anna.got(), "0-0 ×1");
    const waiting = ben.got({ maxWaitMs: 60_000 });
    anna.client.frames.close();
    assert.equal(await waiting, "0-0 ×2");
    const before = simulation.nowMs;
    assert.equal(await carl.got({ maxWaitMs: 60_000 }), "0-0 ×3");
    assert(simulation.nowMs - before >= 29_000 && simulation.nowMs - before < 40_000);
  }));

test("a share group's acknowledgements and delivery counts survive a restart", () =>
  withGroup(async ({ member, produce, restart }) => {
    await produce("a", "b", "c");
    const anna = await member("anna");
    assert.equal(await anna.got(), "0-2 ×1");
    assert.equal(await anna.acknowledge([0, 0, accept], [1, 1, release]), errorCode.NONE);
    await restart();
    assert.equal(await (await member("anna")).got(), "1-1 ×2 2-2 ×1");
  }));

test("requests with an unknown share session or a wrong session epoch are rejected", () =>
  withGroup(async ({ member }) => {
    const anna = await member("anna");
    assert.equal(await anna.acknowledge([0, 0, accept]), errorCode.INVALID_SHARE_SESSION_EPOCH);
    assert.equal((await anna.fetch({ shareSessionEpoch: 1 })).errorCode, errorCode.SHARE_SESSION_NOT_FOUND);
    assert.equal((await anna.fetch({ acknowledgements: [[0, 0, accept]] })).errorCode, errorCode.INVALID_REQUEST);
    assert.equal((await anna.fetch({ memberId: "" })).errorCode, errorCode.INVALID_REQUEST);
    await anna.fetch({ maxWaitMs: 0 });
    assert.equal((await anna.fetch({ shareSessionEpoch: 7 })).errorCode, errorCode.INVALID_SHARE_SESSION_EPOCH);
    assert.equal((await anna.fetch({ isRenewAck: true })).errorCode, errorCode.INVALID_REQUEST);
    assert.equal((await anna.fetch({ shareSessionEpoch: -1 })).errorCode, errorCode.NONE);
    assert.equal((await anna.fetch()).errorCode, errorCode.SHARE_SESSION_NOT_FOUND);
  }));

test("a share group member without READ on a topic can neither fetch nor acknowledge its records", () => {
  let mayRead = true;
  const authorizer: Authorizer = { allows: (_member, _operation, { type }) => mayRead || type !== "TOPIC" };
  return withGroup(async ({ member, produce }) => {
    await produce("a", "b");
    const anna = await member("anna");
    assert.equal(await anna.got(), "0-1 ×1");
    mayRead = false;
    assert.equal(await anna.acknowledge([0, 0, accept]), errorCode.TOPIC_AUTHORIZATION_FAILED);
    const refused = await anna.fetch({ maxWaitMs: 0 });
    assert.equal(refused.responses[0]?.partitions[0]?.errorCode, errorCode.TOPIC_AUTHORIZATION_FAILED);
    mayRead = true;
    assert.equal(await anna.acknowledge([0, 0, accept]), errorCode.NONE);
  }, authorizer);
});

test("records that a share group archives are in its dead letter topic, with the cause", () =>
  withGroup(async (scenario) => {
    const { member, produce, createTopic, connect } = scenario;
    const client = await connect();
    const features = [{ feature: "share.version", maxVersionLevel: 2, upgradeType: 1 }];
    const updated = await client.call(updateFeaturesRequest, updateFeaturesResponse, 2, { featureUpdates: features });
    assert.equal(updated.errorCode, errorCode.NONE);
    await createTopic("dlq.jobs", { configs: { "errors.deadletterqueue.group.enable": "true" } });
    const set = {
      "errors.deadletterqueue.topic.name": "dlq.jobs",
      "errors.deadletterqueue.copy.record.enable": "true",
      "share.delivery.count.limit": "2",
    };
    const configs = Object.entries(set).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resources = [{ resourceType: 32, resourceName: "g", configs }];
    const altered = await client.call(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
      resources,
    });
    assert.equal(altered.responses[0]?.errorCode, errorCode.NONE, altered.responses[0]?.errorMessage ?? "");
    await produce("a", "b", "c");
    const anna = await member("anna");
    assert.equal(await anna.got(), "0-2 ×1");
    assert.equal(await anna.acknowledge([0, 0, accept], [1, 1, reject], [2, 2, release]), errorCode.NONE);
    assert.equal(await anna.got(), "2-2 ×2");
    assert.equal(await anna.acknowledge([2, 2, release]), errorCode.NONE);
    const letters: string[] = [];
    while (letters.length < 2) {
      const topics = [
        { topic: "dlq.jobs", partitions: [{ partition: 0, fetchOffset: letters.length, partitionMaxBytes: 1 << 20 }] },
      ];
      const fetched = await client.call(fetchRequest, fetchResponse, 12, { ...waiting, topics });
      const records = fetched.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0);
      for (const { at } of splitIntoBatches([records]))
        for (const { value, headers } of readRecords(records, at, { decompressedBytesMax: 1 << 20 }))
          letters.push([value, ...headers.map((header) => header.value)].map(String).join());
    }
    assert.deepEqual(letters, [
      "b,t,0,1,g,1,Offset rejected by client.",
      "c,t,0,2,g,2,Offset delivery count exceeded the threshold.",
    ]);
    assert.equal(await anna.got({ maxWaitMs: 0 }), "");
  }));

const waiting = { replicaId: -1, maxWaitMs: 1000, minBytes: 1, maxBytes: 1 << 20, sessionEpoch: -1 };
