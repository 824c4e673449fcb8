/** A binary heap that can remove any item, because each item has its position. An item is in one heap at a time. */
export class Heap<Item extends { slot: number }> {
  readonly #isBefore: (one: Item, other: Item) => boolean;
  /** No item comes before the one at half its index. */
  readonly #items: Item[] = [];

  constructor(isBefore: (one: Item, other: Item) => boolean) {
    this.#isBefore = isBefore;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  get size(): number {
    return this.#items.length;
  }

  add(item: Item): void {
    this.#settle(item, this.#items.push(item) - 1);
  }

  /** Returns whether the heap had the item. */
  remove(item: Item): boolean {
    const { slot } = item;
    if (slot < 0 || this.#items[slot] !== item) return false;
    const last = this.#items.pop() as Item;
    if (last !== item) this.#settle(last, slot);
    return true;
  }

  /** Puts the item into the gap at `slot`, or as far above or below it as the order requires. */
  #settle(item: Item, start: number): void {
    const items = this.#items;
    let slot = start;
    const moveFrom = (from: number): void => {
      const moved = items[from] as Item;
      items[slot] = moved;
      moved.slot = slot;
      slot = from;
    };
    while (slot > 0 && this.#isBefore(item, items[(slot - 1) >>> 1] as Item)) moveFrom((slot - 1) >>> 1);
    for (let below = 2 * slot + 1; below < items.length; below = 2 * slot + 1) {
      if (below + 1 < items.length && this.#isBefore(items[below + 1] as Item, items[below] as Item)) below++;
      if (!this.#isBefore(items[below] as Item, item)) break;
      moveFrom(below);
    }
    items[slot] = item;
    item.slot = slot;
  }
}
