/**
 * Makes a conditional append atomic without holding up other producers. Its caller watches the key, searches the key's
 * last record, and submits the append with the watch. The log refuses the append if a batch with that key was queued
 * in between.
 */

import { errorCode } from "@samsa/protocol";
import { recordBatch } from "@samsa/protocol/records";
import type { Append } from "../appending/append.ts";
import type { ValidBatch } from "../appending/append-validation.ts";
import { type BatchKeys, batchKeysMax } from "./batch-keys.ts";
import type { KeySeed } from "./key-hash.ts";

export interface KeyWatch {
  readonly hash: number;
  /** A batch that may have the key was queued. An append with this watch fails with `keyChangedError`. */
  isChanged: boolean;
  /** Must be called when the watch is no longer needed. */
  end(): void;
}

export const keyChangedError: number = errorCode.OFFSET_NOT_AVAILABLE;

export class KeyWatches {
  /** By the hash as a signed integer, which the engine need not allocate. */
  readonly #watches = new Map<number, Set<KeyWatch>>();

  add(hash: number): KeyWatch {
    const same = this.#watches.getOrInsertComputed(hash | 0, () => new Set());
    const end = (): void => {
      if (same.delete(watch) && same.size === 0) this.#watches.delete(hash | 0);
    };
    const watch: KeyWatch = { hash, isChanged: false, end };
    same.add(watch);
    return watch;
  }

  /** Called for each batch that is queued. `keys` is undefined if they are unknown. */
  queued(keys: BatchKeys | undefined, seed: KeySeed): void {
    if (this.#watches.size === 0) return;
    if (keys?.seed !== seed) {
      this.changeAll();
      return;
    }
    for (let at = 0; at < 3 * keys.count; at += 3) {
      const same = this.#watches.get((keys.words[at] as number) | 0);
      if (same !== undefined) change(same);
    }
  }

  changeAll(): void {
    for (const same of this.#watches.values()) change(same);
  }
}

function change(watches: Set<KeyWatch>): void {
  for (const watch of watches) {
    watch.isChanged = true;
    watch.end();
  }
}

/** Refuses a valid conditional append, unless its watch is unchanged and all its records have the watched key. */
export function checkKeyWatch(append: Append, { keys, bytes }: ValidBatch): boolean {
  const { watch } = append.source;
  if (watch === undefined) return true;
  const hasOnlyKey =
    keys?.count === recordBatch.recordCount(bytes, 0) &&
    keys.words.every((word, at) => at % 3 > 0 || word === watch.hash);
  if (watch.isChanged) append.refuse(keyChangedError);
  else if (!hasOnlyKey)
    append.refuse(
      errorCode.INVALID_RECORD,
      -1,
      `An append has at most ${batchKeysMax} records, all with the same key.`,
    );
  return append.error === errorCode.NONE;
}
