/**
 * Follows the progress topic of a *table set*, which is the stored tables that share one task, and keeps the last step
 * of each copy. The key of a step's record is the id of the copy.
 *
 * An idle table writes no records, so its last step recedes from the end of the topic. The owner therefore regularly
 * writes a *marker*, and repeats the last steps of all copies after it. A server that starts reads only from the last
 * marker.
 */

import type { Producer } from "@samsa/client";
import { decodeViewProgress, type RawRecord, type ViewProgress } from "@samsa/client/internals";
import { tablesPerSetMax } from "../catalogue/stored-tables.ts";
import type { BadValues, StepProgress } from "../views/task/barriers.ts";
import type { LongWork } from "../views/task/long-work.ts";
import { smallSegments } from "../views/task/shared-store.ts";
import { leftKeyPrefix, workKeyPrefix } from "../views/task/shared-task.ts";
import { ensureInternalTopic } from "./epoch-log.ts";
import { fetchOffsetOf, isLoaded, type LogTail } from "./log-tails.ts";
import { type ProgressReader, StepLease } from "./step-lease.ts";

export interface LoggedStep {
  readonly progress: StepProgress;
  readonly offset: number;
  /** False in a restored backup, whose records still name the offsets of the original topics. */
  readonly isValid: boolean;
}

export interface TableSetProgressListener {
  /** The topics of the set's tables. */
  readonly topics: () => readonly string[];
  /** Called after the last steps were loaded, and again if the progress topic is replaced. */
  readonly loaded: () => void;
  /** Called for each later step. */
  readonly stepped: (id: string, step: LoggedStep) => void;
}

/** No id of a copy begins with this character. */
const markerKey = "!";
/** The distance between two markers, not counting the repeated steps. */
const offsetsPerMarker = 2000;

export class TableSetProgress {
  readonly tail: LogTail;
  readonly lease: StepLease;
  readonly #epochs: ProgressReader;
  readonly #listener: TableSetProgressListener;
  readonly #last = new Map<string, LoggedStep & { readonly value: string }>();
  readonly #work = new Map<string, LongWork | undefined>();
  readonly #left = new Set<string>();
  #producer: Producer<string, string> | undefined;
  #topicIds: ReadonlyMap<string, string> = new Map();
  /** The offset from which the next marker is due. */
  #markerDueAt = offsetsPerMarker;

  constructor(topic: string, epochs: ProgressReader, listener: TableSetProgressListener) {
    this.#epochs = epochs;
    this.#listener = listener;
    this.tail = epochs.tails.follow(topic, {
      prepare: () => this.#prepare(),
      take: (record) => this.#take(record),
      recentOffsets: offsetsPerMarker + 3 * tablesPerSetMax,
      loaded: listener.loaded,
    });
    this.lease = new StepLease(this.tail, epochs);
  }

  createTopic(): Promise<void> {
    return ensureInternalTopic(this.#epochs.kafka, this.tail.topic, { "cleanup.policy": "compact", ...smallSegments });
  }

  lastStepOf(id: string): LoggedStep | undefined {
    return this.#last.get(id);
  }

  /** As of the copy's last commit. */
  longWorkOf(id: string): LongWork | undefined {
    return this.#work.get(id);
  }

  hasLeft(id: string): boolean {
    return this.#left.has(id);
  }

  /**
   * Returns the marker and the last steps of these copies, if a marker is due. `written` can be newer than the tail.
   */
  repeat(ids: () => Iterable<string>, written: ReadonlyMap<string, string>): (readonly [string, string])[] {
    const offset = fetchOffsetOf(this.tail) ?? 0;
    if (!isLoaded(this.tail) || offset < this.#markerDueAt) return [];
    const steps = [...ids()].flatMap((id) => {
      const value = written.get(id) ?? this.#last.get(id)?.value;
      return value === undefined ? [] : [[id, value] as const];
    });
    this.#markerDueAt = offset + offsetsPerMarker;
    return [[markerKey, ""], ...steps];
  }

  /** Appends the record of a step in memory, outside any transaction. Returns the record's offset. */
  async append(key: string, value: string): Promise<number> {
    if (this.tail.phase.name === "removed") throw new Error("The table set is closed.");
    this.#producer ??= this.#epochs.kafka.producer({ lingerMs: 0 });
    return (await this.#producer.send(this.tail.topic, { partition: 0, key, value })).offset;
  }

  /** Unsent records are dropped, because the last checkpoint contains their steps. */
  async close(): Promise<void> {
    this.#epochs.tails.remove(this.tail);
    await this.#producer?.close({ timeoutMs: 0 }).catch(() => {});
  }

  async #prepare(): Promise<void> {
    await this.createTopic();
    const topics = await this.#epochs.kafka.admin().topics.describe([...new Set(this.#listener.topics())]);
    this.#topicIds = new Map(topics.flatMap((each) => (each.error ? [] : [[each.name, each.id] as const])));
    this.#markerDueAt = offsetsPerMarker;
    this.#last.clear();
  }

  #take({ key, value: bytes, offset }: RawRecord): boolean {
    const [id, value] = [String(key), String(bytes)];
    if (id === markerKey) {
      this.#markerDueAt = Math.max(this.#markerDueAt, offset + offsetsPerMarker);
      return true;
    }
    if (id.startsWith(leftKeyPrefix)) this.#left.add(id.slice(leftKeyPrefix.length));
    if (id.startsWith(workKeyPrefix)) this.#work.set(id.slice(workKeyPrefix.length), longWorkOf(value));
    const last = this.#last.get(id);
    const decoded = last?.value === value || offset < (last?.offset ?? 0) ? undefined : decodeViewProgress(value);
    if (decoded === undefined) return false;
    const progress = { ...decoded, ...tableFieldsOf(value) };
    // The record of a former owner can arrive late.
    if (progress.isInMemory && progress.step <= (last?.progress.step ?? 0)) return false;
    const [topic = ""] = decoded.sources.keys();
    const isValid = isLoaded(this.tail) || (this.#topicIds.get(topic) ?? decoded.topicId) === decoded.topicId;
    const step = { progress, offset, isValid, value };
    this.#last.set(id, step);
    if (isLoaded(this.tail)) this.#listener.stepped(id, step);
    return false;
  }
}

export function tableFieldsOf(value: string): Omit<StepProgress, keyof ViewProgress> {
  const { badValues, addedColumns, hasUnlistedSteps, isInMemory } = JSON.parse(value);
  const areValid = Array.isArray(badValues) && badValues.every(Array.isArray);
  return {
    badValues: areValid ? (badValues as unknown as BadValues) : undefined,
    addedColumns: Number.isInteger(addedColumns) ? addedColumns : undefined,
    hasUnlistedSteps: hasUnlistedSteps === true || undefined,
    isInMemory: isInMemory === true || undefined,
  };
}

function longWorkOf(value: string): LongWork | undefined {
  try {
    const { position, rows, indexes, storedPercent, secondsLeft } = JSON.parse(value);
    const isValid = [position, rows, ...indexes.flat(), storedPercent ?? 0, secondsLeft ?? 0].every(Number.isFinite);
    return isValid ? { position, rows, indexes, storedPercent, secondsLeft } : undefined;
  } catch {
    return undefined;
  }
}
