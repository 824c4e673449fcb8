/**
 * The APIs that a link can refuse partially: where their messages contain partitions, groups, transactional ids and
 * errors.
 */
import { type ApiName, apis, type MessageCodec } from "@samsa/protocol";
import { addOffsetsToTxnRequest } from "@samsa/protocol/messages/add-offsets-to-txn-request";
import { addOffsetsToTxnResponse } from "@samsa/protocol/messages/add-offsets-to-txn-response";
import { addPartitionsToTxnRequest } from "@samsa/protocol/messages/add-partitions-to-txn-request";
import { addPartitionsToTxnResponse } from "@samsa/protocol/messages/add-partitions-to-txn-response";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { consumerGroupHeartbeatRequest } from "@samsa/protocol/messages/consumer-group-heartbeat-request";
import { consumerGroupHeartbeatResponse } from "@samsa/protocol/messages/consumer-group-heartbeat-response";
import { deleteRecordsRequest } from "@samsa/protocol/messages/delete-records-request";
import { deleteRecordsResponse } from "@samsa/protocol/messages/delete-records-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { txnOffsetCommitRequest } from "@samsa/protocol/messages/txn-offset-commit-request";
import { txnOffsetCommitResponse } from "@samsa/protocol/messages/txn-offset-commit-response";

/** A decoded message, by field name. */
export type Fields = { [name: string]: unknown };

/** The field names on the path to the partitions. */
export interface PartitionFields {
  readonly topics: string;
  readonly partitions: string;
  /** Omitted if partitions are plain numbers. */
  readonly index?: string;
}

export interface RefusableApi {
  readonly request: MessageCodec<object>;
  readonly response: MessageCodec<object>;
  /** Omitted if single partitions cannot be refused. */
  readonly partitions?: {
    readonly request: PartitionFields;
    readonly response: Required<PartitionFields> & { readonly error: string };
    /** The response fields of a refused partition apart from its error. */
    readonly nothing?: Fields;
  };
  /** Returns the group or transactional id of the request. */
  readonly owner?: (request: Fields) => unknown;
  /** Returns the response if the owner is refused. */
  readonly refuse?: (request: Fields, errorCode: number) => Fields;
}

const errorCodeAlone = (_request: Fields, errorCode: number): Fields => ({ errorCode });
const group = ({ groupId }: Fields) => groupId;
const transaction = ({ transactionalId }: Fields) => transactionalId;
const byIndex = { topics: "topics", partitions: "partitions", index: "partitionIndex" };
const inResponse = { ...byIndex, error: "errorCode" };

const table = {
  API_VERSIONS: { request: apiVersionsRequest, response: apiVersionsResponse },
  METADATA: { request: metadataRequest, response: metadataResponse },
  SASL_HANDSHAKE: { request: saslHandshakeRequest, response: saslHandshakeResponse },
  SASL_AUTHENTICATE: { request: saslAuthenticateRequest, response: saslAuthenticateResponse },
  PRODUCE: {
    request: produceRequest,
    response: produceResponse,
    partitions: {
      request: { topics: "topicData", partitions: "partitionData", index: "index" },
      response: { topics: "responses", partitions: "partitionResponses", index: "index", error: "errorCode" },
      nothing: { baseOffset: -1 },
    },
  },
  FETCH: {
    request: fetchRequest,
    response: fetchResponse,
    partitions: {
      request: { topics: "topics", partitions: "partitions", index: "partition" },
      response: { topics: "responses", partitions: "partitions", index: "partitionIndex", error: "errorCode" },
      nothing: { highWatermark: -1, lastStableOffset: -1, abortedTransactions: null, records: Buffer.alloc(0) },
    },
  },
  LIST_OFFSETS: {
    request: listOffsetsRequest,
    response: listOffsetsResponse,
    partitions: { request: byIndex, response: inResponse, nothing: { timestamp: -1, offset: -1 } },
  },
  DELETE_RECORDS: {
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,
    partitions: { request: byIndex, response: inResponse, nothing: { lowWatermark: -1 } },
  },
  OFFSET_COMMIT: {
    request: offsetCommitRequest,
    response: offsetCommitResponse,
    partitions: { request: byIndex, response: inResponse },
    owner: group,
  },
  TXN_OFFSET_COMMIT: {
    request: txnOffsetCommitRequest,
    response: txnOffsetCommitResponse,
    partitions: { request: byIndex, response: inResponse },
    owner: group,
  },
  ADD_PARTITIONS_TO_TXN: {
    request: addPartitionsToTxnRequest,
    response: addPartitionsToTxnResponse,
    partitions: {
      request: { topics: "v3AndBelowTopics", partitions: "partitions" },
      response: {
        topics: "resultsByTopicV3AndBelow",
        partitions: "resultsByPartition",
        index: "partitionIndex",
        error: "partitionErrorCode",
      },
    },
    owner: ({ v3AndBelowTransactionalId }: Fields) => v3AndBelowTransactionalId,
  },
  OFFSET_FETCH: {
    request: offsetFetchRequest,
    response: offsetFetchResponse,
    owner: ({ groups }: Fields) => (groups as Fields[])[0]?.groupId,
    refuse: ({ groups }: Fields, errorCode: number) => ({
      groups: (groups as Fields[]).map(({ groupId }) => ({ groupId, errorCode })),
    }),
  },
  FIND_COORDINATOR: {
    request: findCoordinatorRequest,
    response: findCoordinatorResponse,
    owner: ({ coordinatorKeys }: Fields) => (coordinatorKeys as string[])[0],
    refuse: ({ coordinatorKeys }: Fields, errorCode: number) => ({
      coordinators: (coordinatorKeys as string[]).map((key) => ({ key, errorCode, nodeId: -1, host: "", port: -1 })),
    }),
  },
  JOIN_GROUP: { request: joinGroupRequest, response: joinGroupResponse, owner: group, refuse: errorCodeAlone },
  SYNC_GROUP: { request: syncGroupRequest, response: syncGroupResponse, owner: group, refuse: errorCodeAlone },
  HEARTBEAT: { request: heartbeatRequest, response: heartbeatResponse, owner: group, refuse: errorCodeAlone },
  CONSUMER_GROUP_HEARTBEAT: {
    request: consumerGroupHeartbeatRequest,
    response: consumerGroupHeartbeatResponse,
    owner: group,
    refuse: errorCodeAlone,
  },
  STREAMS_GROUP_HEARTBEAT: {
    request: streamsGroupHeartbeatRequest,
    response: streamsGroupHeartbeatResponse,
    owner: group,
    refuse: errorCodeAlone,
  },
  INIT_PRODUCER_ID: {
    request: initProducerIdRequest,
    response: initProducerIdResponse,
    owner: transaction,
    refuse: (_request: Fields, errorCode: number) => ({ errorCode, producerId: -1, producerEpoch: -1 }),
  },
  ADD_OFFSETS_TO_TXN: {
    request: addOffsetsToTxnRequest,
    response: addOffsetsToTxnResponse,
    owner: transaction,
    refuse: errorCodeAlone,
  },
  END_TXN: { request: endTxnRequest, response: endTxnResponse, owner: transaction, refuse: errorCodeAlone },
} satisfies Partial<Record<ApiName, RefusableApi>>;

export type RefusableName = keyof typeof table;

const byKey = new Map<number, { readonly name: RefusableName; readonly api: RefusableApi }>();
for (const { key, name } of apis)
  if (name in table) byKey.set(key, { name: name as RefusableName, api: table[name as RefusableName] });

export function refusableApi(key: number): { readonly name: RefusableName; readonly api: RefusableApi } | undefined {
  return byKey.get(key);
}
