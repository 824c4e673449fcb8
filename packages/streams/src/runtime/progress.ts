/**
 * How far a task has processed the partition of each of its topics.
 *
 * Invariant: `done` never passes a held record. Asynchronous steps release held records in any order.
 */
import { unknownTimeMs } from "../formats/index.ts";
import type { TopicRecord, UnconfirmedTime } from "../records/topic-record.ts";

export interface TopicProgress {
  /** The offset after the last record that is completely processed. */
  readonly offset: number;
  /**
   * The highest timestamp of the records before it. It is committed with the offset, so that late records are still
   * late after a restart.
   */
  readonly timeMs: number;
  /** With watermarks: what these records have shown beyond `timeMs`. */
  readonly unconfirmed?: UnconfirmedTime;
}

interface Held {
  readonly offset: number;
  readonly timeMs: number;
  readonly unconfirmed: UnconfirmedTime | undefined;
  /** How often the record is held. */
  times: number;
}

interface Partition {
  /** Undefined before the first record. */
  nextOffset: number | undefined;
  timeMs: number;
  /** The highest timestamp without the last taken record. */
  timeBeforeMs: number;
  unconfirmed: UnconfirmedTime | undefined;
  unconfirmedBefore: UnconfirmedTime | undefined;
  /** The held records by offset, in order, because a record is held before the next one is taken. */
  readonly held: Map<number, Held>;
}

export class TaskProgress {
  readonly #partitions = new Map<string, Partition>();

  constructor(topics: Iterable<string>) {
    for (const topic of topics)
      this.#partitions.set(topic, {
        nextOffset: undefined,
        timeMs: unknownTimeMs,
        timeBeforeMs: unknownTimeMs,
        unconfirmed: undefined,
        unconfirmedBefore: undefined,
        held: new Map(),
      });
  }

  /** `timeMs` is the committed time of the topic. */
  startAt(topic: string, timeMs: number, unconfirmed: UnconfirmedTime | undefined): void {
    Object.assign(this.#partition(topic), { timeMs, unconfirmed });
  }

  take({ topic, offset, timestamp, inputTimeMs = timestamp, unconfirmed }: TopicRecord): void {
    const partition = this.#partition(topic);
    partition.nextOffset = offset + 1;
    partition.timeBeforeMs = partition.timeMs;
    partition.unconfirmedBefore = partition.unconfirmed;
    partition.unconfirmed = unconfirmed;
    if (inputTimeMs > partition.timeMs) partition.timeMs = inputTimeMs;
  }

  /** Skips offsets before this one that were never taken. */
  passTo(topic: string, offset: number): void {
    const partition = this.#partition(topic);
    partition.nextOffset = Math.max(partition.nextOffset ?? 0, offset);
  }

  /** Continues at any offset. Returns false without a change while a record of the topic is held. */
  seek(topic: string, offset: number): boolean {
    const partition = this.#partition(topic);
    if (partition.held.size > 0) return false;
    partition.nextOffset = offset;
    return true;
  }

  /** Marks the last taken record, or one that is already held, as unfinished. */
  hold({ topic, offset }: TopicRecord): void {
    const partition = this.#partition(topic);
    const held = partition.held.get(offset);
    const { timeBeforeMs: timeMs, unconfirmedBefore: unconfirmed } = partition;
    if (held === undefined) partition.held.set(offset, { offset, timeMs, unconfirmed, times: 1 });
    else held.times++;
  }

  release({ topic, offset }: TopicRecord): void {
    const { held } = this.#partition(topic);
    const record = held.get(offset);
    if (record === undefined)
      throw new Error(`the record at offset ${offset} of ${topic} is not pending, so it cannot be released`);
    if (--record.times === 0) held.delete(offset);
  }

  get heldCount(): number {
    let count = 0;
    for (const { held } of this.#partitions.values()) count += held.size;
    return count;
  }

  /** The time in `done`, or the committed one. */
  timeOf(topic: string): number {
    const { held, timeMs } = this.#partition(topic);
    const [first] = held.values();
    return first?.timeMs ?? timeMs;
  }

  get done(): ReadonlyMap<string, TopicProgress> {
    const done = new Map<string, TopicProgress>();
    for (const [topic, partition] of this.#partitions) {
      const [first] = partition.held.values();
      const offset = first?.offset ?? partition.nextOffset;
      const { timeMs, unconfirmed } = first ?? partition;
      if (offset === undefined) continue;
      done.set(topic, unconfirmed === undefined ? { offset, timeMs } : { offset, timeMs, unconfirmed });
    }
    return done;
  }

  #partition(topic: string): Partition {
    const partition = this.#partitions.get(topic);
    if (partition === undefined) throw new Error(`the task does not read the topic ${topic}`);
    return partition;
  }
}
