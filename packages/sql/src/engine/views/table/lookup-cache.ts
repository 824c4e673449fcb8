/**
 * Caches the entries that views have looked up in one stored table, for each of the table's steps. The entries of a
 * step never change, so one view decodes them for all views in the task. A *path* is the key or index by which they
 * were looked up. A full cache keeps what it has: with random keys, replacing entries would only make garbage.
 */
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";

/** Null means that the key has more entries than one lookup reads at once. */
export type FoundEntries = readonly Row[] | null;

interface StepLookups {
  /**
   * By the name of their path, and then by the id of their key. Joining both into one text would cost as much as a
   * lookup.
   */
  readonly found: Map<string, Map<unknown, FoundEntries>>;
  bytes: number;
}

/** The limit for one step is lower, so that a long load leaves room for the steps of other views. */
const bytesMax = { step: 16 * 1024 * 1024, all: 24 * 1024 * 1024 };

export class LookupCache {
  readonly #steps = new Map<number, StepLookups>();
  #bytes = 0;

  get(step: number, path: string, id: unknown): FoundEntries | undefined {
    return this.#steps.get(step)?.found.get(path)?.get(id);
  }

  hasRoom(step: number): boolean {
    return this.#bytes < bytesMax.all && (this.#steps.get(step)?.bytes ?? 0) < bytesMax.step;
  }

  set(step: number, path: string, id: unknown, entries: FoundEntries): void {
    const own = this.#steps.get(step) ?? { found: new Map(), bytes: 0 };
    const bytes = entryBytes + (typeof id === "string" ? id.length : 0) + estimateBytes(entries);
    own.found.set(path, (own.found.get(path) ?? new Map()).set(id, entries));
    this.#steps.set(step, own);
    own.bytes += bytes;
    this.#bytes += bytes;
  }

  keepOnly(steps: readonly number[]): void {
    for (const [step, { bytes }] of this.#steps) {
      if (steps.includes(step)) continue;
      this.#steps.delete(step);
      this.#bytes -= bytes;
    }
  }
}
