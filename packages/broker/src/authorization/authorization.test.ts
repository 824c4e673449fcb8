/**
 * Every served API requires the same permissions as in Kafka (facts/acl-operations.jsonl), and is refused as in Kafka.
 *
 * To add an API, add requests to `requests` that need each of its permissions.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { type ApiName, errorByCode, errorCode, type MessageCodec } from "@samsa/protocol";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import { addPartitionsToTxnResponse } from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { deleteTopicsRequest } from "@samsa/protocol/messages/delete-topics-request";
import { deleteTopicsResponse } from "@samsa/protocol/messages/delete-topics-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { FaultInjector } from "../faults/fault-injector.ts";
import type { ListenerRole } from "../handlers/client-connection.ts";
import { handlersByListenerRole } from "../handlers/handler-tables.ts";
import { buildTestBatch, type TestNode, withTestNode } from "../node/test-node.ts";
import type { Authorizer } from "./authorizer.ts";

interface Row {
  readonly api: ApiName;
  readonly role?: ListenerRole;
  readonly version: number;
  /** A function gets the id of the topic `t`. */
  readonly request: object | ((topicId: string) => object);
  /** The errors for a client without any permission; empty if the response leaves items out instead. */
  readonly refused: readonly (keyof typeof errorCode)[];
}

const [topic, cluster, group, transaction, withoutLogin] = [
  "TOPIC_AUTHORIZATION_FAILED",
  "CLUSTER_AUTHORIZATION_FAILED",
  "GROUP_AUTHORIZATION_FAILED",
  "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
  "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
] as const;

const fetchedTopics = [{ topic: "t", partitions: [{ partition: 0, partitionMaxBytes: 1000 }] }];
const resources = [
  { resourceType: 2, resourceName: "t", configs: [{ name: "retention.ms", value: "1" }] },
  { resourceType: 4, resourceName: "1", configs: [{ name: "log.retention.ms", value: "1" }] },
  { resourceType: 32, resourceName: "g", configs: [{ name: "consumer.session.timeout.ms", value: "50000" }] },
];
const quotas = [{ entity: [{ entityType: "user", entityName: "u" }], ops: [{ key: "producer_byte_rate", value: 1 }] }];
const newTopics = [{ name: "new", numPartitions: 1, replicationFactor: 1 }];
const marker = { producerId: 1, topics: [{ name: "t", partitionIndexes: [0] }] };
const partitions = [{ partitionIndex: 0 }];

const inTransaction = { transactionalId: "x", producerId: 1, producerEpoch: 0 };
const addedByClient = {
  v3AndBelowTransactionalId: "x",
  v3AndBelowProducerId: 1,
  v3AndBelowProducerEpoch: 0,
  v3AndBelowTopics: [{ name: "t", partitions: [0] }],
};

const requests: readonly Row[] = [
  { api: "ADD_OFFSETS_TO_TXN", version: 4, request: { ...inTransaction, groupId: "g" }, refused: [transaction] },
  { api: "ADD_PARTITIONS_TO_TXN", version: 3, request: addedByClient, refused: [transaction] },
  { api: "ADD_PARTITIONS_TO_TXN", version: 5, request: { transactions: [] }, refused: [cluster] },
  { api: "ALTER_CLIENT_QUOTAS", version: 1, request: { entries: quotas }, refused: [cluster] },
  { api: "ALTER_CONFIGS", version: 2, request: { resources }, refused: [topic, cluster, group] },
  { api: "ALTER_PARTITION_REASSIGNMENTS", version: 1, request: { topics: [] }, refused: [cluster] },
  { api: "RECOVER_TOPICS", version: 0, request: { topics: null, validateOnly: true }, refused: [cluster] },
  { api: "EXPORT_METADATA", version: 0, request: {}, refused: [cluster] },
  { api: "HOLD_FOR_BACKUP", version: 0, request: { topics: [] }, refused: [cluster] },
  { api: "FIND_SLOWEST_GROUPS", version: 0, request: { topics: ["t"] }, refused: [topic] },
  {
    api: "READ_KEY",
    version: 0,
    request: { topic: "t", recordsMax: 1, partitions: [{ partition: 0 }] },
    refused: [topic],
  },
  { api: "APPEND_TO_KEYS", version: 0, request: { topic: "t", appends: [{ partition: 0 }] }, refused: [topic] },
  { api: "RESTORE_METADATA", version: 0, request: {}, refused: [cluster] },
  { api: "RESTORE_RECORDS", version: 0, request: {}, refused: [cluster] },
  {
    api: "ALTER_USER_SCRAM_CREDENTIALS",
    version: 0,
    request: { deletions: [{ name: "a", mechanism: 1 }], upsertions: [] },
    refused: [cluster],
  },
  { api: "DESCRIBE_USER_SCRAM_CREDENTIALS", version: 0, request: { users: null }, refused: [cluster] },
  { api: "ALTER_REPLICA_LOG_DIRS", version: 2, request: dirs(), refused: [cluster] },
  { api: "ADD_RAFT_VOTER", version: 1, request: {}, refused: [cluster] },
  { api: "ALLOCATE_PRODUCER_IDS", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "BEGIN_QUORUM_EPOCH", role: "controller", version: 1, request: {}, refused: [cluster] },
  { api: "END_QUORUM_EPOCH", role: "controller", version: 1, request: {}, refused: [cluster] },
  { api: "FETCH_SNAPSHOT", role: "controller", version: 1, request: {}, refused: [cluster] },
  { api: "UPDATE_RAFT_VOTER", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "VOTE", role: "controller", version: 2, request: {}, refused: [cluster] },
  { api: "ALTER_PARTITION", role: "controller", version: 3, request: {}, refused: [cluster] },
  { api: "REPORT_REPLICA_LOGS", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "ASSIGN_REPLICAS_TO_DIRS", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "BROKER_HEARTBEAT", role: "controller", version: 2, request: {}, refused: [cluster] },
  { api: "BROKER_REGISTRATION", role: "controller", version: 4, request: {}, refused: [cluster] },
  { api: "CONTROLLER_REGISTRATION", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "ENVELOPE", role: "controller", version: 0, request: {}, refused: [cluster] },
  { api: "CREATE_ACLS", version: 3, request: { creations: [{}] }, refused: [cluster] },
  { api: "CREATE_PARTITIONS", version: 3, request: { topics: [{ name: "t", count: 2 }] }, refused: [topic] },
  { api: "CREATE_TOPICS", version: 7, request: { topics: newTopics }, refused: [topic] },
  { api: "DELETE_ACLS", version: 3, request: { filters: [{}] }, refused: [cluster] },
  { api: "CREATE_DELEGATION_TOKEN", version: 3, request: {}, refused: [withoutLogin] },
  { api: "RENEW_DELEGATION_TOKEN", version: 2, request: {}, refused: [withoutLogin] },
  { api: "EXPIRE_DELEGATION_TOKEN", version: 2, request: {}, refused: [withoutLogin] },
  { api: "DESCRIBE_DELEGATION_TOKEN", version: 3, request: {}, refused: [withoutLogin] },
  { api: "DELETE_RECORDS", version: 2, request: { topics: [{ name: "t", partitions }] }, refused: [topic] },
  { api: "DELETE_TOPICS", version: 6, request: { topics: [{ name: "none" }] }, refused: [topic] },
  { api: "DESCRIBE_ACLS", version: 3, request: {}, refused: [cluster] },
  { api: "DESCRIBE_CLIENT_QUOTAS", version: 1, request: { components: [] }, refused: [cluster] },
  { api: "DESCRIBE_CLUSTER", version: 2, request: { includeClusterAuthorizedOperations: true }, refused: [] },
  { api: "DESCRIBE_CLUSTER", role: "controller", version: 2, request: { endpointType: 2 }, refused: [cluster] },
  { api: "DESCRIBE_CONFIGS", version: 4, request: { resources }, refused: [topic, cluster, group] },
  { api: "DESCRIBE_LOG_DIRS", version: 5, request: { topics: null }, refused: [cluster] },
  {
    api: "DESCRIBE_PRODUCERS",
    version: 0,
    request: { topics: [{ name: "t", partitionIndexes: [0] }] },
    refused: [topic],
  },
  { api: "DESCRIBE_QUORUM", version: 2, request: {}, refused: [cluster] },
  { api: "DESCRIBE_TRANSACTIONS", version: 0, request: { transactionalIds: ["x"] }, refused: [transaction] },
  { api: "ELECT_LEADERS", version: 2, request: { topicPartitions: null }, refused: [cluster] },
  { api: "END_TXN", version: 5, request: inTransaction, refused: [transaction] },
  { api: "DESCRIBE_TOPIC_PARTITIONS", version: 0, request: { topics: [{ name: "t" }] }, refused: [topic] },
  { api: "FETCH", version: 12, request: { topics: fetchedTopics }, refused: [topic] },
  { api: "FETCH", version: 12, request: { replicaId: 2, topics: fetchedTopics }, refused: [topic] },
  { api: "FIND_COORDINATOR", version: 6, request: { keyType: 0, coordinatorKeys: ["g"] }, refused: [group] },
  { api: "FIND_COORDINATOR", version: 6, request: { keyType: 1, coordinatorKeys: ["x"] }, refused: [transaction] },
  { api: "FIND_COORDINATOR", version: 6, request: { keyType: 2, coordinatorKeys: ["s"] }, refused: [cluster] },
  { api: "INCREMENTAL_ALTER_CONFIGS", version: 1, request: { resources }, refused: [topic, cluster, group] },
  {
    api: "INCREMENTAL_ALTER_CONFIGS",
    role: "controller",
    version: 1,
    request: { resources },
    refused: [topic, cluster, group],
  },
  {
    api: "INCREMENTAL_ALTER_CONFIGS",
    role: "controller",
    version: 1,
    request: { resources: [{ resourceType: 8, resourceName: "1", configs: [] }] },
    refused: [cluster],
  },
  { api: "INIT_PRODUCER_ID", version: 5, request: { transactionalId: null }, refused: [cluster] },
  { api: "INIT_PRODUCER_ID", version: 5, request: { transactionalId: "x" }, refused: [transaction] },
  { api: "LIST_CONFIG_RESOURCES", version: 1, request: {}, refused: [cluster] },
  {
    api: "LIST_OFFSETS",
    version: 11,
    request: { replicaId: -1, topics: [{ name: "t", partitions }] },
    refused: [topic],
  },
  { api: "LIST_PARTITION_REASSIGNMENTS", version: 0, request: { topics: null }, refused: [cluster] },
  { api: "LIST_TRANSACTIONS", version: 2, request: {}, refused: [] },
  { api: "METADATA", version: 10, request: { topics: [{ name: "auto" }] }, refused: [topic] },
  { api: "METADATA", version: 10, request: { topics: null, includeClusterAuthorizedOperations: true }, refused: [] },
  {
    api: "OFFSET_FOR_LEADER_EPOCH",
    version: 4,
    request: { topics: [{ topic: "t", partitions: [{ partition: 0 }] }] },
    refused: [topic],
  },
  { api: "REMOVE_RAFT_VOTER", version: 0, request: {}, refused: [cluster] },
  { api: "UNREGISTER_BROKER", version: 0, request: { brokerId: 7 }, refused: [cluster] },
  { api: "UNREGISTER_CONTROLLER", version: 0, request: { controllerId: 7 }, refused: [cluster] },
  { api: "UPDATE_FEATURES", version: 2, request: { featureUpdates: [] }, refused: [cluster] },
  { api: "PRODUCE", version: 12, request: produced("t"), refused: [topic] },
  { api: "PRODUCE", version: 12, request: producedInTransaction(), refused: [transaction] },
  { api: "WRITE_TXN_MARKERS", version: 2, request: { markers: [marker] }, refused: [cluster] },
  // FindCoordinator has created the groups' topic by now, and the first of these two requests creates a group that
  // reads a topic.
  { api: "CONSUMER_GROUP_HEARTBEAT", version: 1, request: joinGroup(), refused: [group] },
  { api: "CONSUMER_GROUP_DESCRIBE", version: 1, request: { groupIds: ["g"] }, refused: [group] },
  { api: "STREAMS_GROUP_HEARTBEAT", version: 0, request: joinStreamsGroup(), refused: [group] },
  { api: "STREAMS_GROUP_DESCRIBE", version: 0, request: { groupIds: ["s"] }, refused: [group] },
  { api: "STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE", version: 0, request: { groupId: "s" }, refused: [group] },
  { api: "SHARE_GROUP_HEARTBEAT", version: 1, request: joinShareGroup(), refused: [group] },
  { api: "SHARE_GROUP_DESCRIBE", version: 1, request: { groupIds: ["q"] }, refused: [group] },
  { api: "DESCRIBE_SHARE_GROUP_OFFSETS", version: 1, request: describeShareOffsets(), refused: [group] },
  {
    api: "ALTER_SHARE_GROUP_OFFSETS",
    version: 0,
    request: { groupId: "q", topics: [{ topicName: "t", partitions: [{ partitionIndex: 0, startOffset: 0 }] }] },
    refused: [group],
  },
  {
    api: "DELETE_SHARE_GROUP_OFFSETS",
    version: 0,
    request: { groupId: "q", topics: [{ topicName: "t" }] },
    refused: [group],
  },
  { api: "LIST_GROUPS", version: 5, request: {}, refused: [] },
  { api: "DESCRIBE_GROUPS", version: 6, request: { groups: ["g"] }, refused: [group] },
  { api: "JOIN_GROUP", version: 9, request: { groupId: "g" }, refused: [group] },
  { api: "SYNC_GROUP", version: 4, request: { groupId: "g" }, refused: [group] },
  { api: "HEARTBEAT", version: 4, request: { groupId: "g" }, refused: [group] },
  { api: "LEAVE_GROUP", version: 5, request: { groupId: "g" }, refused: [group] },
  {
    api: "OFFSET_COMMIT",
    version: 9,
    request: { groupId: "h", topics: [{ name: "t", partitions }] },
    refused: [group],
  },
  { api: "OFFSET_FETCH", version: 9, request: { groups: [{ groupId: "h", topics: null }] }, refused: [group] },
  {
    api: "OFFSET_DELETE",
    version: 0,
    request: { groupId: "h", topics: [{ name: "t", partitions }] },
    refused: [group],
  },
  { api: "TXN_OFFSET_COMMIT", version: 4, request: transactionOffsets(), refused: [transaction] },
  { api: "DELETE_GROUPS", version: 2, request: { groupsNames: ["h"] }, refused: [group] },
  { api: "SHARE_FETCH", version: 2, request: shareFetch, refused: [group] },
  { api: "SHARE_ACKNOWLEDGE", version: 2, request: { groupId: "g", memberId: "m" }, refused: [group] },
  { api: "GET_TELEMETRY_SUBSCRIPTIONS", version: 0, request: {}, refused: [] },
  { api: "PUSH_TELEMETRY", version: 0, request: { metrics: Buffer.alloc(0) }, refused: ["INVALID_REQUEST"] },
  { api: "INITIALIZE_SHARE_GROUP_STATE", version: 0, request: shareState(), refused: [cluster] },
  { api: "READ_SHARE_GROUP_STATE", version: 0, request: shareState(), refused: [cluster] },
  { api: "READ_SHARE_GROUP_STATE_SUMMARY", version: 1, request: shareState(), refused: [cluster] },
  { api: "WRITE_SHARE_GROUP_STATE", version: 1, request: shareState(), refused: [cluster] },
  { api: "DELETE_SHARE_GROUP_STATE", version: 0, request: shareState(), refused: [cluster] },
];

/**
 * Permissions that Kafka needs only in versions, or for features, that are not served here, and those that need an
 * authenticated client (`handlers/tokens/tokens.test.ts`) or a session (`share-groups/share-fetch.slow.test.ts`).
 */
const notChecked: ReadonlySet<string> = new Set([
  "INIT_PRODUCER_ID TWO_PHASE_COMMIT TRANSACTIONAL_ID",
  "CREATE_DELEGATION_TOKEN CREATE_TOKENS USER",
  "DESCRIBE_DELEGATION_TOKEN DESCRIBE DELEGATION_TOKEN",
  "DESCRIBE_DELEGATION_TOKEN DESCRIBE_TOKENS USER",
  "SHARE_ACKNOWLEDGE READ TOPIC",
]);

function dirs() {
  return { dirs: [{ path: "/data", topics: [{ name: "t", partitions: [0] }] }] };
}

function joinGroup() {
  const member = { groupId: "g", memberId: "m", memberEpoch: 0, rebalanceTimeoutMs: 1000, topicPartitions: [] };
  return { ...member, subscribedTopicNames: ["t"] };
}

function joinShareGroup() {
  return { groupId: "q", memberId: "m", memberEpoch: 0, subscribedTopicNames: ["t"] };
}

function describeShareOffsets() {
  return { groups: [{ groupId: "q", topics: [{ topicName: "t", partitions: [0] }] }] };
}

/** With a state store whose changelog topic is missing. */
function joinStreamsGroup() {
  const member = { groupId: "s", memberId: "m", memberEpoch: 0, rebalanceTimeoutMs: 1000, processId: "p" };
  const subtopology = {
    subtopologyId: "0",
    sourceTopics: ["t"],
    stateChangelogTopics: [{ name: "s-store-changelog" }],
  };
  const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  return { ...member, ...tasks, topology: { epoch: 0, subtopologies: [subtopology] } };
}

function transactionOffsets() {
  return { transactionalId: "x", groupId: "h", topics: [{ name: "t", partitions }] };
}

function shareFetch(topicId: string) {
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }];
  return { groupId: "g", memberId: "m", maxRecords: 1, maxBytes: 1000, topics, forgottenTopicsData: [] };
}

function shareState() {
  return { groupId: "g", topics: [{ topicId: "AAAAAAAAAAAAAAAAAAAAAQ", partitions: [{ partition: 0 }] }] };
}

function produced(name: string) {
  return {
    transactionalId: null,
    acks: 1,
    topicData: [{ name, partitionData: [{ index: 0, records: buildTestBatch("a") }] }],
  };
}

function producedInTransaction() {
  const records = buildRecordBatch({
    records: [{ timestamp: 1000, key: null, value: Buffer.from("a") }],
    producerId: 1,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  });
  return { transactionalId: "x", acks: 1, topicData: [{ name: "t", partitionData: [{ index: 0, records }] }] };
}

interface Check {
  readonly resource: string;
  readonly operation: string;
  readonly anyOf?: string;
  readonly silent?: boolean;
}

const kafkaChecks: ReadonlyMap<string, readonly Check[]> = new Map([
  ...readFileSync(new URL("../../../protocol/facts/acl-operations.jsonl", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .map(({ api, checks }) => [api, checks] as const),
  // Samsa's own.
  ["RECOVER_TOPICS", [{ resource: "CLUSTER", operation: "CREATE" }]],
  ["EXPORT_METADATA", ["CLUSTER_ACTION", "DESCRIBE"].map((operation) => ({ resource: "CLUSTER", operation }))],
  ["REPORT_REPLICA_LOGS", [{ resource: "CLUSTER", operation: "CLUSTER_ACTION" }]],
  ["HOLD_FOR_BACKUP", [{ resource: "CLUSTER", operation: "CLUSTER_ACTION" }]],
  ["FIND_SLOWEST_GROUPS", [{ resource: "TOPIC", operation: "DESCRIBE" }]],
  ["READ_KEY", [{ resource: "TOPIC", operation: "READ" }]],
  ["APPEND_TO_KEYS", ["WRITE", "READ"].map((operation) => ({ resource: "TOPIC", operation }))],
  ["RESTORE_METADATA", ["CLUSTER_ACTION", "ALTER"].map((operation) => ({ resource: "CLUSTER", operation }))],
  ["RESTORE_RECORDS", [{ resource: "CLUSTER", operation: "CLUSTER_ACTION" }]],
]);

async function send({ connect, node }: TestNode, { api, role, version, request }: Row): Promise<object> {
  const file = api.toLowerCase().replaceAll("_", "-");
  const codec = async (kind: string): Promise<MessageCodec<object>> => {
    const exported = Object.values(await import(`@samsa/protocol/messages/${file}-${kind}`));
    return exported.find((each) => typeof each === "object") as MessageCodec<object>;
  };
  const client = await connect(role);
  const topicId = node.inspect()?.image.topics.topic("t")?.id ?? "";
  const message = typeof request === "function" ? request(topicId) : request;
  const response = await client.call(await codec("request"), await codec("response"), version, message);
  client.frames.close();
  return response;
}

const errorFields: ReadonlySet<string> = new Set(["errorCode", "partitionErrorCode"]);

/** The names of all errors in a response. */
function errorsIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null || Buffer.isBuffer(value)) return [];
  return Object.entries(value).flatMap(([field, inner]) =>
    errorFields.has(field) && inner !== errorCode.NONE ? [errorByCode(inner).name] : errorsIn(inner),
  );
}

/** Runs `body` with a node whose authorizer can be changed. */
async function withAuthorizer(body: (node: TestNode, rule: { allows: Authorizer["allows"] }) => Promise<void>) {
  const rule: { allows: Authorizer["allows"] } = { allows: () => true };
  const authorizer: Authorizer = { allows: (...args) => rule.allows(...args) };
  await withTestNode((node) => body(node, rule), { authorizer });
}

/** These are not authorized, since the client is not authenticated yet. */
const beforeLogin: ReadonlySet<string> = new Set(["API_VERSIONS", "SASL_HANDSHAKE", "SASL_AUTHENTICATE"]);

test("the authorization tests include a request for every supported API", () => {
  for (const role of ["broker", "controller"] as const) {
    const served = [...handlersByListenerRole[role].values()]
      .map(({ name }) => name)
      .filter((name) => !beforeLogin.has(name));
    const tried = new Set<string>(requests.map(({ api }) => api));
    assert.deepEqual(
      served.filter((name) => !tried.has(name)),
      [],
      role,
    );
  }
});

test("a client without ACLs gets Kafka's authorization errors, and listings omit the resources that it may not describe", async () => {
  await withAuthorizer(async (node, rule) => {
    await node.createTopic("t");
    rule.allows = () => false;
    for (const row of requests) {
      const errors = new Set(errorsIn(await send(node, row)));
      assert.deepEqual(errors, new Set(row.refused), `${row.api} on the ${row.role ?? "broker"}'s listener`);
    }
    rule.allows = () => true;
    const client = await node.connect();
    const { topics } = await client.call(metadataRequest, metadataResponse, 12, { topics: null });
    assert.deepEqual(
      topics.map(({ name }) => name),
      ["t"],
      "nothing was created or deleted",
    );
  });
});

/** Adds the topic `t` to the transaction `x`, so that describing `x` needs a permission for `t`, too. */
async function openTransaction(node: TestNode): Promise<void> {
  const client = await node.connect();
  await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, { keyType: 1, coordinatorKeys: ["x"] });
  const init = { transactionalId: "x", transactionTimeoutMs: 60_000 };
  const { producerId } = await client.call(initProducerIdRequest, initProducerIdResponse, 5, init);
  const addition = { ...addedByClient, v3AndBelowProducerId: producerId };
  await client.call(addPartitionsToTxnRequest, addPartitionsToTxnResponse, 3, addition);
  client.frames.close();
}

test("each API checks all the permissions that Kafka checks", async () => {
  await withAuthorizer(async (node, rule) => {
    await node.createTopic("t");
    await openTransaction(node);
    /** Checks logged with another API's name, or as a denial that Kafka does not log. */
    const misreported: string[] = [];
    for (const [api, rows] of Map.groupBy(requests, (row) => row.api)) {
      const checks = kafkaChecks.get(api) ?? assert.fail(api);
      const nameOf = ({ operation, resource }: Check) => `${api} ${operation} ${resource}`;
      // If one of several permissions is sufficient, the others are checked only after a denial.
      const alternatives = new Set(checks.filter(({ anyOf, silent }) => anyOf && silent).map(nameOf));
      const silent = new Set(checks.filter((check) => check.silent).map(nameOf));
      const requested = new Set<string>();
      rule.allows = ({ requestName }, operation, resource, purpose = "use") => {
        const name = `${api} ${operation} ${resource.type}`;
        requested.add(name);
        if (requestName !== api || (silent.has(name) && purpose === "use"))
          misreported.push(`${name} (${requestName})`);
        return !alternatives.has(name);
      };
      for (const row of rows) await send(node, row);
      const missing = checks.map(nameOf).filter((name) => !requested.has(name) && !notChecked.has(name));
      assert.deepEqual(missing, []);
    }
    assert.deepEqual(misreported, []);
  });
});

test("without DESCRIBE, responses reveal neither a topic's name nor its id", async () => {
  await withAuthorizer(async (node, rule) => {
    await node.createTopic("open");
    await node.createTopic("secret");
    const topicId = node.node.inspect()?.image.topics.topic("secret")?.id ?? assert.fail();
    rule.allows = (_requester, _operation, { type, name }) => type === "TOPIC" && name !== "secret";
    const client = await node.connect();
    const seen = async (version: number, topics: { name: string | null; topicId?: string }[] | null) => {
      const response = await client.call(metadataRequest, metadataResponse, version, { topics });
      return response.topics.map((each) => [each.errorCode, each.name]);
    };
    assert.deepEqual(await seen(12, null), [[0, "open"]]);
    assert.deepEqual(await seen(12, [{ name: null, topicId }]), [[errorCode.TOPIC_AUTHORIZATION_FAILED, null]]);
    const named = [{ name: "open" }, { name: "secret" }];
    const both = [
      [0, "open"],
      [errorCode.TOPIC_AUTHORIZATION_FAILED, "secret"],
    ];
    assert.deepEqual(await seen(11, named), both);
    const deletion = { topics: [{ name: null, topicId }] };
    const { responses } = await client.call(deleteTopicsRequest, deleteTopicsResponse, 6, deletion);
    assert.deepEqual(
      responses.map((each) => [each.errorCode, each.name, each.topicId]),
      [[errorCode.TOPIC_AUTHORIZATION_FAILED, null, topicId]],
    );
  });
});

test("CreateTopics without DESCRIBE_CONFIGS returns neither the configuration nor the partition count", async () => {
  await withAuthorizer(async (node, rule) => {
    rule.allows = (_requester, operation) => operation === "CREATE";
    const client = await node.connect();
    const { topics } = await client.call(createTopicsRequest, createTopicsResponse, 7, { topics: newTopics });
    const [created] = topics;
    assert.equal(created?.errorCode, errorCode.NONE);
    assert.equal(created.topicConfigErrorCode, errorCode.TOPIC_AUTHORIZATION_FAILED);
    assert.deepEqual([created.numPartitions, created.configs], [-1, []]);
  });
});

test("Produce appends to authorized topics although other topics of the request are denied", async () => {
  await withAuthorizer(async (node, rule) => {
    await node.createTopic("open");
    await node.createTopic("closed");
    rule.allows = (_requester, _operation, { name }) => name === "open";
    const client = await node.connect();
    const topicData = [...produced("closed").topicData, ...produced("open").topicData];
    const { responses } = await client.call(produceRequest, produceResponse, 12, { ...produced("open"), topicData });
    assert.deepEqual(
      responses.map(({ name, partitionResponses }) => [name, partitionResponses[0]?.errorCode]),
      [
        ["closed", errorCode.TOPIC_AUTHORIZATION_FAILED],
        ["open", errorCode.NONE],
      ],
    );
  });
});

test("an injected error replaces the authorization error of each API, and is refused for APIs without one", async () => {
  const faults = new FaultInjector();
  const body = async (node: TestNode): Promise<void> => {
    await node.createTopic("t");
    const rows = requests.filter(({ role }) => role === undefined);
    const isDenied = ({ refused }: Row) => refused.some((name) => name.endsWith("AUTHORIZATION_FAILED"));
    for (const row of rows) {
      const inject = () => faults.inject({ api: row.api, error: "REQUEST_TIMED_OUT" });
      if (!rows.some((each) => each.api === row.api && isDenied(each))) {
        assert.throws(inject, /error is not supported/, row.api);
        continue;
      }
      using fault = inject();
      const errors = [...new Set(errorsIn(await send(node, row)))];
      assert.deepEqual(
        [row.api, errors, fault.count],
        [row.api, ...(isDenied(row) ? [["REQUEST_TIMED_OUT"], 1] : [[], 0])],
      );
    }
    assert.deepEqual([...(node.node.inspect()?.image.topics.byName.keys() ?? [])], ["t"]);
  };
  await withTestNode(body, { faults });
});
