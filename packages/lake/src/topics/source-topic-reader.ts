/** Reads the committed records of a topic from given offsets on, a limited part at a time. */
import { type Kafka, KafkaError } from "@samsa/client";
import {
  Deadline,
  fetchEpochEndOffsets,
  fetchOnce,
  findEndOfLastOffsetGap,
  findOriginalBatchCrc,
  type RawRecord,
} from "@samsa/client/internals";
import { scaledBudget, sleep } from "@samsa/env";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { LakeError } from "../lake-error.ts";
import type { TableSourceTopic } from "../table/table-metadata.ts";
import type { RecordDecoder } from "../values/record-decoder.ts";
import type { OffsetRangesByPartition, PartitionPosition, PartitionPositions } from "./positions.ts";

export interface TopicReadResult {
  readonly records: readonly DecodedRecord[];
  /** The next offset of each partition that was read. */
  readonly offsets: ReadonlyMap<number, number>;
  /** For the partitions in which compaction has removed records: the end of the last such offsets. */
  readonly gapEnds: ReadonlyMap<number, number>;
  /** The same offsets, each with the CRC of its last batch. */
  readonly positions?: PartitionPositions;
}

type FetchResponse = Awaited<ReturnType<typeof fetchOnce>>;

interface PartitionRead {
  readonly partition: number;
  readonly position: PartitionPosition;
  readonly records: readonly DecodedRecord[];
  readonly gapEnd: number | undefined;
}

export interface TopicReadOptions {
  readonly decoder: Pick<RecordDecoder, "prepare" | "decode">;
  /** Returns true if the record must not be decoded, for example because it has written the record's row. */
  readonly scan?: (partition: number, record: RawRecord) => boolean;
  /** Lowers the limit of one commit. */
  readonly rows?: number;
  /**
   * The table's offsets, if it reads records again. Below them the read waits for remote storage, and ends at a damaged
   * batch without an error.
   */
  readonly appliedOffsets?: ReadonlyMap<number, number>;
}

/** The limits of one commit. Decoded records take several times their size. */
const rowsMax = 100_000;
const bytesMax = 32 * 1024 * 1024;
/** A record of a few bytes can have thousands of fields with default values. */
const fieldBytes = 16;
const requestBytes = { min: 64 * 1024, max: 4 * 1024 * 1024 };
const responseMsMax = 30_000;
const startOffsetsMsMax = 5000;
/** The client repeats a request after a storage error, so that can end as a timeout of any step. */
const storageCodes: readonly string[] = ["KAFKA_STORAGE_ERROR", "TIMED_OUT"];
/** A broker responds without records while it waits for remote storage. */
export const emptyReads = { max: 20, pauseMs: 250 };

export function emptyReadError(topic: string, partition: number | undefined, offset: number | undefined): Error {
  return new Error(
    `The broker returns no records of ${topic}-${partition} at offset ${offset}, which is below the end offset. Remote storage may be unavailable; see the broker's log.`,
  );
}

export class SourceTopicReader {
  readonly #kafka: Kafka;
  readonly #topic: TableSourceTopic;
  /** The position of each partition that was last read or checked. `isUnchecked` if the leader returned no records. */
  readonly #seen = new Map<number, PartitionPosition & { readonly isUnchecked?: boolean }>();

  constructor(kafka: Kafka, topic: TableSourceTopic) {
    this.#kafka = kafka;
    this.#topic = topic;
  }

  /** Rejects with `LakeError` if the topic was deleted, and with `KafkaError`. */
  async ranges(): Promise<OffsetRangesByPartition> {
    const { records } = this.#kafka.admin();
    const partitions = await this.partitions();
    const [starts, ends] = await Promise.all([
      records.offsets(partitions, "earliest"),
      records.offsets(partitions, "latest", { isolation: "read_committed" }),
    ]);
    return new Map(
      partitions.map(({ partition }, index) => {
        const [start, end] = [starts[index], ends[index]];
        if (start?.error !== undefined || end?.error !== undefined) throw start?.error ?? end?.error;
        return [partition, { start: start?.offset ?? 0, end: end?.offset ?? 0, leaderEpoch: end?.leaderEpoch ?? -1 }];
      }),
    );
  }

  /** Rejects like `ranges`. */
  async partitions(): Promise<readonly { readonly topic: string; readonly partition: number }[]> {
    const { topic: name, topicId } = this.#topic;
    const [topic] = await this.#kafka.admin().topics.describe([name]);
    if (topic === undefined || topic.error !== undefined) throw topic?.error ?? new Error(`${name} is missing`);
    if (topic.id !== topicId) throw new LakeError("missing", `The topic ${name} was deleted and created again.`);
    return topic.partitions.map(({ partition }) => ({ topic: name, partition }));
  }

  /** The first offset with at least this timestamp, in each partition that has one. Rejects like `ranges`. */
  offsetsAt(timestampMs: number): Promise<ReadonlyMap<number, number>> {
    // Negative timestamps have special meanings.
    return this.#listOffsets(Math.max(0, timestampMs), "offset");
  }

  /** The log start offset of each partition. Rejects like `ranges`. */
  startOffsets(): Promise<ReadonlyMap<number, number>> {
    return this.#listOffsets("earliest", "offset");
  }

  /** Like `startOffsets`, but never rejects: a table can be created or emptied while partitions are offline. */
  async availableStartOffsets(): Promise<ReadonlyMap<number, number>> {
    const { topics, records } = this.#kafka.admin();
    const { topic, topicId } = this.#topic;
    const options = { timeoutMs: startOffsetsMsMax };
    const [described] = await topics.describe([topic], options).catch(() => []);
    if (described?.error !== undefined || described?.id !== topicId) return new Map();
    // A timeout ends the whole call, so each leader gets its own.
    const calls = Array.from(Map.groupBy(described.partitions, ({ leader }) => leader).values(), (led) => {
      const partitions = led.map(({ partition }) => ({ topic, partition }));
      return records.offsets(partitions, "earliest", options).catch(() => []);
    });
    const found = (await Promise.all(calls)).flat();
    return new Map(found.flatMap((each) => (each.error === undefined ? [[each.partition, each.offset]] : [])));
  }

  /** The latest timestamp of each partition that has one. Rejects like `ranges`. */
  maxTimestamps(): Promise<ReadonlyMap<number, number>> {
    return this.#listOffsets("max-timestamp", "timestamp");
  }

  async #listOffsets(
    at: number | "earliest" | "max-timestamp",
    field: "offset" | "timestamp",
  ): Promise<ReadonlyMap<number, number>> {
    const values = new Map<number, number>();
    const partitions = await this.partitions();
    try {
      for (const found of await this.#kafka.admin().records.offsets(partitions, at)) {
        if (found.error !== undefined) throw found.error;
        if (found.offset >= 0) values.set(found.partition, found[field]);
      }
    } catch (error) {
      if (at === "earliest" || !KafkaError.is(error) || !storageCodes.includes(error.code)) throw error;
      const message = `The search by timestamp in ${this.#topic.topic} fails. Remote storage may be unavailable or damaged; see the broker's log.`;
      throw new KafkaError(error.code, message, { cause: error });
    }
    return values;
  }

  /** The value of a topic setting. Rejects with `KafkaError`. */
  async config(key: string): Promise<string> {
    const resource = { type: "topic", name: this.#topic.topic } as const;
    const [described] = await this.#kafka.admin().configs.describe([resource], { keys: [key] });
    if (described?.error !== undefined) throw described.error;
    return described?.configs[0]?.value ?? "";
  }

  /** Rejects with `KafkaError`. */
  async brokerCount(): Promise<number> {
    return (await this.#kafka.admin().cluster.describe()).brokers.length;
  }

  /**
   * Returns where the leader epochs of those positions end that are from earlier leaders. Rejects with `KafkaError`, with
   * FENCED_LEADER_EPOCH if the ranges are outdated.
   */
  async epochEnds(
    positions: PartitionPositions,
    ranges: OffsetRangesByPartition,
  ): Promise<ReadonlyMap<number, number>> {
    const queries = Array.from(positions).flatMap(([partition, { leaderEpoch }]) => {
      const currentLeaderEpoch = ranges.get(partition)?.leaderEpoch ?? -1;
      return leaderEpoch >= 0 && leaderEpoch < currentLeaderEpoch
        ? [{ partition, leaderEpoch, currentLeaderEpoch }]
        : [];
    });
    if (queries.length === 0) return new Map();
    const { cluster } = this.#kafka;
    return fetchEpochEndOffsets(cluster, this.#topic.topic, queries, new Deadline(cluster.world.clock, responseMsMax));
  }

  /**
   * Resolves to false if the leader of the position's epoch has another batch before the position, and to undefined if it
   * returns no records. Only `retries` asks again then, because that reads remote storage. Rejects like `epochEnds`.
   */
  async matchesLog(
    partition: number,
    position: PartitionPosition,
    { retries }: { readonly retries: boolean },
  ): Promise<boolean | undefined> {
    const { offset, leaderEpoch, crc } = position;
    const seen = this.#seen.get(partition);
    const isSeen = seen?.offset === offset && seen.leaderEpoch === leaderEpoch && seen.crc === crc;
    if (crc === undefined || (isSeen && seen.isUnchecked !== true)) return true;
    if (isSeen && !retries) return undefined;
    const bytes = await this.#batchBefore(partition, position);
    if (bytes !== undefined && (findOriginalBatchCrc(bytes, offset - 1) ?? crc) !== crc) return false;
    const isUnchecked = bytes?.length === 0;
    this.#seen.set(partition, { ...position, isUnchecked });
    return isUnchecked ? undefined : true;
  }

  /** Adds the CRC to a position that no read has ended at. Rejects like `epochEnds`. */
  async withBatchCrc(partition: number, position: PartitionPosition): Promise<PartitionPosition> {
    const bytes = await this.#batchBefore(partition, position);
    const found = { ...position, crc: bytes && findOriginalBatchCrc(bytes, position.offset - 1) };
    this.#seen.set(partition, found);
    return found;
  }

  /** Resolves to undefined if the batch is damaged, or deleted by retention. The table does not need its records. */
  async #batchBefore(partition: number, { offset, leaderEpoch }: PartitionPosition): Promise<Buffer | undefined> {
    const { cluster } = this.#kafka;
    const { topic, topicId } = this.#topic;
    const request = { topicId, currentLeaderEpoch: leaderEpoch, isReadCommitted: false, bytesMax: 1 };
    const deadline = new Deadline(cluster.world.clock, responseMsMax);
    try {
      return (await fetchOnce(cluster, { topic, partition, offset: offset - 1 }, { ...request, deadline })).bytes;
    } catch (error) {
      if (KafkaError.is(error) && ["CORRUPT_MESSAGE", "OFFSET_OUT_OF_RANGE"].includes(error.code)) return undefined;
      throw error;
    }
  }

  /** Reads from the leaders of the positions' epochs. Rejects like `epochEnds`, or with the error of `decoder`. */
  async read(from: PartitionPositions, { rows = rowsMax, ...options }: TopicReadOptions): Promise<TopicReadResult> {
    const bytes = scaledBudget(this.#kafka.cluster.world, bytesMax);
    const share = { rows: Math.ceil(Math.min(rows, rowsMax) / from.size), bytes: Math.ceil(bytes / from.size) };
    const parts = await Promise.all(
      Array.from(from, ([partition, position]) => this.#readPart(partition, position, share, options)),
    );
    for (const { partition, position } of parts) this.#seen.set(partition, position);
    return {
      records: parts.flatMap(({ records }) => records),
      offsets: new Map(parts.map(({ partition, position }) => [partition, position.offset])),
      positions: new Map(parts.map(({ partition, position }) => [partition, position])),
      gapEnds: new Map(parts.flatMap(({ partition, gapEnd }) => (gapEnd === undefined ? [] : [[partition, gapEnd]]))),
    };
  }

  async #readPart(
    partition: number,
    from: PartitionPosition,
    share: { readonly rows: number; readonly bytes: number },
    { decoder, scan, appliedOffsets }: TopicReadOptions,
  ): Promise<PartitionRead> {
    const records: DecodedRecord[] = [];
    const bytesAtOnce = Math.min(requestBytes.max, Math.max(requestBytes.min, share.bytes));
    let position = from;
    let gapEnd: number | undefined;
    for (let rows = 0, bytes = 0; ;) {
      const { offset, leaderEpoch } = position;
      const isApplied = offset < (appliedOffsets?.get(partition) ?? 0);
      const response = await this.#fetch(partition, position, { bytesMax: bytesAtOnce, isApplied });
      if (response === undefined) return { partition, position, records, gapEnd };
      const positionAfter = (last: number) => ({
        offset: last + 1,
        leaderEpoch,
        crc: findOriginalBatchCrc(response.bytes, last),
      });
      const fetched = response.records;
      gapEnd = findEndOfLastOffsetGap(response.bytes, offset) ?? gapEnd;
      const take = () => (isApplied ? takeIntactRecords(fetched) : fetched.take());
      for (let taken = take(); taken.length > 0; taken = take()) {
        for (const record of taken) {
          if (scan?.(partition, record) !== true) {
            const preparation = decoder.prepare(record);
            if (preparation !== undefined) await preparation;
            const decoded = decoder.decode(partition, record);
            records.push(decoded);
            bytes += (decoded.fields?.size ?? 0) * fieldBytes;
          }
          const { key, value, headers } = record;
          bytes += (key?.length ?? 0) + (value?.length ?? 0) + (headers ? headers.end - headers.headersStart : 0);
          if (++rows >= share.rows || bytes >= share.bytes)
            return { partition, position: positionAfter(record.offset), records, gapEnd };
        }
      }
      if (fetched.nextOffset === offset) return { partition, position, records, gapEnd };
      position = positionAfter(fetched.nextOffset - 1);
    }
  }

  /** Resolves to undefined if the batch is damaged, and the table has already applied it. */
  async #fetch(
    partition: number,
    { offset, leaderEpoch }: PartitionPosition,
    { bytesMax, isApplied }: { readonly bytesMax: number; readonly isApplied: boolean },
  ): Promise<FetchResponse | undefined> {
    const { cluster } = this.#kafka;
    const { topic, topicId } = this.#topic;
    const request = { topicId, currentLeaderEpoch: leaderEpoch, isReadCommitted: true, isDurable: true, bytesMax };
    for (let reads = 0; reads <= emptyReads.max; reads++) {
      if (reads > 0) await sleep(cluster.world.clock, emptyReads.pauseMs);
      const deadline = new Deadline(cluster.world.clock, responseMsMax);
      try {
        const response = await fetchOnce(cluster, { topic, partition, offset }, { ...request, deadline });
        if (!isApplied || response.bytes.length > 0) return response;
      } catch (error) {
        if (isApplied && isDamage(error)) return undefined;
        throw error;
      }
    }
    throw emptyReadError(topic, partition, offset);
  }
}

/** A broker does not check CRCs when it reads, so the client can be the one that finds the damage. */
function takeIntactRecords(fetched: FetchResponse["records"]): readonly RawRecord[] {
  try {
    return fetched.take();
  } catch (error) {
    if (isDamage(error)) return [];
    throw error;
  }
}

const isDamage = (error: unknown): boolean => KafkaError.is(error) && error.code === "CORRUPT_MESSAGE";
