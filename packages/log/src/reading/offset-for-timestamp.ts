/** ListOffsets for a partition: by timestamp, or by one of the special timestamps. */
import { decodeOffsetFromTimestamp, errorCode, type Int64, ProtocolError } from "@samsa/protocol";
import { asFileSystemError, formatErrorWithStack, isClosedFileError } from "../files/storage-error.ts";
import type { OffsetForTimestampResult, SpecialTimestamp } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";
import {
  findOffsetByTimestamp,
  findOffsetOfMaxTimestamp,
  findRecordAtOffset,
  type TimestampedOffset,
} from "./timestamp-search.ts";

/** Never rejects; errors are returned as error codes. */
export function offsetForTimestamp(
  state: PartitionLogState,
  timestamp: Int64 | SpecialTimestamp,
): Promise<OffsetForTimestampResult> {
  return search(state, timestamp).catch((error: unknown) => {
    const { name, context } = state;
    context.world.logger.error("search by timestamp failed", { partition: name, problem: formatErrorWithStack(error) });
    return notFound(errorCode.UNKNOWN_SERVER_ERROR);
  });
}

async function search(
  state: PartitionLogState,
  timestamp: Int64 | SpecialTimestamp,
): Promise<OffsetForTimestampResult> {
  if (state.isClosed || state.failure !== undefined) return notFound(errorCode.KAFKA_STORAGE_ERROR);
  switch (timestamp) {
    case "earliest":
    case "earliestLocal": {
      const offset = timestamp === "earliest" ? state.logStartOffset : state.localStartOffset;
      return found({ offset, timestamp: -1, leaderEpoch: state.epochs.epochOfOffset(offset) });
    }
    case "latest":
      return found({ offset: state.logEndOffset, timestamp: -1, leaderEpoch: state.epochs.latestEpoch });
    case "latestTiered":
    case "earliestPendingUpload":
      // The remote storage layer serves these.
      return notFound(errorCode.NONE);
  }
  const { truncations } = state;
  try {
    const result = found(await findRecord(state, timestamp));
    return state.isClosed ? notFound(errorCode.KAFKA_STORAGE_ERROR) : result;
  } catch (error) {
    // The search has read files that are no longer part of the log.
    if (truncations !== state.truncations && !state.isClosed) return search(state, timestamp);
    if (error instanceof ProtocolError) return notFound(errorCode.CORRUPT_MESSAGE);
    const failure = asFileSystemError(error);
    // The segment was removed meanwhile; the new search does not include it.
    if (isClosedFileError(failure) && !state.isClosed) return search(state, timestamp);
    state.fail(failure);
    return notFound(errorCode.KAFKA_STORAGE_ERROR);
  }
}

function findRecord(
  state: PartitionLogState,
  timestamp: Int64 | "maxTimestamp",
): Promise<TimestampedOffset | undefined> {
  if (timestamp === "maxTimestamp") return findOffsetOfMaxTimestamp(state);
  const offset = decodeOffsetFromTimestamp(timestamp);
  return offset === undefined ? findOffsetByTimestamp(state, timestamp) : findRecordAtOffset(state, offset);
}

function found(match: TimestampedOffset | undefined): OffsetForTimestampResult {
  return match === undefined ? notFound(errorCode.NONE) : { error: 0, ...match };
}

function notFound(error: number): OffsetForTimestampResult {
  return { error, offset: -1, timestamp: -1, leaderEpoch: -1 };
}
