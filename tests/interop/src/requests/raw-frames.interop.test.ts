/**
 * Sends every supported version of every supported API by raw frames to Samsa and to Apache Kafka. The responses must
 * be equal, except for ids, ports, times and positions in the metadata log. The advertised versions must be within
 * Kafka's, and invalid input (unknown versions, incomplete frames, other protocols) must be handled as in Kafka.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Encodable } from "@samsa/protocol";
import { apis, decodeMessage, errorCode, zeroUuid } from "@samsa/protocol";
import { alterReplicaLogDirsRequest } from "@samsa/protocol/messages/alter-replica-log-dirs-request";
import { alterReplicaLogDirsResponse } from "@samsa/protocol/messages/alter-replica-log-dirs-response";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { assignReplicasToDirsRequest } from "@samsa/protocol/messages/assign-replicas-to-dirs-request";
import { assignReplicasToDirsResponse } from "@samsa/protocol/messages/assign-replicas-to-dirs-response";
import { consumerGroupDescribeRequest } from "@samsa/protocol/messages/consumer-group-describe-request";
import { consumerGroupDescribeResponse } from "@samsa/protocol/messages/consumer-group-describe-response";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { createPartitionsRequest } from "@samsa/protocol/messages/create-partitions-request";
import { createPartitionsResponse } from "@samsa/protocol/messages/create-partitions-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import { describeLogDirsRequest } from "@samsa/protocol/messages/describe-log-dirs-request";
import { describeLogDirsResponse } from "@samsa/protocol/messages/describe-log-dirs-response";
import { describeProducersRequest } from "@samsa/protocol/messages/describe-producers-request";
import { describeProducersResponse } from "@samsa/protocol/messages/describe-producers-response";
import { describeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import { describeQuorumResponse } from "@samsa/protocol/messages/describe-quorum-response";
import { describeTopicPartitionsRequest } from "@samsa/protocol/messages/describe-topic-partitions-request";
import { describeTopicPartitionsResponse } from "@samsa/protocol/messages/describe-topic-partitions-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { listConfigResourcesRequest } from "@samsa/protocol/messages/list-config-resources-request";
import { listConfigResourcesResponse } from "@samsa/protocol/messages/list-config-resources-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { offsetForLeaderEpochRequest } from "@samsa/protocol/messages/offset-for-leader-epoch-request";
import { offsetForLeaderEpochResponse } from "@samsa/protocol/messages/offset-for-leader-epoch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { writeTxnMarkersRequest } from "@samsa/protocol/messages/write-txn-markers-request";
import { writeTxnMarkersResponse } from "@samsa/protocol/messages/write-txn-markers-response";
import { buildRecordBatch, compression, recordBatch } from "@samsa/protocol/records";
import { newerKafkaVersion } from "../install.ts";
import { type BrokerKind, removeSetup, setUpNode, startBroker } from "../targets.ts";
import { createTopics } from "./admin.ts";
import { type BrokerUnderTest, type Case, define, type Producer } from "./raw-case.ts";
import { classicGroupCases } from "./raw-classic-groups.ts";
import { openRawConnection } from "./raw-connection.ts";
import { controllerCases } from "./raw-controller-cases.ts";
import { findCoordinator } from "./raw-coordinators.ts";
import { partitionCases } from "./raw-partition-cases.ts";
import { permissionCases } from "./raw-permission-cases.ts";
import { laterQuotaCases, quotaCases } from "./raw-quota-cases.ts";
import { shareFetchCases } from "./raw-share-fetches.ts";
import { shareGroupCases } from "./raw-share-groups.ts";
import { shareStateCases } from "./raw-share-state-cases.ts";
import { streamsGroupCases } from "./raw-streams-groups.ts";
import { tokenCases } from "./raw-token-cases.ts";
import { transactionCases } from "./raw-transaction-cases.ts";
import { laterUserCases, userCases } from "./raw-user-cases.ts";

let sides: [BrokerUnderTest, BrokerUnderTest];

async function startSide(kind: BrokerKind): Promise<BrokerUnderTest> {
  const setup = await setUpNode({
    quorum: "standalone",
    formatBy: kind,
    kafkaVersion: newerKafkaVersion,
    releaseVersion: "4.4",
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS;User:alice",
      "auto.create.topics.enable": "false",
      "group.consumer.assignment.interval.ms": "0",
      "group.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
      "group.streams.initial.rebalance.delay.ms": "0",
    },
  });
  const broker = await startBroker(kind, setup);
  const connection = await openRawConnection(setup.bootstrap);
  const controller = await openRawConnection(setup.controller);
  return { kind, setup, broker, connection, controller, topicId: zeroUuid, memberIds: new Map(), producers: new Map() };
}

const baseTimestamp = 1_700_000_000_000;

function batch(count: number, first: number, extra: Partial<Parameters<typeof buildRecordBatch>[0]> = {}): Buffer {
  const records = Array.from({ length: count }, (_, index) => ({
    timestamp: baseTimestamp + (first + index) * 1000,
    key: Buffer.from(`key-${first + index}`),
    value: Buffer.from(`value of ${first + index}`),
    headers: [],
  }));
  return buildRecordBatch({ ...extra, records });
}

const later = () => Date.now() + 7_200_000;

/** For a compacted topic: one record for each argument, which is its fault. */
function refusable(...faults: ("none" | "no key" | "late" | "late, no key")[]): Buffer {
  const records = faults.map((fault) => ({
    timestamp: fault.startsWith("late") ? later() : baseTimestamp,
    key: fault.endsWith("no key") ? null : Buffer.from("k"),
    value: Buffer.from("v"),
    headers: [],
  }));
  return buildRecordBatch({ records });
}

/** A batch whose header names this codec, although its records are not compressed. */
function underCodec(codec: number): Buffer {
  const bytes = batch(1, 0);
  recordBatch.setAttributes(bytes, 0, codec);
  recordBatch.setCrc(bytes, 0, recordBatch.computeCrc(bytes, 0));
  return bytes;
}

before(async () => {
  sides = [await startSide("samsa"), await startSide("apache-kafka")];
  for (const side of sides) {
    const created = decodeMessage(
      createTopicsResponse,
      7,
      await side.connection.request(createTopicsRequest, 7, {
        topics: [
          {
            name: "raw",
            numPartitions: 2,
            replicationFactor: 1,
            assignments: [],
            configs: [{ name: "retention.ms", value: "-1" }],
          },
        ],
        timeoutMs: 10_000,
      }),
    );
    assert.equal(created.topics[0]?.errorCode, 0, created.topics[0]?.errorMessage ?? "");
    side.topicId = created.topics[0]?.topicId ?? zeroUuid;
    await createTopics(side.setup.bootstrap, [
      { name: "without-policy", configs: { "cleanup.policy": "" } },
      { name: "compacted", configs: { "cleanup.policy": "compact" } },
      { name: "zstd", configs: { "compression.type": "zstd" } },
    ]);
    for (let first = 0; first < 30; first += 10) await produceWhenLed(side, "raw", batch(10, first));
    await produceWhenLed(side, "zstd", batch(1, 0, { compression: compression.ZSTD }));
    await produceWhenLed(side, "compacted", batch(1, 0));
    await findCoordinator(side.connection, "group", "g");
    await findCoordinator(side.connection, "transaction", "x");
    await findCoordinator(side.connection, "share", `g:${side.topicId}:0`);
  }
});

/** Kafka responds to CreateTopics before its broker leads the partitions, so this retries. */
async function produceWhenLed(side: BrokerUnderTest, name: string, records: Buffer): Promise<void> {
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  const deadlineMs = Date.now() + 10_000;
  let errorCode = -1;
  while (errorCode !== 0 && Date.now() < deadlineMs) {
    const body = await side.connection.request(produceRequest, 9, { acks: -1, timeoutMs: 10_000, topicData });
    errorCode = decodeMessage(produceResponse, 9, body).responses[0]?.partitionResponses[0]?.errorCode ?? -1;
  }
  assert.equal(errorCode, 0);
}

after(async () => {
  for (const side of sides ?? []) {
    side.connection.close();
    side.controller.close();
    await side.broker.stop();
    removeSetup(side.setup);
  }
});

/** The fields that may differ between two brokers, each with a function that makes the value comparable. */
const incomparable: Record<string, (value: unknown) => unknown> = {
  throttleTimeMs: () => 0,
  topicId: (value) => (value === zeroUuid ? "zero" : "id"),
  port: (value) => (typeof value === "number" && value > 0 ? "port" : value),
  sessionId: (value) => (value === 0 ? 0 : "session"),
  producerId: (value) => (value === -1 ? -1 : "producer"),
  logAppendTimeMs: (value) => (value === -1 ? -1 : "time"),
  finalizedFeaturesEpoch: (value) => (value === -1 ? -1 : "epoch"),
  batchIndexErrorMessage: (value) => (typeof value === "string" ? value.replace(/\d{12,}/g, "time") : value),
  replicaDirectoryId: (value) => (value === zeroUuid ? "zero" : "id"),
  lastFetchTimestamp: (value) => (value === -1 ? -1 : "time"),
  lastCaughtUpTimestamp: (value) => (value === -1 ? -1 : "time"),
  transactionStartTimeMs: (value) => (typeof value === "number" && value > 0 ? "time" : value),
  lastTimestamp: (value) => (value === -1 ? -1 : "time"),
  logDir: () => "directory",
  totalBytes: (value) => (typeof value === "number" && value > 0 ? "bytes" : value),
  usableBytes: (value) => (typeof value === "number" && value > 0 ? "bytes" : value),
  memberId: withoutUuid,
  leader: withoutUuid,
};

function withoutUuid(value: unknown): unknown {
  return typeof value === "string" ? value.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/, "id") : value;
}

function comparable(value: unknown, inQuorum: boolean): unknown {
  if (Buffer.isBuffer(value)) return value.toString("hex");
  if (typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return value.map((element) => comparable(element, inQuorum));
  if (value === null || typeof value !== "object") return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => {
      if (inQuorum && (name === "highWatermark" || name === "logEndOffset" || name === "leaderEpoch"))
        return [name, "position"];
      const replace = incomparable[name];
      return [name, replace === undefined ? comparable(field, inQuorum) : replace(field)];
    }),
  );
}

const anyKey = { configOperation: 0, value: "1" };

/**
 * Where Samsa differs on purpose:
 *
 * - Records that are not compressed as their batch says: Kafka returns an unknown server error.
 *
 * - An element that is repeated in a request: Kafka repeats it in the response.
 *
 * - A request for too many partitions: Kafka refuses all its topics, Samsa only those above the limit.
 *
 * - An unknown operation: Kafka returns an unknown server error. For an unknown resource type, or another topic than
 * the quorum's, its message is generic, and for a missing member id in a share group it is empty. Samsa names the
 * mistake.
 *
 * - A broker key that cannot change at runtime: Kafka's controller accepts and ignores it, Samsa refuses it.
 *
 * - Kafka prints voters as Java objects, and has its own message for share group records that were not acquired.
 */
const deliberate: Record<string, (ours: unknown, theirs: unknown) => void> = {
  "IncrementalAlterConfigsRequest badOperation": (ours, theirs) => {
    assert.match(JSON.stringify(ours), /"errorCode":42,"errorMessage":"Unknown operation type 9"/);
    assert.match(JSON.stringify(theirs), /"errorCode":-1,"errorMessage":null/);
  },
  "IncrementalAlterConfigsRequest readOnly on the controller": (ours, theirs) => {
    assert.match(
      JSON.stringify(ours),
      /"errorCode":42,"errorMessage":"Cannot update these configs dynamically: \[node\.id\]"/,
    );
    assert.match(JSON.stringify(theirs), /"errorCode":0/);
  },
  "DescribeQuorumRequest otherTopic": (ours, theirs) => {
    for (const response of [ours, theirs]) assert.match(JSON.stringify(response), /"errorCode":3/);
  },
  "ShareGroupHeartbeatRequest emptyMember": (ours, theirs) => {
    for (const response of [ours, theirs]) assert.match(JSON.stringify(response), /"errorCode":42/);
  },
  "ShareAcknowledgeRequest notAcquired": (ours, theirs) => {
    for (const response of [ours, theirs]) assert.match(JSON.stringify(response), /"errorCode":42/);
  },
  "ProduceRequest unknownCodec": invalidRecord,
  "ProduceRequest zstd": (ours, theirs) => {
    const isUnsupported = JSON.stringify(theirs).includes('"errorCode":76');
    (isUnsupported ? assert.deepEqual : invalidRecord)(ours, theirs);
  },
  "CreatePartitionsRequest tooMany": oneHasRoom,
  "CreatePartitionsRequest tooMany on the controller": oneHasRoom,
  "DescribeConfigsRequest twice": (ours, theirs) => onceAndTwice("retention.ms", ours, theirs),
  "DescribeConfigsRequest twice on the controller": (ours, theirs) => onceAndTwice("retention.ms", ours, theirs),
  "DescribeGroupsRequest twice": (ours, theirs) => onceAndTwice('"groupId"', ours, theirs),
  "OffsetFetchRequest twice": (ours, theirs) => onceAndTwice("partitionIndex", ours, theirs),
  "DescribeProducersRequest twice": (ours, theirs) => onceAndTwice("partitionIndex", ours, theirs),
  "AddRaftVoterRequest alreadyThere": inOwnWords(126),
  "RemoveRaftVoterRequest unknown": inOwnWords(127),
  "StreamsGroupHeartbeatRequest negativeEpoch": unknownToKafka("STREAMS_INVALID_TOPOLOGY_EPOCH"),
  "StreamsGroupHeartbeatRequest sameIds": unknownToKafka("STREAMS_INVALID_TOPOLOGY"),
  "StreamsGroupHeartbeatRequest joinedWithNothing": unknownToKafka("STREAMS_INVALID_TOPOLOGY"),
  "StreamsGroupHeartbeatRequest endpointWithoutSource": (ours, theirs) => {
    assert.match(JSON.stringify(ours), /"errorCode":0,.*Source topics also-missing, missing are missing/);
    assert.match(JSON.stringify(theirs), /"errorCode":-1,/);
  },
  ...Object.fromEntries(
    ["anyResource", "anyPattern", "matchPattern", "anyOperation", "anyPermission"].flatMap((name) =>
      ["", " on the controller"].map((where) => [
        `CreateAclsRequest ${name}${where}`,
        unknownToKafka("INVALID_REQUEST"),
      ]),
    ),
  ),
  "DescribeConfigsRequest unknownType": sameRefusal,
  "DescribeConfigsRequest unknownType on the controller": sameRefusal,
};

function inOwnWords(errorCode: number) {
  return (...responses: unknown[]): void => {
    for (const response of responses)
      assert.match(
        JSON.stringify(response),
        new RegExp(`"errorCode":${errorCode},"errorMessage":"(The|Cannot remove) voter`),
      );
  };
}

/** Kafka returns an unknown server error where Samsa names the cause. */
function unknownToKafka(error: keyof typeof errorCode) {
  return (ours: unknown, theirs: unknown): void => {
    assert.match(JSON.stringify(ours), new RegExp(`"errorCode":${errorCode[error]},`));
    assert.match(JSON.stringify(theirs), /"errorCode":-1,/);
  };
}

function invalidRecord(ours: unknown, theirs: unknown): void {
  assert.match(JSON.stringify(ours), /"errorCode":87/);
  assert.match(JSON.stringify(theirs), /"errorCode":-1/);
}

function oneHasRoom(ours: unknown, theirs: unknown): void {
  const codesOf = (response: unknown) =>
    JSON.stringify(response)
      .match(/(?<="errorCode":)-?\d+/g)
      ?.sort();
  assert.deepEqual(
    [codesOf(ours), codesOf(theirs)],
    [
      ["0", "44"],
      ["44", "44"],
    ],
  );
}

function onceAndTwice(word: string, ours: unknown, theirs: unknown): void {
  const countIn = (response: unknown) => JSON.stringify(response).split(word).length - 1;
  assert.deepEqual([countIn(ours), countIn(theirs)], [1, 2]);
}

function sameRefusal(ours: unknown, theirs: unknown): void {
  for (const response of [ours, theirs]) assert.match(JSON.stringify(response), /"errorCode":42/);
  assert.match(JSON.stringify(ours), /Unsupported resource type: 99/);
}

const byName = <T extends { name: string | null }>(elements: T[]) =>
  void elements.sort((a, b) => ((a.name ?? "") < (b.name ?? "") ? -1 : 1));

/** Identifies a topic by name or by id, depending on the version. */
const named = (version: number, idFrom: number, name: string, topicId: string) =>
  version >= idFrom ? { topicId } : { name };
const fetched = (version: number, topic: string, topicId: string) => (version >= 13 ? { topicId } : { topic });
const unknownId = "QUFBQUFBQUFBQUFBQUFBQQ";

const ownCases: readonly Case<unknown, unknown>[] = [
  define({
    request: metadataRequest,
    response: metadataResponse,
    arrange: (response) => byName(response.topics),
    messages: (version, side) => {
      const options = { ...(version >= 4 ? { allowAutoTopicCreation: false } : {}) };
      return {
        one: { topics: [{ name: "raw" }], ...options },
        unknown: { topics: [{ name: "missing" }], ...options },
        invalid: { topics: [{ name: "not a name" }], ...options },
        ...(version >= 1 ? { none: { topics: [], ...options } } : {}),
        ...(version >= 12 ? { byId: { topics: [{ topicId: side.topicId, name: null }], ...options } } : {}),
        ...(version >= 12 ? { byUnknownId: { topics: [{ topicId: unknownId, name: null }], ...options } } : {}),
        ...(version >= 8
          ? { operations: { topics: [{ name: "raw" }], ...options, includeTopicAuthorizedOperations: true } }
          : {}),
      };
    },
  }),
  define({
    request: describeTopicPartitionsRequest,
    response: describeTopicPartitionsResponse,
    messages: () => ({
      one: { topics: [{ name: "raw" }], responsePartitionLimit: 100 },
      limited: { topics: [{ name: "raw" }], responsePartitionLimit: 1 },
      cursor: {
        topics: [{ name: "raw" }],
        responsePartitionLimit: 10,
        cursor: { topicName: "raw", partitionIndex: 1 },
      },
      unknown: { topics: [{ name: "missing" }, { name: "raw" }], responsePartitionLimit: 100 },
      all: { topics: [], responsePartitionLimit: 100 },
    }),
  }),
  define({
    request: describeClusterRequest,
    response: describeClusterResponse,
    messages: (version) => ({
      brokers: {},
      operations: { includeClusterAuthorizedOperations: true },
      ...(version >= 1 ? { controllers: { endpointType: 2 }, unknownType: { endpointType: 9 } } : {}),
    }),
  }),
  define({
    request: describeClusterRequest,
    response: describeClusterResponse,
    listener: "controller",
    messages: (version) =>
      version >= 1 ? { controllers: { endpointType: 2 }, brokers: { endpointType: 1 } } : { brokers: {} },
  }),
  define({
    request: produceRequest,
    response: produceResponse,
    messages: (version, side) => {
      const topic = (name: string, id: string, records: Buffer, index = 1) => [
        { ...named(version, 13, name, id), partitionData: [{ index, records }] },
      ];
      const send = (acks: number, topicData: ReturnType<typeof topic>) => ({ acks, timeoutMs: 5_000, topicData });
      const corrupt = batch(2, 5);
      corrupt[corrupt.length - 1] = (corrupt[corrupt.length - 1] ?? 0) ^ 0xff;
      return {
        all: send(-1, topic("raw", side.topicId, batch(3, 100))),
        leader: send(1, topic("raw", side.topicId, batch(1, 200))),
        unknownTopic: send(-1, topic("missing", unknownId, batch(1, 0))),
        unknownPartition: send(-1, topic("raw", side.topicId, batch(1, 0), 9)),
        badAcks: send(2, topic("raw", side.topicId, batch(1, 0))),
        badCrc: send(-1, topic("raw", side.topicId, corrupt)),
        unknownCodec: send(-1, topic("raw", side.topicId, underCodec(5))),
        zstd: send(-1, topic("raw", side.topicId, underCodec(compression.ZSTD))),
        tooLarge: send(
          -1,
          topic(
            "raw",
            side.topicId,
            buildRecordBatch({
              records: [{ timestamp: baseTimestamp, key: null, value: Buffer.alloc(1_100_000), headers: [] }],
            }),
          ),
        ),
        outOfOrder: send(
          -1,
          topic("raw", side.topicId, batch(1, 0, { producerId: 77, producerEpoch: 0, baseSequence: 5 })),
        ),
        tooLate: send(
          -1,
          topic(
            "raw",
            side.topicId,
            buildRecordBatch({
              records: [{ timestamp: later(), key: null, value: Buffer.from("later"), headers: [] }],
            }),
          ),
        ),
        // Later versions identify topics by id.
        ...(version < 13
          ? {
              withoutKeys: send(
                -1,
                topic("compacted", "", refusable("no key", "none", "no key", "no key", "no key"), 0),
              ),
              withoutKeyAndLate: send(-1, topic("compacted", "", refusable("no key", "late", "none"), 0)),
              lateAndWithoutKey: send(-1, topic("compacted", "", refusable("late", "no key"), 0)),
              bothInOne: send(-1, topic("compacted", "", refusable("none", "late, no key"), 0)),
            }
          : {}),
      };
    },
  }),
  define({
    request: fetchRequest,
    response: fetchResponse,
    messages: (version, side) => {
      const partition = (fetchOffset: number, extra: object = {}) => ({
        partition: 0,
        fetchOffset,
        partitionMaxBytes: 1 << 20,
        currentLeaderEpoch: -1,
        ...extra,
      });
      const session = version >= 7 ? { sessionId: 0, sessionEpoch: -1 } : {};
      const fetch = (partitions: object[], extra: object = {}, name = "raw", id = side.topicId) => ({
        maxWaitMs: 10,
        minBytes: 1,
        maxBytes: 1 << 20,
        ...session,
        topics: [{ ...fetched(version, name, id), partitions }],
        ...extra,
      });
      return {
        start: fetch([partition(0)]),
        middle: fetch([partition(14)]),
        end: fetch([partition(30)]),
        beyond: fetch([partition(31)]),
        negative: fetch([partition(-1)]),
        small: fetch([partition(0, { partitionMaxBytes: 10 })]),
        smallTotal: fetch([partition(10)], { maxBytes: 1 }),
        unknownTopic: fetch([partition(0)], {}, "missing", unknownId),
        unknownPartition: fetch([{ ...partition(0), partition: 9 }]),
        committed: fetch([partition(20)], { isolationLevel: 1 }),
        ...(version < 13 ? { zstd: fetch([partition(0)], {}, "zstd") } : {}),
        ...(version >= 9 ? { fenced: fetch([partition(0, { currentLeaderEpoch: 7 })]) } : {}),
        ...(version >= 7
          ? {
              newSession: fetch([partition(25)], { sessionId: 0, sessionEpoch: 0 }),
              unknownSession: fetch([partition(25)], { sessionId: 999, sessionEpoch: 3 }),
            }
          : {}),
      };
    },
  }),
  define({
    request: listOffsetsRequest,
    response: listOffsetsResponse,
    messages: (version) => {
      const query = (timestamp: number, partitionIndex = 0, name = "raw") => ({
        replicaId: -1,
        topics: [
          { name, partitions: [{ partitionIndex, timestamp, ...(version >= 4 ? { currentLeaderEpoch: -1 } : {}) }] },
        ],
      });
      return {
        latest: query(-1),
        earliest: query(-2),
        maximum: query(-3),
        earliestLocal: query(-4),
        latestTiered: query(-5),
        earliestPending: query(-6),
        unknownSpecial: query(-9),
        exact: query(baseTimestamp + 7000),
        between: query(baseTimestamp + 7001),
        future: query(baseTimestamp + 10_000_000),
        unknownTopic: query(-1, 0, "missing"),
        unknownPartition: query(-1, 9),
        ...(version >= 2 ? { committed: { ...query(-1), isolationLevel: 1 } } : {}),
        ...(version >= 4
          ? {
              fenced: {
                replicaId: -1,
                topics: [{ name: "raw", partitions: [{ partitionIndex: 0, timestamp: -1, currentLeaderEpoch: 9 }] }],
              },
            }
          : {}),
      };
    },
  }),
  define({
    request: initProducerIdRequest,
    response: initProducerIdResponse,
    messages: (version) => ({
      idempotent: { transactionalId: null, transactionTimeoutMs: 60_000 },
      ...(version >= 3
        ? { continued: { transactionalId: null, transactionTimeoutMs: 60_000, producerId: 5, producerEpoch: 3 } }
        : {}),
    }),
  }),
  define({
    request: createTopicsRequest,
    response: createTopicsResponse,
    arrange: (response) => {
      byName(response.topics);
      for (const topic of response.topics) if (topic.configs !== null) byName(topic.configs);
    },
    messages: (version) => {
      const create = (name: string, extra: object = {}, options: object = {}) => ({
        topics: [{ name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [], ...extra }],
        timeoutMs: 10_000,
        ...options,
      });
      return {
        plain: create(`created-${version}`),
        again: create(`created-${version}`),
        configured: create(`configured-${version}`, {
          configs: [
            { name: "cleanup.policy", value: "compact" },
            { name: "segment.bytes", value: "2097152" },
          ],
        }),
        assigned: create(`assigned-${version}`, {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [1] }],
        }),
        badAssignment: create(`bad-assignment-${version}`, {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [9] }],
        }),
        validateOnly: create(`validated-${version}`, {}, { validateOnly: true }),
        badName: create("no spaces please"),
        dots: create(`.`),
        tooManyReplicas: create(`replicas-${version}`, { replicationFactor: 3 }),
        noPartitions: create(`none-${version}`, { numPartitions: 0 }),
        badConfig: create(`config-${version}`, { configs: [{ name: "retention.ms", value: "soon" }] }),
        unknownConfig: create(`unknown-${version}`, { configs: [{ name: "no.such.key", value: "1" }] }),
        twice: {
          topics: [create(`twice-${version}`).topics[0], create(`twice-${version}`).topics[0]].map((topic) => ({
            ...topic,
          })),
          timeoutMs: 1000,
        },
        ...(version >= 4
          ? { defaults: create(`defaults-${version}`, { numPartitions: -1, replicationFactor: -1 }) }
          : {}),
      };
    },
  }),
  define({
    request: createPartitionsRequest,
    response: createPartitionsResponse,
    messages: (version) => ({
      more: { topics: [{ name: `created-7`, count: 3 + version, assignments: null }], timeoutMs: 10_000 },
      fewer: { topics: [{ name: `created-7`, count: 1, assignments: null }], timeoutMs: 10_000 },
      same: { topics: [{ name: `created-7`, count: 3 + version, assignments: null }], timeoutMs: 10_000 },
      unknown: { topics: [{ name: "missing", count: 3, assignments: null }], timeoutMs: 10_000 },
      validateOnly: {
        topics: [{ name: "created-7", count: 90, assignments: null }],
        timeoutMs: 10_000,
        validateOnly: true,
      },
      assigned: {
        topics: [{ name: "created-6", count: 3 + version, assignments: [{ brokerIds: [1] }] }],
        timeoutMs: 10_000,
      },
      badAssigned: { topics: [{ name: "created-6", count: 30, assignments: [{ brokerIds: [9] }] }], timeoutMs: 10_000 },
      tooMany: {
        topics: ["created-6", "created-7"].map((name) => ({ name, count: 6000, assignments: null })),
        timeoutMs: 10_000,
        validateOnly: true,
      },
    }),
  }),
  define({
    request: describeConfigsRequest,
    response: describeConfigsResponse,
    arrange: (response) => {
      for (const result of response.results) byName(result.configs);
    },
    messages: (version) => {
      const describe = (resourceType: number, resourceName: string, configurationKeys: string[] | null) => ({
        resources: [{ resourceType, resourceName, configurationKeys }],
        ...(version >= 1 ? { includeSynonyms: true } : {}),
        ...(version >= 3 ? { includeDocumentation: false } : {}),
      });
      return {
        topic: describe(2, "raw", null),
        topicKeys: describe(2, "raw", ["retention.ms", "cleanup.policy", "no.such.key"]),
        noTopicKeys: describe(2, "raw", []),
        unknownTopic: describe(2, "missing", null),
        invalidTopic: describe(2, "not a name", null),
        brokerKeys: describe(4, "1", [
          "log.retention.ms",
          "log.retention.hours",
          "num.partitions",
          "message.max.bytes",
          "log.segment.bytes",
          "node.id",
          "process.roles",
          "auto.create.topics.enable",
          "ssl.keystore.password",
        ]),
        cluster: describe(4, "", null),
        noClusterKeys: describe(4, "", []),
        unknownBroker: describe(4, "77", ["node.id"]),
        group: describe(32, "g", null),
        groupKeys: describe(32, "other", ["consumer.assignment.interval.ms", "consumer.session.timeout.ms"]),
        unnamedGroup: describe(32, "", null),
        metrics: describe(16, "m", null),
        unnamedMetrics: describe(16, "", null),
        unknownType: describe(99, "x", null),
        twice: { resources: [1, 2].flatMap(() => describe(2, "raw", ["retention.ms"]).resources) },
      };
    },
  }),
  define({
    request: incrementalAlterConfigsRequest,
    response: incrementalAlterConfigsResponse,
    messages: () => {
      const alter = (
        resourceType: number,
        resourceName: string,
        ...configs: { name: string; configOperation: number; value: string | null }[]
      ) => ({
        resources: [{ resourceType, resourceName, configs }],
      });
      return {
        set: alter(2, "raw", { name: "max.message.bytes", configOperation: 0, value: "2000000" }),
        deleteIt: alter(2, "raw", { name: "max.message.bytes", configOperation: 1, value: null }),
        append: alter(2, "raw", { name: "cleanup.policy", configOperation: 2, value: "compact" }),
        subtract: alter(2, "raw", { name: "cleanup.policy", configOperation: 3, value: "compact" }),
        appendToNumber: alter(2, "raw", { name: "retention.ms", configOperation: 2, value: "5" }),
        badValue: alter(2, "raw", { name: "retention.ms", configOperation: 0, value: "soon" }),
        badOperation: alter(2, "raw", { name: "retention.ms", configOperation: 9, value: "1" }),
        unknownKey: alter(2, "raw", { name: "no.such.key", configOperation: 0, value: "1" }),
        nullValue: alter(2, "raw", { name: "retention.ms", configOperation: 0, value: null }),
        unknownTopic: alter(2, "missing", { name: "retention.ms", configOperation: 0, value: "1000" }),
        broker: alter(4, "1", { name: "log.cleaner.threads", configOperation: 0, value: "2" }),
        brokerBack: alter(4, "1", { name: "log.cleaner.threads", configOperation: 1, value: null }),
        cluster: alter(4, "", { name: "message.max.bytes", configOperation: 0, value: "1500000" }),
        clusterBack: alter(4, "", { name: "message.max.bytes", configOperation: 1, value: null }),
        readOnly: alter(4, "1", { name: "node.id", configOperation: 0, value: "5" }),
        unknownBroker: alter(4, "77", { name: "log.cleaner.threads", configOperation: 0, value: "2" }),
        group: alter(32, "g", { name: "consumer.session.timeout.ms", configOperation: 0, value: "50000" }),
        groupTooLow: alter(32, "g", { name: "consumer.session.timeout.ms", configOperation: 0, value: "5000" }),
        metrics: alter(16, "m", { name: "interval.ms", configOperation: 0, value: "60000" }),
        unknownType: alter(99, "x", { name: "a", configOperation: 0, value: "b" }),
        tooMany: {
          ...alter(4, "", ...Array.from({ length: 10_001 }, (_, key) => ({ ...anyKey, name: `any.${key}` }))),
          validateOnly: true,
        },
        twice: {
          resources: [1, 2].map(() => ({
            resourceType: 2,
            resourceName: "raw",
            configs: [{ name: "segment.ms", configOperation: 0, value: "100000" }],
          })),
        },
      };
    },
  }),
  define({
    request: describeQuorumRequest,
    response: describeQuorumResponse,
    messages: () => ({
      metadata: { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
      otherTopic: { topics: [{ topicName: "raw", partitions: [{ partitionIndex: 0 }] }] },
    }),
  }),
  define({
    request: describeQuorumRequest,
    response: describeQuorumResponse,
    listener: "controller",
    messages: () => ({
      metadata: { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
    }),
  }),
  define({
    request: offsetForLeaderEpochRequest,
    response: offsetForLeaderEpochResponse,
    messages: (version) => {
      const query = (leaderEpoch: number, currentLeaderEpoch = -1, partition = 0, topic = "raw") => ({
        ...(version >= 3 ? { replicaId: -1 } : {}),
        topics: [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }],
      });
      return {
        current: query(0),
        known: query(0, 0),
        later: query(5),
        negative: query(-1),
        fenced: query(0, 7),
        unknownTopic: query(0, -1, 0, "missing"),
        unknownPartition: query(0, -1, 9),
        follower: { ...query(0), ...(version >= 3 ? { replicaId: 2 } : {}) },
      };
    },
  }),
  define({
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,
    arrange: (response) => byName(response.topics),
    messages: (version) => {
      const remove = (offset: number, partitionIndex = 0, name = "raw") => ({
        topics: [{ name, partitions: [{ partitionIndex, offset }] }],
        timeoutMs: 10_000,
      });
      return {
        first: remove(3 + version * 2),
        again: remove(3),
        highWatermark: remove(-1, 1),
        beyond: remove(1_000_000),
        negative: remove(-2),
        unknownTopic: remove(0, 0, "missing"),
        unknownPartition: remove(0, 9),
        compacted: remove(0, 0, "configured-7"),
        withoutPolicy: remove(0, 0, "without-policy"),
        twice: {
          topics: [
            {
              name: "raw",
              partitions: [
                { partitionIndex: 0, offset: 1_000_000 },
                { partitionIndex: 0, offset: 4 + version * 2 },
              ],
            },
          ],
          timeoutMs: 10_000,
        },
      };
    },
  }),
  define({
    request: writeTxnMarkersRequest,
    response: writeTxnMarkersResponse,
    arrange: (response) => {
      for (const marker of response.markers) byName(marker.topics);
    },
    messages: (version) => {
      const mark = (
        producerEpoch: number,
        coordinatorEpoch: number,
        topics = [{ name: "raw", partitionIndexes: [0] }],
        transactionResult = true,
      ) => ({
        markers: [{ producerId: 900 + version, producerEpoch, transactionResult, topics, coordinatorEpoch }],
      });
      return {
        first: mark(2, 4),
        again: mark(2, 4),
        aborted: mark(3, 4, undefined, false),
        oldProducer: mark(1, 4),
        oldCoordinator: mark(3, 3),
        elsewhere: mark(3, 4, [
          { name: "missing", partitionIndexes: [0] },
          { name: "raw", partitionIndexes: [9, 1] },
        ]),
        none: { markers: [] },
        ...(version >= 2
          ? {
              newTransactions: { markers: mark(5, 4).markers.map((row) => ({ ...row, transactionVersion: 2 })) },
              sameEpoch: { markers: mark(5, 4).markers.map((row) => ({ ...row, transactionVersion: 2 })) },
            }
          : {}),
      };
    },
  }),
  define({
    request: describeProducersRequest,
    response: describeProducersResponse,
    arrange: (response) => {
      for (const topic of response.topics) {
        for (const partition of topic.partitions) {
          partition.activeProducers.sort((a, b) => Number(a.producerId) - Number(b.producerId));
        }
      }
    },
    messages: () => {
      const query = (name: string, ...partitionIndexes: number[]) => ({ topics: [{ name, partitionIndexes }] });
      return {
        both: query("raw", 0, 1),
        unknownTopic: query("missing", 0),
        unknownPartition: query("raw", 9),
        invalidTopic: query("not a name", 0),
        twice: query("raw", 0, 0),
      };
    },
  }),
  define({
    request: describeLogDirsRequest,
    response: describeLogDirsResponse,
    arrange: (response) => {
      for (const result of response.results) {
        byName(result.topics);
        for (const topic of result.topics) topic.partitions.sort((a, b) => a.partitionIndex - b.partitionIndex);
      }
    },
    messages: () => ({
      all: { topics: null },
      none: { topics: [] },
      one: { topics: [{ topic: "raw", partitions: [0] }] },
      unknown: { topics: [{ topic: "missing", partitions: [0] }] },
    }),
  }),
  // log-directories.interop.test.ts tests these two with two directories.
  define({
    request: alterReplicaLogDirsRequest,
    response: alterReplicaLogDirsResponse,
    messages: (_, side) => {
      const move = (path: string, name = "raw", partitions = [0]) => ({
        dirs: [{ path, topics: [{ name, partitions }] }],
      });
      return {
        here: move(side.setup.logDirectory),
        elsewhere: move("/nowhere"),
        relative: move("data"),
        unknownTopic: move(side.setup.logDirectory, "missing"),
        unknownPartition: move(side.setup.logDirectory, "raw", [9]),
        tooLong: move(side.setup.logDirectory, "x".repeat(220)),
        none: { dirs: [] },
      };
    },
  }),
  define({
    request: assignReplicasToDirsRequest,
    response: assignReplicasToDirsResponse,
    listener: "controller",
    messages: (_, side) => {
      const topics = [{ topicId: side.topicId, partitions: [{ partitionIndex: 0 }] }];
      return {
        stale: { brokerId: 1, brokerEpoch: 999, directories: [{ id: unknownId, topics }] },
        unknownBroker: { brokerId: 7, brokerEpoch: 0, directories: [] },
      };
    },
  }),
  define({
    request: deleteTopicsRequest,
    response: deleteTopicsResponse,
    messages: (version, side) => {
      const remove = (...names: string[]) =>
        version >= 6
          ? { topics: names.map((name) => ({ name, topicId: zeroUuid })), timeoutMs: 10_000 }
          : { topicNames: names, timeoutMs: 10_000 };
      return {
        known: remove(`created-${version}`),
        unknown: remove("missing"),
        twice: remove("raw", "raw"),
        ...(version >= 6 ? { unknownId: { topics: [{ name: null, topicId: unknownId }], timeoutMs: 1000 } } : {}),
        ...(version >= 6 ? { both: { topics: [{ name: "raw", topicId: side.topicId }], timeoutMs: 1000 } } : {}),
      };
    },
  }),
];

const configurationCases: readonly Case<unknown, unknown>[] = [
  define({
    request: listConfigResourcesRequest,
    response: listConfigResourcesResponse,
    arrange: ({ configResources }) => {
      const key = ({ resourceType, resourceName }: (typeof configResources)[number]) =>
        `${resourceType} ${resourceName}`;
      configResources.sort((a, b) => (key(a) < key(b) ? -1 : 1));
    },
    messages: (version) => ({
      all: {},
      ...(version >= 1
        ? {
            groups: { resourceTypes: [32] },
            brokers: { resourceTypes: [4, 8] },
            unknownType: { resourceTypes: [2, 99] },
          }
        : {}),
    }),
  }),
];

/** Each version has its own group. Members join and leave, and invalid requests are refused. */
const groupCases: readonly Case<unknown, unknown>[] = [
  define({
    request: consumerGroupHeartbeatRequest,
    response: consumerGroupHeartbeatResponse,
    messages: (version, side) => {
      const beat = (memberId: string, memberEpoch: number, extra: object = {}, groupId = `beats-${version}`) => ({
        ...{ groupId, memberId, memberEpoch, ...extra },
      });
      const join = (memberId: string, extra: object = {}, groupId?: string) =>
        beat(
          memberId,
          0,
          { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ["raw"], topicPartitions: [], ...extra },
          groupId,
        );
      const owned = (...partitions: number[]) => ({ topicPartitions: [{ topicId: side.topicId, partitions }] });
      return {
        noGroup: beat("one", 1),
        leavesNoGroup: beat("one", -1),
        emptyGroup: join("one", {}, ""),
        withoutTimeout: join("one", { rebalanceTimeoutMs: -1 }),
        withPartitions: join("one", owned(0)),
        withoutPartitions: join("one", { topicPartitions: null }),
        withoutTopics: join("one", { subscribedTopicNames: null }),
        badEpoch: beat("one", -3),
        unnamedInstance: beat("one", -2),
        emptyInstance: join("one", { instanceId: "" }),
        emptyRack: join("one", { rackId: "" }),
        unknownAssignor: join("one", { serverAssignor: "sticky" }),
        emptyMember: beat("", 1),
        first: join("one"),
        firstAgain: beat("one", 2),
        second: join("two", { serverAssignor: "range", rackId: "r" }),
        firstReceives: beat("one", 2),
        firstLetsGo: beat("one", 2, owned(0)),
        firstMissedIt: beat("one", 2, owned(0)),
        secondGets: beat("two", 3),
        secondSendsAll: beat("two", 3, { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ["raw"], ...owned(1) }),
        behind: beat("one", 1),
        ahead: beat("one", 9),
        unknownMember: beat("three", 3),
        unknownLeaves: beat("three", -1),
        static: join("four", { instanceId: "i" }),
        sameInstance: join("five", { instanceId: "i" }),
        unknownInstance: beat("four", 4, { instanceId: "j" }),
        staticGoes: beat("four", -2, { instanceId: "i" }),
        staticReturns: join("five", { instanceId: "i" }),
        fencedInstance: beat("four", 4, { instanceId: "i" }),
        fencedLeaves: beat("four", -1, { instanceId: "i" }),
        staticLeaves: beat("five", -1, { instanceId: "i" }),
        unreadTopic: beat("two", 3, { subscribedTopicNames: ["missing"] }),
        secondLeaves: beat("two", -1),
        ...(version >= 1
          ? {
              withoutId: join(""),
              badRegex: join("six", { subscribedTopicRegex: "(" }),
              regex: join("six", { subscribedTopicNames: null, subscribedTopicRegex: "ra." }, "by-regex"),
            }
          : {}),
      };
    },
  }),
  define({
    request: consumerGroupDescribeRequest,
    response: consumerGroupDescribeResponse,
    arrange: (response) => {
      response.groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
      for (const group of response.groups) group.members.sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
    },
    messages: () => ({
      known: { groupIds: ["beats-0"] },
      operations: { groupIds: ["beats-1", "missing"], includeAuthorizedOperations: true },
      unnamed: { groupIds: [""] },
      none: { groupIds: [] },
    }),
  }),
];

/** Both listeners serve these. The second run sees the state that the first one has left, on both brokers. */
const onBoth = new Set(
  [
    createTopicsRequest,
    createPartitionsRequest,
    deleteTopicsRequest,
    describeConfigsRequest,
    incrementalAlterConfigsRequest,
  ].map((codec) => codec.apiKey),
);
const onController = [...ownCases.filter((row) => onBoth.has(row.request.apiKey)), ...partitionCases].map((row) => ({
  ...row,
  listener: "controller" as const,
}));
const cases: readonly Case<unknown, unknown>[] = [
  ...ownCases,
  ...classicGroupCases,
  ...groupCases,
  ...streamsGroupCases,
  ...shareGroupCases,
  ...shareFetchCases,
  ...configurationCases,
  ...transactionCases,
  ...shareStateCases,
  ...partitionCases,
  ...permissionCases,
  ...tokenCases,
  ...userCases,
  ...quotaCases,
  ...controllerCases,
  ...onController,
  ...laterUserCases,
  ...laterQuotaCases,
];

async function advertised(
  side: BrokerUnderTest,
  listener: "broker" | "controller",
): Promise<Map<number, { minVersion: number; maxVersion: number }>> {
  const connection = listener === "broker" ? side.connection : side.controller;
  const message = { clientSoftwareName: "raw", clientSoftwareVersion: "1" };
  const response = decodeMessage(apiVersionsResponse, 4, await connection.request(apiVersionsRequest, 4, message));
  assert.equal(response.errorCode, 0);
  return new Map(response.apiKeys.map((row) => [row.apiKey, row]));
}

for (const listener of ["broker", "controller"] as const) {
  test(`Samsa advertises all APIs and versions that Kafka advertises on the ${listener} listener`, async () => {
    const [ours, theirs] = [await advertised(sides[0], listener), await advertised(sides[1], listener)];
    for (const [key, row] of theirs) {
      const name = apis.find((api) => api.key === key)?.name;
      const own = ours.get(key);
      assert(own !== undefined && own.minVersion === row.minVersion && own.maxVersion >= row.maxVersion, `API ${name}`);
    }
  });
}

test("the protocol comparison with Apache Kafka covers every API of the broker listener", async () => {
  const rows = new Set([
    ...cases.map((row) => row.request.apiKey),
    apiVersionsRequest.apiKey,
    findCoordinatorRequest.apiKey,
  ]);
  const without = [...(await advertised(sides[1], "broker")).keys()].filter((key) => !rows.has(key));
  assert.deepEqual(without, []);
});

for (const row of cases) {
  test(`${row.request.name} on the ${row.listener ?? "broker"} listener gets Kafka's response in every version`, async (context) => {
    const versions = (await advertised(sides[1], row.listener ?? "broker")).get(row.request.apiKey);
    assert(versions !== undefined, "it is served");
    const lowest = Math.max(versions.minVersion, row.request.lowestVersion);
    for (let version = lowest; version <= versions.maxVersion; version++) {
      for (const name of Object.keys(row.messages(version, sides[0]))) {
        // Kafka's controller resigns after an unknown operation on the controller's listener.
        if (name === "badOperation" && row.listener === "controller") continue;
        await context.test(`${row.request.name} version ${version} gets Kafka's response: ${name}`, async () => {
          const [ours, theirs] = await Promise.all(sides.map((side) => query(row, version, name, side)));
          const verify =
            deliberate[`${row.request.name} ${name}${row.listener === "controller" ? " on the controller" : ""}`] ??
            assert.deepEqual;
          verify(ours, theirs);
        });
      }
    }
  });
}

/** Returns the comparable response, or that the connection was closed. In that case it opens a new one. */
async function query(
  row: Case<unknown, unknown>,
  version: number,
  name: string,
  side: BrokerUnderTest,
): Promise<unknown> {
  const message = row.messages(version, side)[name];
  assert(message !== undefined);
  const listener = row.listener === "controller" ? "controller" : "connection";
  const isEarly = (body: Buffer) => {
    const response = decodeMessage(row.response, version, body);
    return (coordinated.has(row.request.apiKey) && isLoading(response)) || row.isEarly?.(response, name) === true;
  };
  const deadlineMs = Date.now() + 30_000;
  let body: Buffer;
  try {
    do body = await side[listener].request(row.request, version, message as Encodable<unknown>);
    while (isEarly(body) && Date.now() < deadlineMs);
  } catch {
    side[listener] = await openRawConnection(listener === "controller" ? side.setup.controller : side.setup.bootstrap);
    return "the connection was closed";
  }
  const response = decodeMessage(row.response, version, body, { refuseTrailing: true });
  row.arrange?.(response);
  const { groupId = "" } = message as { readonly groupId?: string };
  const { memberId = "" } = response as { readonly memberId?: string };
  if (memberId !== "") side.memberIds.set(groupId, memberId);
  const { transactionalId = null } = message as { readonly transactionalId?: string | null };
  const { producerId = -1, producerEpoch = -1 } = response as Partial<Producer>;
  if (transactionalId !== null && producerId !== -1) side.producers.set(transactionalId, { producerId, producerEpoch });
  return comparable(response, row.request.apiKey === describeQuorumRequest.apiKey);
}

const coordinated: ReadonlySet<number> = new Set(
  [groupCases, classicGroupCases, streamsGroupCases, shareGroupCases, shareStateCases, transactionCases]
    .flat()
    .map(({ request }) => request.apiKey),
);

/**
 * Kafka's temporary errors while it requests a block of producer ids, loads a coordinator's partition, or ends a
 * transaction.
 */
function isLoading(response: unknown): boolean {
  const passing = [
    errorCode.COORDINATOR_LOAD_IN_PROGRESS,
    errorCode.NOT_COORDINATOR,
    errorCode.CONCURRENT_TRANSACTIONS,
  ];
  return passing.some((code) => new RegExp(`[eE]rrorCode":${code}\\b`).test(JSON.stringify(response)));
}

test("ApiVersions gets Kafka's response, including the features", async () => {
  for (let version = 0; version <= 4; version++) {
    const message = version >= 3 ? { clientSoftwareName: "raw", clientSoftwareVersion: "1.0" } : {};
    const [ours, theirs] = await Promise.all(
      sides.map(async (side) =>
        decodeMessage(
          apiVersionsResponse,
          version,
          await side.connection.request(apiVersionsRequest, version, message),
          { refuseTrailing: true },
        ),
      ),
    );
    assert(ours !== undefined && theirs !== undefined);
    for (const response of [ours, theirs]) {
      byName(response.supportedFeatures);
      byName(response.finalizedFeatures);
    }
    const rest = ({ apiKeys: _, ...response }: typeof ours) => comparable(response, false);
    assert.deepEqual(rest(ours), rest(theirs), `version ${version}`);
  }
});

test("ApiVersions with an invalid client name is rejected as by Kafka", async () => {
  const responses = await Promise.all(
    sides.map(async (side) => {
      const body = await side.connection.request(apiVersionsRequest, 4, {
        clientSoftwareName: "-bad-",
        clientSoftwareVersion: "",
      });
      return decodeMessage(apiVersionsResponse, 4, body).errorCode;
    }),
  );
  assert.deepEqual(responses, [42, 42]);
});

test("ApiVersions with an unknown version gets UNSUPPORTED_VERSION in version 0, with its supported versions", async () => {
  for (const listener of ["bootstrap", "controller"] as const) {
    const frames = await Promise.all(
      sides.map(async (side) => {
        const connection = await openRawConnection(side.setup[listener]);
        connection.sendBytes(Buffer.from("0000000e001200630000000700037261770000", "hex").subarray(0, 4 + 14));
        const frame = await connection.nextFrame();
        connection.close();
        return frame.toString("hex");
      }),
    );
    assert.equal(frames[0], frames[1], listener);
  }
});

/** Not compared with Apache Kafka, which returns COORDINATOR_NOT_AVAILABLE until its internal topics exist. */
test("FindCoordinator returns the only broker, in every version", async () => {
  const side = sides[0];
  const { minVersion, maxVersion } =
    (await advertised(side, "broker")).get(findCoordinatorRequest.apiKey) ?? assert.fail("not served");
  for (let version = minVersion; version <= maxVersion; version++) {
    const message = version >= 4 ? { keyType: 0, coordinatorKeys: ["g"] } : { key: "g" };
    const response = decodeMessage(
      findCoordinatorResponse,
      version,
      await side.connection.request(findCoordinatorRequest, version, message),
      { refuseTrailing: true },
    );
    const { errorCode, nodeId } = (version >= 4 ? response.coordinators[0] : response) ?? assert.fail("no answer");
    assert.deepEqual({ errorCode, nodeId }, { errorCode: 0, nodeId: 1 });
  }
});

const garbage: Record<string, Buffer> = {
  "a TLS hello": Buffer.from("16030100c8010000c40303", "hex"),
  "an HTTP request": Buffer.from("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"),
  "a frame larger than allowed": Buffer.from("7fffffff0000", "hex"),
  "a negative length": Buffer.from("ffffffff0000", "hex"),
  "an unknown API": Buffer.from("0000000a03e70000000000010000", "hex"),
  "an unsupported version": Buffer.from("0000000a000300630000000100000000", "hex").subarray(0, 14),
  "a request that ends too early": Buffer.from("0000000c0003000800000001000161ff".slice(0, 32), "hex"),
};

for (const [name, bytes] of Object.entries(garbage)) {
  test(`${name} closes only the sender's connection, on Samsa and on Apache Kafka`, async () => {
    for (const side of sides) {
      const connection = await openRawConnection(side.setup.bootstrap);
      connection.sendBytes(bytes);
      await connection.closed;
      assert.equal((await advertised(side, "broker")).size > 10, true);
    }
  });
}
