/**
 * Remembers the keys of the rows and index entries that a view's last steps have changed. A live query compares these
 * keys with the ranges that it has read, to learn whether it must run again. Unlike an undo log, this list contains no
 * rows, so it can also cover a step of several transactions.
 */
import { entryBytes } from "../../../common/values/value-bytes.ts";

export interface KeyChanges {
  /** Without an order, and maybe with repetitions. */
  readonly keys: readonly string[];
  /** The ids of the indexes whose changed keys are all in `keys`. */
  readonly indexes: readonly number[];
}

interface StepKeys {
  readonly from: number;
  readonly to: number;
  readonly keys: readonly string[];
  readonly bytes: number;
}

const stepsMax = 256;
/** A view is watched if `between` was called within its last `stepsMax` steps. */
const bytesMax = { watched: 8 * 1024 * 1024, unwatched: 256 * 1024 };

export class ChangedKeys {
  /** The oldest comes first. */
  readonly #steps: StepKeys[] = [];
  /** The keys of the unfinished step; undefined if some keys are missing. */
  #keys: string[] | undefined;
  #bytes = 0;
  #stepsSinceAsked = stepsMax;

  constructor(isComplete: boolean) {
    this.#keys = isComplete ? [] : undefined;
  }

  add(key: string): void {
    this.#bytes += entryBytes + key.length;
    if (this.#bytes > this.#bytesMax) this.#keys = undefined;
    this.#keys?.push(key);
  }

  published(from: number, to: number): void {
    const steps = this.#steps;
    if (this.#keys === undefined) steps.length = 0;
    else steps.push({ from, to, keys: this.#keys, bytes: this.#bytes });
    let bytes = steps.reduce((sum, step) => sum + step.bytes, 0);
    while (steps.length > stepsMax || bytes > this.#bytesMax) bytes -= (steps.shift() as StepKeys).bytes;
    [this.#keys, this.#bytes] = [[], 0];
    this.#stepsSinceAsked++;
  }

  /** Returns the keys of the steps after `from` and up to `to`; undefined if they are not all known. */
  between(from: number, to: number): string[] | undefined {
    this.#stepsSinceAsked = 0;
    const steps = this.#steps.filter((step) => step.from >= from && step.to <= to);
    return steps[0]?.from === from && steps.at(-1)?.to === to ? steps.flatMap(({ keys }) => keys) : undefined;
  }

  get #bytesMax(): number {
    return this.#stepsSinceAsked < stepsMax ? bytesMax.watched : bytesMax.unwatched;
  }
}
