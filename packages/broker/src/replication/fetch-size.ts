/**
 * The bytes that a follower requests for each partition. One fetch is in flight at a time, so on a long link this size
 * limits the throughput of a partition.
 */

/** A Samsa leader returns no more for a partition, and Linux's default send buffer holds no more. */
const grownBytesMax = 4 * 1024 * 1024;
/** Records of the other partitions wait for a fetch, so on a slow link it stays small. */
const fetchMsMax = 500;

export interface CompletedFetch {
  /** The bytes of records in the response, for each partition. */
  readonly partitionBytes: readonly number[];
  readonly durationMs: number;
}

export interface FetchSizeLimits {
  /** `replica.fetch.max.bytes` */
  readonly partitionBytesMax: number;
  /** `replica.fetch.response.max.bytes` */
  readonly responseBytesMax: number;
}

/** Returns the size for the next fetch: at least `partitionBytesMax`, and at most twice `currentBytes`. */
export function nextPartitionFetchBytes(currentBytes: number, fetch: CompletedFetch, limits: FetchSizeLimits): number {
  // A response has whole batches, so a full partition can be far below its limit.
  const fullCount = fetch.partitionBytes.filter((bytes) => bytes > currentBytes / 2).length;
  if (fullCount === 0) return currentBytes;
  const bytesInTime = (currentBytes * fetchMsMax) / fetch.durationMs;
  // Partitions with a backlog leave room for one more, or they would delay the others for several fetches.
  const shareBytes = limits.responseBytesMax / (fullCount + 1);
  const bytes = Math.min(2 * currentBytes, grownBytesMax, bytesInTime, shareBytes);
  return Math.max(limits.partitionBytesMax, Math.floor(bytes));
}
