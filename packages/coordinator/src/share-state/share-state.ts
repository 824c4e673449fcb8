/**
 * The state of one partition of `__share_group_state`: what share groups have consumed. Each share partition has a
 * snapshot in the log, followed by updates until the next snapshot.
 *
 * Invariant: the log is not compacted. Instead, records before the oldest current snapshot are deleted, once all
 * current snapshots are committed.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import type { RecoveredEndOffsets } from "../runtime/coordinator-log.ts";
import type { CoordinatorResult } from "../runtime/coordinator-operation.ts";
import type { CoordinatorServices, CoordinatorState, ReplayContext } from "../runtime/coordinator-state.ts";
import {
  applyShareSnapshot,
  applyShareUpdate,
  nextShareSnapshotRecord,
  type SharePartitionState,
  truncateShareState,
} from "./share-partition-state.ts";
import type { ShareStateRecord } from "./share-state-record.ts";
import type { SharePartitionKey } from "./share-state-store.ts";

export interface ShareStateSettings {
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
  /** `share.coordinator.cold.partition.snapshot.interval.ms` */
  readonly coldSnapshotIntervalMs: number;
  /** `share.coordinator.state.topic.prune.interval.ms` */
  readonly pruneIntervalMs: number;
}

/** What it needs from outside. */
export interface ShareStateServices {
  readonly settings: () => ShareStateSettings;
  /** Deletes the records before `offset` from this partition of `__share_group_state`. */
  deleteRecordsBefore(offset: number): void;
}

type Result = CoordinatorResult<ShareStateRecord, void>;

export class ShareCoordinatorState implements CoordinatorState<ShareStateRecord> {
  readonly services: CoordinatorServices<ShareStateRecord>;
  readonly outside: ShareStateServices;
  readonly #partitions = new Map<string, SharePartitionState>();
  /** The topics at the last search for deleted ones. */
  #topics: TopicsImage | undefined;
  /** The offset of the newest record. */
  #lastOffset = 0;

  constructor(services: CoordinatorServices<ShareStateRecord>, outside: ShareStateServices) {
    this.services = services;
    this.outside = outside;
  }

  get(key: SharePartitionKey): SharePartitionState | undefined {
    return this.#partitions.get(shareCoordinatorKey(key));
  }

  /** Whether the partition exists, according to the local metadata. */
  isKnown({ topicId, partition }: SharePartitionKey): boolean {
    return this.services.image().topics.topicById(topicId)?.partitions.has(partition) === true;
  }

  replay(record: ShareStateRecord, { offset }: ReplayContext): void {
    const key = shareCoordinatorKey(record.key);
    const before = this.#partitions.get(key);
    this.#lastOffset = offset;
    if (record.type === "ShareSnapshot") {
      if (record.value === null) this.#partitions.delete(key);
      else this.#partitions.set(key, applyShareSnapshot(before, { ...record, value: record.value, offset }));
    } else if (before !== undefined && record.value !== null) {
      // If the snapshot is missing, it was already deleted because a tombstone follows.
      this.#partitions.set(key, applyShareUpdate(before, record.value));
    }
  }

  /** This topic has no transactional records. */
  endTransaction(): void {}

  loaded(): void {
    // Topics may have been deleted while no coordinator was running.
    this.metadataChanged();
    const { coldSnapshotIntervalMs, pruneIntervalMs } = this.outside.settings();
    this.#every("cold snapshots", coldSnapshotIntervalMs, () => this.#snapshotsOfCold());
    this.#every("prune", pruneIntervalMs, () => this.#prune());
  }

  /** New records get the offsets that a log has lost, and would count as finished. */
  afterPowerFailure(endOffsetOf: RecoveredEndOffsets): void {
    const { logger, image, perform } = this.services;
    const records = [...this.#partitions.values()].flatMap((state) => {
      const { groupId: group, topicId, partition } = state.key;
      const topic = image().topics.topicById(topicId)?.name;
      const offset = topic === undefined ? undefined : endOffsetOf(topic, partition);
      const corrected = offset === undefined ? undefined : truncateShareState(state, offset);
      if (corrected === undefined) return [];
      logger.warn(
        "A share group's state was beyond the end of its log after a power failure, and is moved back to that end",
        { group, topic, partition, offset },
      );
      return nextShareSnapshotRecord(corrected);
    });
    if (records.length > 0) perform(() => ({ records, response: undefined, isDivisible: true }));
  }

  /** Deletes the state of deleted topics. State is only written for known topics, so an unknown one is deleted. */
  metadataChanged(): void {
    const { topics } = this.services.image();
    if (topics === this.#topics) return;
    this.#topics = topics;
    const deleted = [...this.#partitions.values()].filter(({ key }) => topics.topicById(key.topicId) === undefined);
    if (deleted.length === 0) return;
    const records = deleted.map(({ key }) => shareStateTombstone(key));
    this.services.perform(() => ({ records, response: undefined, isDivisible: true }));
  }

  /**
   * Writes new snapshots of unused partitions, whose old ones would keep everything after them in the log. Not needed
   * if nothing else is written either.
   */
  #snapshotsOfCold(): Result {
    const all = [...this.#partitions.values()];
    const isAtRest = all.every(({ createdMs, writtenMs }) => createdMs !== writtenMs);
    const nowMs = this.services.nowMs();
    const { coldSnapshotIntervalMs } = this.outside.settings();
    // A snapshot is from the future if the clock was set back.
    const cold = isAtRest ? [] : all.filter(({ writtenMs }) => Math.abs(nowMs - writtenMs) >= coldSnapshotIntervalMs);
    const records = cold.map((state) => nextShareSnapshotRecord({ ...state, writtenMs: nowMs }));
    return { records, response: undefined, isDivisible: true };
  }

  #prune(): Result {
    let needed = this.#lastOffset;
    for (const { snapshotOffset } of this.#partitions.values()) needed = Math.min(needed, snapshotOffset);
    return { records: [], response: undefined, committed: () => this.outside.deleteRecordsBefore(needed) };
  }

  #every(key: string, intervalMs: number, work: () => Result): void {
    this.services.schedule(key, intervalMs, () => {
      this.#every(key, intervalMs, work);
      return work();
    });
  }
}

/** The key that determines a share partition's coordinator. Only the group id may contain colons. */
export function shareCoordinatorKey({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

export function shareStateTombstone({ groupId, topicId, partition }: SharePartitionKey): ShareStateRecord {
  return { type: "ShareSnapshot", key: { groupId, topicId, partition }, value: null };
}
