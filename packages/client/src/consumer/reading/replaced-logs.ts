/**
 * Notices a log that has other records before a position than those that were read. A data directory that is restored
 * from a copy uses its topic ids, offsets and leader epochs again, so only the records show it.
 *
 * Invariant: records of a new fetch session are taken only after the last batch before them was read again and compared.
 * No session outlives its broker's process.
 */
import { messageOf } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { FetchResponse, FetchResponsePartitionData } from "@samsa/protocol/messages/fetch-response";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { findOriginalBatchCrc } from "./batches/batch-bounds.ts";
import { fetchOnce } from "./fetch-once.ts";
import type { FetchSession, FetchSessionPartition } from "./fetch-session.ts";
import type { ConsumedPartitionState } from "./partition-state.ts";

const responseMsMax = 30_000;
/** Other requests share the connection. */
const readsAtOnce = 16;
/** The batch is deleted or damaged. Apache Kafka responds with the last one if its remote storage fails. */
const unreadableCodes: ReadonlySet<string> = new Set([
  "OFFSET_OUT_OF_RANGE",
  "CORRUPT_MESSAGE",
  "UNKNOWN_SERVER_ERROR",
]);

interface LastBatch {
  /** The offset after the last record that was read. */
  readonly offset: number;
  readonly crc: number | undefined;
  /** The partition's `seeks`. A reset can lead to the same offset of another log. */
  readonly seeks: number;
}

export class ReplacedLogDetector {
  readonly #cluster: Cluster;
  readonly #warn: (message: string) => void;
  readonly #lastBatches = new WeakMap<ConsumedPartitionState, LastBatch>();
  /** The `identity` of the session in which each partition was compared. */
  readonly #compared = new WeakMap<ConsumedPartitionState, object>();
  readonly #notComparable = new WeakSet<ConsumedPartitionState>();
  /** Whether the cluster has ever opened a fetch session. A later response without one comes from a full cache. */
  #hasSessions = false;

  /** `warn` is called when reading continues although the log may be replaced. */
  constructor(cluster: Cluster, warn = (message: string): void => cluster.world.logger.warn(message)) {
    this.#warn = warn;
    this.#cluster = cluster;
  }

  /** Sets the CRC of the batch before the offset, as `crcBefore` has returned it in an earlier run. */
  expect(state: ConsumedPartitionState, offset: number, crc: number | undefined): void {
    this.#lastBatches.set(state, { offset, crc, seeks: state.seeks });
  }

  /** `offset` follows the last record that was taken. Returns undefined if the CRC of its batch is unknown. */
  crcBefore(state: ConsumedPartitionState, offset: number): number | undefined {
    const last = this.#lastBatches.get(state);
    return last?.offset === offset ? last.crc : state.findCurrentBatchCrc(offset - 1);
  }

  /** Called with the records that have moved the partition's fetch offset. */
  fetched(state: ConsumedPartitionState, offset: number, records: Buffer): void {
    try {
      this.expect(state, offset, findOriginalBatchCrc(records, offset - 1));
    } catch {
      // The reader of the records reports that they are corrupted.
      this.#lastBatches.delete(state);
    }
  }

  /**
   * Returns the partitions of the response that must not be taken, each with an error code: OFFSET_OUT_OF_RANGE if its
   * log is replaced, and a retriable one if that is still unknown. Never rejects.
   */
  async findErrors(response: FetchResponse, session: FetchSession): Promise<Map<FetchResponsePartitionData, number>> {
    this.#hasSessions ||= response.sessionId !== 0;
    const due: [FetchResponsePartitionData, FetchSessionPartition][] = [];
    for (const { topic, topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const requested = session.find(topic, topicId, data.partitionIndex);
        if (requested === undefined || this.#compared.get(requested.state) === session.identity) continue;
        // Without a session, each response has all partitions.
        if (response.sessionId === 0 && (!data.records?.length || this.#notComparable.has(requested.state))) continue;
        if (data.errorCode === errorCode.NONE && data.divergingEpoch.endOffset < 0) due.push([data, requested]);
      }
    }
    const errors = new Map<FetchResponsePartitionData, number>();
    const compareNext = async (): Promise<void> => {
      for (let next = due.pop(); next !== undefined; next = due.pop()) {
        const [data, requested] = next;
        const matches = await this.#matchesLog(requested);
        if (matches === true) this.#compared.set(requested.state, session.identity);
        else if (matches === false && !this.#hasSessions) this.#stopComparing(requested);
        else if (matches === false) {
          errors.set(data, errorCode.OFFSET_OUT_OF_RANGE);
          // The fetcher asks twice, and the next response of this session would leave out an idle partition.
          session.lost();
        } else if (data.records?.length) errors.set(data, errorCode.OFFSET_NOT_AVAILABLE);
      }
    };
    await Promise.all(Array.from({ length: Math.min(due.length, readsAtOnce) }, compareNext));
    return errors;
  }

  /** Compares at once, for callers that cannot wait for the next fetch session. Never rejects. */
  async isReplaced(state: ConsumedPartitionState): Promise<boolean> {
    const { requested, fetchOffset: offset } = state;
    if (!this.#hasSessions || requested === undefined || offset === undefined) return false;
    if (requested.session.isOpen && this.#compared.get(state) === requested.session.identity) return false;
    return (await this.#matchesLog({ ...requested, offset })) === false;
  }

  /**
   * Brokers that build their batches for each fetch have no fetch sessions. If their other CRCs counted as a replaced log,
   * the partition would be read again without end.
   */
  #stopComparing({ state, offset }: FetchSessionPartition): void {
    this.#notComparable.add(state);
    this.#warn(
      `The batch before offset ${offset} of ${state.name} has changed. Its broker offers no fetch session and may build batches anew, so reading continues. If its data directory was restored, reset the partition's offset.`,
    );
  }

  /** Resolves to undefined if the batch cannot be read now, as while it is loaded from remote storage. */
  async #matchesLog({ state, offset, topicId }: FetchSessionPartition): Promise<boolean | undefined> {
    const last = this.#lastBatches.get(state);
    if (last?.offset !== offset || last.seeks !== state.seeks || last.crc === undefined) return true;
    const from = { topic: state.topic, partition: state.partition, offset: offset - 1 };
    const deadline = new Deadline(this.#cluster.world.clock, responseMsMax);
    const options = {
      deadline,
      isReadCommitted: false,
      bytesMax: 1,
      isServerErrorFinal: true,
      ...(topicId !== undefined && { topicId }),
    };
    try {
      const { bytes } = await fetchOnce(this.#cluster, from, options);
      return bytes.length === 0 ? undefined : (findOriginalBatchCrc(bytes, from.offset) ?? last.crc) === last.crc;
    } catch (error) {
      if (KafkaError.is(error) && !unreadableCodes.has(error.code)) return undefined;
      // An unreadable batch must not hold up the records after it.
      if (!KafkaError.is(error) || error.code !== "OFFSET_OUT_OF_RANGE")
        this.#warn(
          `The offset ${from.offset} of ${state.name} cannot be read again, so a restore of its log would not be noticed: ${messageOf(error)}`,
        );
      return true;
    }
  }
}
