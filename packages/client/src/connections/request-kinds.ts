/** Classifies requests by how long a healthy broker may hold them, and by whether they may be sent again. */
import { apiKey } from "@samsa/protocol";

export type RequestKind =
  /** Idempotent. The broker responds at once, or after the request's `maxWaitMs`. */
  | "prompt"
  /** Idempotent. The broker may wait for replicas, a disk or an object store. */
  | "slow"
  /** Idempotent. The broker waits for the other members of a group. */
  | "rebalance"
  | "not idempotent";

const promptKeys: readonly number[] = [
  apiKey.API_VERSIONS,
  apiKey.METADATA,
  apiKey.FIND_COORDINATOR,
  apiKey.FETCH,
  apiKey.OFFSET_FOR_LEADER_EPOCH,
  apiKey.HEARTBEAT,
  apiKey.CONSUMER_GROUP_HEARTBEAT,
  apiKey.SHARE_GROUP_HEARTBEAT,
  apiKey.STREAMS_GROUP_HEARTBEAT,
  apiKey.BROKER_HEARTBEAT,
  apiKey.VOTE,
  apiKey.BEGIN_QUORUM_EPOCH,
  apiKey.END_QUORUM_EPOCH,
  apiKey.FETCH_SNAPSHOT,
];

/** Epochs or sequence numbers make the writes among them idempotent, or they set a value. */
const slowKeys: readonly number[] = [
  apiKey.SASL_HANDSHAKE,
  apiKey.SASL_AUTHENTICATE,
  apiKey.OFFSET_FETCH,
  apiKey.OFFSET_COMMIT,
  apiKey.LEAVE_GROUP,
  apiKey.SHARE_FETCH,
  apiKey.SHARE_ACKNOWLEDGE,
  apiKey.INIT_PRODUCER_ID,
  apiKey.ADD_PARTITIONS_TO_TXN,
  apiKey.ADD_OFFSETS_TO_TXN,
  apiKey.TXN_OFFSET_COMMIT,
  apiKey.END_TXN,
  apiKey.WRITE_TXN_MARKERS,
  apiKey.ALTER_PARTITION,
  apiKey.ALLOCATE_PRODUCER_IDS,
  apiKey.ASSIGN_REPLICAS_TO_DIRS,
  apiKey.INITIALIZE_SHARE_GROUP_STATE,
  apiKey.READ_SHARE_GROUP_STATE,
  apiKey.READ_SHARE_GROUP_STATE_SUMMARY,
  apiKey.WRITE_SHARE_GROUP_STATE,
  apiKey.READ_KEY,
];

const kinds: ReadonlyMap<number, RequestKind> = new Map<number, RequestKind>([
  ...promptKeys.map((key) => [key, "prompt"] as const),
  ...slowKeys.map((key) => [key, "slow"] as const),
  [apiKey.JOIN_GROUP, "rebalance"],
  [apiKey.SYNC_GROUP, "rebalance"],
  // The sender knows whether its batches have sequence numbers.
  [apiKey.PRODUCE, "not idempotent"],
]);

export function requestKindOf(request: { readonly apiKey: number; readonly name: string }): RequestKind {
  return kinds.get(request.apiKey) ?? (/^List|Describe/.test(request.name) ? "slow" : "not idempotent");
}
