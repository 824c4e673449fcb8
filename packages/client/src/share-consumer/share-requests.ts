/** ShareFetch and ShareAcknowledge in the form of each version, and their responses. */
import { errorCode } from "@samsa/protocol";
import { shareAcknowledgeRequest } from "@samsa/protocol/messages/share-acknowledge-request";
import { shareAcknowledgeResponse } from "@samsa/protocol/messages/share-acknowledge-response";
import { shareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import {
  type ShareFetchResponsePartitionData,
  shareFetchResponse,
} from "@samsa/protocol/messages/share-fetch-response";
import { loadCodecs } from "@samsa/protocol/records";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { type PartitionWithTopicId, topicIdPartitionKey } from "../consumer/group/epochs/partitions-by-id.ts";
import { importClientModule } from "../import-client-module.ts";
import { KafkaError } from "../kafka-error.ts";
import type { ShareConsumerSettings } from "./share-consumer-options.ts";
import type { ShareSessionFetchRequest, ShareSessionRequest } from "./share-session.ts";

const acknowledgeApi = { request: shareAcknowledgeRequest, response: shareAcknowledgeResponse };
const fetchApi = { request: shareFetchRequest, response: shareFetchResponse };
/** From this version on brokers can renew locks, and can limit the number of records exactly. */
const renewVersion = 2;
const acquireModes = { batch_optimized: 0, record_limit: 1 } as const;
/** The timeout of a request, in addition to the time that the broker may wait for records. */
const responseMsMax = 30_000;

/** After these errors the records are no longer locked for this member, so the acknowledgements are not retried. */
export const lockLostErrorCodes: ReadonlySet<string> = new Set([
  "NOT_LEADER_OR_FOLLOWER",
  "FENCED_LEADER_EPOCH",
  "UNKNOWN_TOPIC_OR_PARTITION",
  "UNKNOWN_TOPIC_ID",
]);

/** The broker no longer has the session, or expects another epoch. */
export const shareSessionErrorCodes: ReadonlySet<string> = new Set([
  "SHARE_SESSION_NOT_FOUND",
  "INVALID_SHARE_SESSION_EPOCH",
]);
/** The acknowledgements of a partition that is missing in the response have failed. Java's consumer does the same. */
export const missingPartitionError: KafkaError = new KafkaError(
  "INVALID_RECORD_STATE",
  "the broker's response does not contain the partition",
);

export interface ShareRequestContext {
  readonly cluster: Cluster;
  readonly settings: ShareConsumerSettings;
  readonly broker: number;
  readonly memberId: string;
  readonly deadline: Deadline;
}

/**
 * The errors of acknowledgements, by partition; undefined where they were accepted. A partition that is missing was not
 * processed.
 */
type AckResults = ReadonlyMap<string, KafkaError | undefined>;

export interface ShareAcknowledgeResult {
  readonly errors: AckResults;
  /** The duration of a lock; 0 if the broker does not report it. */
  readonly lockMs: number;
}

export interface ShareFetchResult extends ShareAcknowledgeResult {
  readonly partitions: ReadonlyMap<string, ShareFetchResponsePartitionData>;
}

/** Rejects with a KafkaError if the session or the whole request is rejected. */
export async function sendShareFetch(
  context: ShareRequestContext,
  session: ShareSessionFetchRequest,
  { waitMs: waitMsMax, recordsWanted }: { readonly waitMs: number; readonly recordsWanted: number | undefined },
): Promise<ShareFetchResult> {
  const { cluster, settings, broker, memberId, deadline } = context;
  const { group: groupId } = settings;
  const isLimited = recordsWanted !== undefined && recordsWanted < settings.recordsMax;
  const recordsMax = isLimited ? recordsWanted : settings.recordsMax;
  // Before Kafka 4.2 such a fetch still acquires whole batches.
  const acquireMode = isLimited ? "record_limit" : settings.acquireMode;
  const api = settings.acquireMode === "record_limit" ? { ...fetchApi, lowestVersion: renewVersion } : fetchApi;
  const response = await cluster.send(
    { broker },
    api,
    (version) => ({
      groupId,
      memberId,
      shareSessionEpoch: session.shareSessionEpoch,
      topics: session.topics,
      forgottenTopicsData: session.forgottenTopicsData,
      maxWaitMs: waitMsMax,
      minBytes: settings.fetchBytesMin,
      maxBytes: settings.fetchBytesMax,
      maxRecords: recordsMax,
      batchSize: recordsMax,
      shareAcquireMode: acquireModes[version >= renewVersion ? acquireMode : "batch_optimized"],
    }),
    { deadline, purpose: `fetches of consumer ${settings.number}`, requestTimeoutMs: waitMsMax + responseMsMax },
  );
  checkWhole(response, "ShareFetch");
  await importClientModule(async () => loadCodecs(response));
  const partitions = new Map<string, ShareFetchResponsePartitionData>();
  const errors = new Map<string, KafkaError | undefined>();
  for (const { topicId, partitions: ofTopic } of response.responses)
    for (const data of ofTopic) {
      const key = topicIdPartitionKey({ topicId, partition: data.partitionIndex });
      partitions.set(key, data);
      errors.set(key, errorOfCode(data.acknowledgeErrorCode, data.acknowledgeErrorMessage));
    }
  return { partitions, errors, lockMs: response.acquisitionLockTimeoutMs };
}

/** Rejects like `sendShareFetch`. A renewal needs Kafka 4.2. */
export async function sendShareAcknowledge(
  { cluster, settings, broker, memberId, deadline }: ShareRequestContext,
  session: ShareSessionRequest,
  { isRenewal = false }: { readonly isRenewal?: boolean } = {},
): Promise<ShareAcknowledgeResult> {
  const response = await cluster.send(
    { broker },
    isRenewal ? { ...acknowledgeApi, lowestVersion: renewVersion } : acknowledgeApi,
    (version) => ({
      groupId: settings.group,
      memberId,
      ...session,
      ...(version >= renewVersion ? { isRenewAck: isRenewal } : {}),
    }),
    { deadline, purpose: `fetches of consumer ${settings.number}` },
  );
  checkWhole(response, "ShareAcknowledge");
  const errors = new Map(
    response.responses.flatMap(({ topicId, partitions }) =>
      partitions.map(
        ({ partitionIndex: partition, errorCode: code, errorMessage }) =>
          [topicIdPartitionKey({ topicId, partition }), errorOfCode(code, errorMessage)] as const,
      ),
    ),
  );
  return { errors, lockMs: response.acquisitionLockTimeoutMs };
}

function errorOfCode(code: number, message: string | null): KafkaError | undefined {
  return code === errorCode.NONE ? undefined : KafkaError.ofCode(code, "an acknowledgement", message, "READ");
}

function checkWhole(
  response: { readonly errorCode: number; readonly errorMessage: string | null },
  what: string,
): void {
  if (response.errorCode !== errorCode.NONE)
    throw KafkaError.ofCode(response.errorCode, what, response.errorMessage, "READ");
}

/** Returns undefined if the acknowledgements of the partition were accepted. */
export function findAcknowledgementError(
  { errors }: ShareAcknowledgeResult,
  partition: PartitionWithTopicId,
): KafkaError | undefined {
  const key = topicIdPartitionKey(partition);
  return errors.has(key) ? errors.get(key) : missingPartitionError;
}
