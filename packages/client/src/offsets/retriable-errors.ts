/** Which errors of partitions and groups are temporary. */
import { errorCode } from "@samsa/protocol";
import { KafkaError } from "../kafka-error.ts";
import type { GroupOffsetCommit } from "./group-identity.ts";

/** After these errors the member rejoins or gets a new epoch, and then a retry may succeed. */
const passingCodes: ReadonlySet<string> = new Set([
  "REBALANCE_IN_PROGRESS",
  "STALE_MEMBER_EPOCH",
  "ILLEGAL_GENERATION",
  "FENCED_MEMBER_EPOCH",
  "UNKNOWN_MEMBER_ID",
]);

export function isRetriableGroupError(error: unknown): boolean {
  return KafkaError.is(error) && passingCodes.has(error.code);
}

/**
 * Whether the error of one partition is temporary, as in Java's consumer. Missing permissions and corrupted records are
 * not.
 */
export function isRetriablePartitionError(error: unknown): error is KafkaError {
  if (!KafkaError.is(error) || error.code === "CORRUPT_MESSAGE") return false;
  return error.retriable || error.code === "UNKNOWN_SERVER_ERROR" || passingCodes.has(error.code);
}

/** The error of one partition in a response. A retry with the same fenced leader epoch would fail again. */
export function createPartitionError(code: number, what: string): KafkaError {
  const error = KafkaError.ofCode(code, what, null, "READ");
  const retriable = isRetriablePartitionError(error) && error.code !== "FENCED_LEADER_EPOCH";
  return new KafkaError(error.code, error.message, { retriable });
}

/**
 * Creates the error of a rejected commit. During a rebalance the commit can be retried. An expired generation is no
 * reason to give up either: the member either joins the next one, which may already have started, or loses its
 * partitions, and then `now` throws at the next try.
 */
export function createOffsetCommitError(
  code: number,
  what: string,
  { isAwaited, group }: GroupOffsetCommit,
): KafkaError {
  // A member whose group is lost rejoins. Earlier versions of the requests have the second code for that.
  const isGroupLost = code === errorCode.GROUP_ID_NOT_FOUND && group.generation >= 0;
  const error = KafkaError.ofCode(isGroupLost ? errorCode.ILLEGAL_GENERATION : code, what, null, {
    group: `READ on the group ${group.groupId}`,
    topic: "READ on the topic",
    "transactional id": "WRITE on the transactional id",
  });
  const isAmidRebalance = error.code === "REBALANCE_IN_PROGRESS" || error.code === "STALE_MEMBER_EPOCH";
  if (!isAmidRebalance && (isAwaited || !isRetriableGroupError(error))) return error;
  return new KafkaError(error.code, error.message, { retriable: true });
}
