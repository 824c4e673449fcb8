/**
 * Orders the *layers* that a scan of the LSM tree merges: the memtable with the newest changes, and the sorted runs on
 * disk. Each layer is a cursor. The queue sorts them by their current keys, and for equal keys the newest layer comes
 * first. After many updates a scan changes its layer every few entries, and would otherwise compare all layers each
 * time.
 */

import type { Entry } from "./entry.ts";
import type { Direction, Layer } from "./layer.ts";

export class LayerQueue {
  readonly #layers: Layer[] = [];
  /** The age of each layer. The newest layer has the lowest age. */
  readonly #ages: number[] = [];
  #length = 0;
  #direction: Direction = 1;

  get first(): Layer {
    return this.#layers[0] as Layer;
  }

  get second(): Layer | undefined {
    return this.#length > 1 ? this.#layers[1] : undefined;
  }

  /** Takes the layers that have an entry. The newest run comes first. */
  fill(memtable: Layer, runs: readonly Layer[], direction: Direction): void {
    this.#direction = direction;
    this.#length = 0;
    for (let age = 0; age <= runs.length; age++) {
      const layer = age === 0 ? memtable : (runs[age - 1] as Layer);
      if (layer.entry === undefined) continue;
      let at = this.#length++;
      for (; at > 0 && this.#isBefore(layer.entry, age, at - 1); at--) this.#move(at - 1, at);
      this.#layers[at] = layer;
      this.#ages[at] = age;
    }
  }

  /** Called when the first or second layer has moved on. Returns false if that layer has ended; `fill` must follow. */
  reorder(position: 0 | 1): boolean {
    const layer = this.#layers[position] as Layer;
    const age = this.#ages[position] as number;
    if (layer.entry === undefined) return false;
    let at: number = position;
    for (; at + 1 < this.#length && !this.#isBefore(layer.entry, age, at + 1); at++) this.#move(at + 1, at);
    this.#layers[at] = layer;
    this.#ages[at] = age;
    return true;
  }

  clear(): void {
    this.#layers.length = this.#length = 0;
  }

  #isBefore(entry: Entry, age: number, position: number): boolean {
    const sign = this.#direction * entry.compare((this.#layers[position] as Layer).entry as Entry);
    return sign === 0 ? age < (this.#ages[position] as number) : sign < 0;
  }

  #move(from: number, to: number): void {
    this.#layers[to] = this.#layers[from] as Layer;
    this.#ages[to] = this.#ages[from] as number;
  }
}
