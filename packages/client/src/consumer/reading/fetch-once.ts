/**
 * Reads from a partition once, without waiting for more records, for callers that need a part of the log and do not
 * follow it.
 */
import { errorCode } from "@samsa/protocol";
import { loadCodecs } from "@samsa/protocol/records";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import { importClientModule } from "../../import-client-module.ts";
import { KafkaError } from "../../kafka-error.ts";
import { requirePartitionLeader } from "../../offsets/list-offsets.ts";
import { createPartitionError } from "../../offsets/retriable-errors.ts";
import type { TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import { FetchedRecords } from "../fetched-records.ts";
import type { AbortedTransaction } from "./batches/complete-batches.ts";
import { sendFetchRequest, sessionlessFetchPartitions } from "./fetch-request.ts";

export interface FetchOnceOptions {
  readonly deadline: Deadline;
  readonly isReadCommitted: boolean;
  /** The first batch is complete, even if it is larger. */
  readonly bytesMax: number;
  /** Only the topic with this id is read, not another one of the same name. */
  readonly topicId?: string;
  /** The read rejects with FENCED_LEADER_EPOCH if the leader has a later epoch. */
  readonly currentLeaderEpoch?: number;
  /** The read rejects at once with the partition's UNKNOWN_SERVER_ERROR, which is retried by default. */
  readonly isServerErrorFinal?: boolean;
  /** The broker first syncs records that have no other replica. */
  readonly isDurable?: boolean;
}

export interface FetchOnceResult {
  /** Complete batches, possibly followed by the beginning of one more. The first one may begin before the offset. */
  readonly bytes: Buffer;
  /** The aborted transactions with records in the response. Empty unless only committed records are read. */
  readonly aborted: readonly AbortedTransaction[];
  /** The records in these bytes, starting at the offset. */
  readonly records: FetchedRecords;
  readonly lastStableOffset: number;
}

const noBytes = Buffer.alloc(0);

/** Rejects with OFFSET_OUT_OF_RANGE if the offset is not in the log. */
export function fetchOnce(
  cluster: Cluster,
  from: TopicPartitionOffset,
  options: FetchOnceOptions,
): Promise<FetchOnceResult> {
  const name = `${from.topic}-${from.partition}`;
  return cluster.persist(`reading ${name}`, options.deadline, async () => {
    const { id } = await cluster.topic(from.topic, options.deadline);
    if (cluster.isOld) await cluster.refresh(options.deadline);
    const broker = requirePartitionLeader(cluster, from.topic, from.partition);
    const { bytesMax, isReadCommitted, deadline, topicId = id, currentLeaderEpoch = -1 } = options;
    const { api, message } = sendFetchRequest(
      sessionlessFetchPartitions({ ...from, topicId, leaderEpoch: -1, currentLeaderEpoch }),
      {
        waitMsMax: 0,
        bytesMin: 0,
        bytesMax,
        partitionBytesMax: bytesMax,
        isReadCommitted,
        rack: "",
        isDurable: options.isDurable === true,
      },
    );
    const response = await cluster.send({ broker }, api, message, { deadline });
    await importClientModule(async () => loadCodecs(response));
    const { errorCode: error, responses } = response;
    const partitionResponse = responses[0]?.partitions[0];
    if (options.isServerErrorFinal === true && partitionResponse?.errorCode === errorCode.UNKNOWN_SERVER_ERROR)
      throw new KafkaError("UNKNOWN_SERVER_ERROR", `reading ${name} failed in the broker`, { retriable: false });
    const code = error === errorCode.NONE ? (partitionResponse?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR) : error;
    if (code !== errorCode.NONE) throw createPartitionError(code, `reading ${name}`);
    const bytes = partitionResponse?.records ?? noBytes;
    const aborted = (partitionResponse?.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
      producerId: Number(producerId),
      firstOffset: Number(firstOffset),
    }));
    const records = new FetchedRecords(name, bytes, from.offset, { aborted });
    return { bytes, aborted, records, lastStableOffset: Number(partitionResponse?.lastStableOffset) };
  });
}
