/** The record caches of one task's tables. They share a limit, and are empty after each commit. */

import { changelogTopicName } from "../graph/internal-topics.ts";
import type { FlushableCache, TableCacheContext } from "../stores/cache/table-cache.ts";
import type { StepError } from "./step-error.ts";

export interface TaskCacheContext {
  /** The number of tasks that share the limit; 1 by default. */
  readonly cachingTaskCount?: () => number;
  /** True if the application ends at its first bad record. */
  readonly stopsAtBadRecord?: boolean;
  readonly applicationId: string;
  /** Knows which changes the changelogs would refuse. */
  readonly limits?:
    | { refusalOf(record: { topic: string; timestamp: number }, bytes: number): Error | undefined }
    | undefined;
}

export class TaskCache {
  readonly #bytesMax: number;
  readonly #context: TaskCacheContext;
  /** By the name of the store. */
  readonly #tables = new Map<string, FlushableCache>();
  readonly #steps = new Set<string>();
  /** The task's part of the limit. */
  #shareBytes = 0;

  constructor(bytesMax: number, context: TaskCacheContext) {
    this.#bytesMax = bytesMax;
    this.#context = context;
  }

  /** Steps with the same store get the same cache. */
  open<Cache extends FlushableCache>(
    step: string,
    store: string,
    create: (context: TableCacheContext) => Cache,
    runFlush: TableCacheContext["runFlush"],
    noteEffect: (() => void) | undefined,
  ): Cache {
    const { stopsAtBadRecord, limits, applicationId } = this.#context;
    const topic = changelogTopicName(applicationId, store);
    const checkUpdate = (bytes: number, timestamp: number): void => {
      const refusal = limits?.refusalOf({ topic, timestamp }, bytes);
      if (refusal !== undefined) throw refusal;
      noteEffect?.();
    };
    const cache =
      this.#tables.get(store) ?? create({ checkUpdate: stopsAtBadRecord ? undefined : checkUpdate, runFlush });
    this.#tables.set(store, cache);
    this.#steps.add(step);
    return cache as Cache;
  }

  get rowCount(): number {
    let count = 0;
    for (const table of this.#tables.values()) count += table.rowCount;
    return count;
  }

  get isFull(): boolean {
    this.#shareBytes ||= this.#bytesMax / (this.#context.cachingTaskCount?.() || 1);
    let bytes = 0;
    for (const table of this.#tables.values()) bytes += table.bytes;
    return bytes > this.#shareBytes;
  }

  /** Whether the error may have lost a flushed result in an asynchronous step, or left a total half changed. */
  isDamagedBy({ record, step }: StepError): boolean {
    return record === undefined || (this.#context.stopsAtBadRecord === true && this.#steps.has(step));
  }

  flush(): void {
    this.#shareBytes = 0;
    for (const table of this.#tables.values()) table.flush();
  }
}
