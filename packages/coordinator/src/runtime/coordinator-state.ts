/**
 * A state machine over one partition, and the services that it can use.
 *
 * Invariants: recorded state is only changed by `replay` and `endTransaction`, in the order of the log, both live and
 * while loading; timers and waiting requests are only in memory and are lost with the leadership.
 */
import type { Logger, Random } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import type { RecoveredEndOffsets } from "./coordinator-log.ts";
import type { CoordinatorResult } from "./coordinator-operation.ts";

export interface ProducerIdAndEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface ReplayContext {
  /** The record's offset in the log; always increases. */
  readonly offset: number;
  /** The producer whose open transaction the record belongs to; undefined if it is not transactional. */
  readonly producer: ProducerIdAndEpoch | undefined;
}

export interface CoordinatorState<Record> {
  replay(record: Record, context: ReplayContext): void;
  /**
   * Called before the replay of a new record: whether an only replica syncs it before the response. By default it
   * does. The records of a transaction are synced by the broker at the commit, like its other records.
   */
  needsSync?(record: Record): boolean;
  /** Called for each transaction marker in the log. */
  endTransaction(producer: ProducerIdAndEpoch, isCommitted: boolean): void;
  /** Called when everything is replayed, before requests are accepted; timers are set here. */
  loaded(): void;
  /** Called after `loaded` if a power failure may have removed the tails of this node's logs. */
  afterPowerFailure?(endOffsetOf: RecoveredEndOffsets): void;
  /** Called when topics, brokers or settings have changed, but only after `loaded`. */
  metadataChanged(): void;
}

/**
 * What the runtime provides to a state machine. Everything stops with the leadership: timers do not fire, and no work
 * is done.
 */
export interface CoordinatorServices<Record> {
  readonly logger: Logger;
  readonly random: Random;
  /** The wall clock, for times in records and responses. It can step back and forward. */
  nowMs(): number;
  /** For intervals. */
  monotonicMs(): number;
  /** The newest metadata. */
  image(): MetadataImage;
  /**
   * Runs `work` at once, like a request: its records are appended and replayed before this returns. If the log refuses
   * them, `work` is retried periodically.
   */
  perform(work: () => CoordinatorResult<Record, void>): void;
  /** Runs `work` after `delayMs`. Replaces an existing timer with the same key. */
  schedule(key: string, delayMs: number, work: () => CoordinatorResult<Record, void>): void;
  isScheduled(key: string): boolean;
  /** Idempotent. */
  cancel(key: string): void;
}
