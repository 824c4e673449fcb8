/**
 * The copy of one partition. Its position is the end of the standby's log, which each round reads again.
 *
 * Invariants: batches are appended only after the last copied one was found in the source; the log is never truncated;
 * the start offset moves only to records that are copied.
 */
import { KafkaError } from "@samsa/client";
import { remappedProducerIdBase } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch, iterateStoredBatches, recordBatch, type StoredBatch } from "@samsa/protocol/records";
import { prepareBatch, restoreRecordsApi } from "../../backup/restore-partition.ts";
import { StartError } from "../../calling/start-error.ts";
import type { Link } from "../link.ts";
import type { FollowedTopic } from "./copy-topics.ts";
import { type FetchedBatches, type FetchPosition, fetchBatches } from "./fetch-batches.ts";

export interface LogRange {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly start: number;
  readonly end: number;
}

/** The copy cannot continue without becoming wrong. */
export class BrokenCopyError extends StartError {}

/** What a follower knows about a partition from earlier rounds. Without it, the last batch is compared again. */
export interface PartitionMemory {
  /** The copy was equal to the source up to this offset, while the source's leader had `leaderEpoch`. */
  checkedEnd: number;
  leaderEpoch: number;
  lastFetchedEpoch: number;
  /** When the copy last got records, or lacked none. */
  contactMs: number;
  /** Below this offset, compaction may have removed tombstones and markers that the copy needs. */
  riskyEnd: number;
}

/** A shorter absence is a slow round. */
const absenceMsMin = 5000;
/** A broker handles the requests of a connection in order, and each one waits for the replicas. */
const connectionsPerBroker = 8;
const deleteHorizonFlag = 0x40;

export class PartitionCopy {
  readonly topic: FollowedTopic;
  readonly partition: number;
  readonly source: LogRange;
  /** The end of the standby's log. */
  end: number;
  readonly #link: Link;
  readonly #own: LogRange;
  readonly #memory: PartitionMemory;

  constructor(
    link: Link,
    topic: FollowedTopic,
    partition: number,
    logs: { source: LogRange; own: LogRange },
    memory: PartitionMemory,
  ) {
    this.#link = link;
    this.topic = topic;
    this.partition = partition;
    this.source = logs.source;
    this.#own = logs.own;
    this.end = logs.own.end;
    this.#memory = memory;
  }

  get name(): string {
    return `${this.topic.name}-${this.partition}`;
  }

  get recordsBehind(): number {
    return Math.max(0, this.source.end - this.position.offset);
  }

  get position(): FetchPosition {
    const { start } = this.source;
    const { name: topic, source } = this.topic;
    const lastFetchedEpoch = this.end > start ? this.#memory.lastFetchedEpoch : -1;
    return {
      topic,
      topicId: source.id,
      partition: this.partition,
      offset: Math.max(start, this.end),
      lastFetchedEpoch,
    };
  }

  /** Rejects unless the copy is a part of the source's log. */
  async check(): Promise<void> {
    const { source, end } = this;
    const memory = this.#memory;
    if (source.end < end) {
      if (source.leaderEpoch >= 0 && source.leaderEpoch < memory.lastFetchedEpoch)
        throw new StartError(`A former leader of ${this.name} has responded.`);
      throw this.#diverged(`the source ends at offset ${source.end}, and the copy at ${end}`);
    }
    const nowMs = this.#link.nowMs();
    const isEmpty = end === this.#own.start;
    if (!isEmpty && nowMs - memory.contactMs > Math.max(this.topic.tombstoneMs, absenceMsMin))
      memory.riskyEnd = source.end;
    if (memory.checkedEnd !== end || memory.leaderEpoch !== source.leaderEpoch) {
      memory.lastFetchedEpoch = isEmpty || end <= source.start ? -1 : await this.#compareLastBatch();
      memory.checkedEnd = end;
      memory.leaderEpoch = source.leaderEpoch;
    }
    if (end === source.end) memory.contactMs = nowMs;
  }

  /** Resolves with the batch's leader epoch in the source, or -1 if compaction has removed the batch. */
  async #compareLastBatch(): Promise<number> {
    const position = { ...this.position, offset: this.end - 1, lastFetchedEpoch: -1 };
    const [theirs, ours] = await Promise.all([
      fetchBatches(this.#link.source, this.source.leader, [position], 1),
      fetchBatches(this.#link.standby, this.#own.leader, [{ ...position, topicId: this.topic.copy.id }], 1),
    ]).then((both) =>
      both.map(([fetched]): StoredBatch => {
        if (fetched?.error !== undefined) throw fetched.error;
        const [batch] = fetched === undefined ? [] : iterateStoredBatches(fetched.bytes);
        if (batch === undefined) throw new StartError(`The last batch of ${this.name} cannot be read yet.`);
        return batch;
      }),
    );
    if (!theirs || !ours || theirs.isLegacy || ours.isLegacy) return -1;
    if ([theirs, ours].some(({ bytes }) => recordBatch.baseOffset(bytes, 0) >= this.end)) return -1;
    this.#prepare(theirs);
    const areWhole = isWhole(theirs.bytes) && isWhole(ours.bytes);
    const identityOf = ({ bytes, lastOffset }: StoredBatch): string =>
      `${lastOffset} ${areWhole ? recordBatch.crc(bytes, 0) : recordBatch.producerId(bytes, 0)}`;
    if (identityOf(theirs) !== identityOf(ours)) throw this.#diverged(`it has other records at offset ${this.end - 1}`);
    return recordBatch.partitionLeaderEpoch(theirs.bytes, 0);
  }

  /** Appends what was fetched at `position`, and resolves with its size. */
  async append({ error, isDiverged, bytes }: FetchedBatches): Promise<number> {
    if (error !== undefined) throw error;
    if (isDiverged) throw this.#diverged(`its log was truncated below offset ${this.end}`);
    const memory = this.#memory;
    let next = this.position.offset;
    let size = 0;
    let epoch = -1;
    for (const batch of iterateStoredBatches(bytes)) {
      // A later record may end a job whose dead copy lies beyond the round's ends.
      if (this.topic.deadTopic !== undefined && next >= this.source.end) break;
      if (!batch.isLegacy) {
        const baseOffset = recordBatch.baseOffset(batch.bytes, 0);
        if (baseOffset < this.end) throw this.#diverged(`it has other records at offset ${baseOffset}`);
        if (next < memory.riskyEnd && (baseOffset > next || !hasAllRecords(batch.bytes)))
          throw new BrokenCopyError(
            `${this.name} may have missed deletions: the source compacted it while it was not followed for longer than delete.retention.ms.`,
          );
        this.#prepare(batch);
        epoch = recordBatch.partitionLeaderEpoch(batch.bytes, 0);
      }
      size += batch.bytes.length;
      next = batch.lastOffset + 1;
    }
    if (size === 0) return 0;
    await this.#send(bytes.subarray(0, size), next);
    memory.lastFetchedEpoch = epoch;
    memory.contactMs = this.#link.nowMs();
    return size;
  }

  async moveStart(): Promise<void> {
    const { start, end } = this.source;
    if (start <= this.#own.start) return;
    if (this.end >= start) return this.#send(Buffer.alloc(0), this.end, start);
    // A batch without records moves the end of an emptied log.
    if (start === end)
      await this.#send(buildRecordBatch({ records: [], baseOffset: start - 1, lastOffsetDelta: 0 }), start, start);
  }

  #prepare({ bytes, lastOffset }: StoredBatch): void {
    if (!recordBatch.isCrcValid(bytes, 0))
      throw new StartError(
        `${this.name} is corrupt in the source: the batch up to offset ${lastOffset} has a wrong CRC.`,
      );
    prepareBatch(bytes, remappedProducerIdBase);
  }

  async #send(batches: Buffer, nextOffset: number, logStartOffset = -1): Promise<void> {
    const { standby, warnOnce } = this.#link;
    const { partition: partitionIndex, end: previousEndOffset, topic } = this;
    const message = { topicId: topic.copy.id, partitionIndex, previousEndOffset, logStartOffset, batches };
    const lane = (partitionIndex + topic.copy.id.charCodeAt(0)) % connectionsPerBroker;
    const response = await standby.cluster.send(
      { broker: this.#own.leader },
      restoreRecordsApi,
      () => ({ ...message, timeoutMs: Math.floor(standby.timeoutMs / 2) }),
      { deadline: standby.deadline(), purpose: `records of producer ${lane}` },
    );
    if (response.errorCode === errorCode.OFFSET_OUT_OF_RANGE)
      throw new StartError(`${this.name} has lost records in the standby. If this lasts, delete the copy.`);
    if (response.errorCode === errorCode.POLICY_VIOLATION && response.errorMessage === null)
      throw new StartError(`${topic.name} was promoted during the round.`);
    if (response.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(response.errorCode, `writing ${this.name} to the standby`, response.errorMessage);
    const wasCopied = previousEndOffset > 0 || topic.state.completeMs !== undefined;
    if (previousEndOffset < this.source.start && wasCopied && !topic.isPurged)
      warnOnce(
        `${this.name}: the source deleted offsets ${previousEndOffset} to ${this.source.start - 1} before they were copied.`,
      );
    this.end = this.#memory.checkedEnd = nextOffset;
  }

  #diverged(evidence: string): BrokenCopyError {
    return new BrokenCopyError(`${this.name} has diverged from the source: ${evidence}.`);
  }
}

function hasAllRecords(batch: Buffer): boolean {
  return recordBatch.recordCount(batch, 0) === recordBatch.lastOffsetDelta(batch, 0) + 1;
}

/** Each cluster compacts on its own, which changes the CRC of a batch. */
function isWhole(batch: Buffer): boolean {
  return hasAllRecords(batch) && (recordBatch.attributes(batch, 0) & deleteHorizonFlag) === 0;
}
