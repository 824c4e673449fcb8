/**
 * A binary heap. Equal items are returned in the same order as by Java's `PriorityQueue`, because Kafka's
 * assignments and the results of Kafka Streams depend on it.
 */
export class PriorityQueue<Item> {
  readonly #isBefore: (one: Item, other: Item) => boolean;
  /** No item comes before the one at half its index. */
  readonly #heap: Item[] = [];

  constructor(isBefore: (one: Item, other: Item) => boolean, items: Iterable<Item> = []) {
    this.#isBefore = isBefore;
    for (const item of items) this.add(item);
  }

  get first(): Item | undefined {
    return this.#heap[0];
  }

  add(item: Item): void {
    const heap = this.#heap;
    let index = heap.length;
    while (index > 0) {
      const above = (index - 1) >>> 1;
      const other = heap[above] as Item;
      if (!this.#isBefore(item, other)) break;
      heap[index] = other;
      index = above;
    }
    heap[index] = item;
  }

  takeFirst(): Item | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return first;
    let index = 0;
    for (let below = 1; below < heap.length; below = 2 * index + 1) {
      const right = below + 1;
      if (right < heap.length && this.#isBefore(heap[right] as Item, heap[below] as Item)) below = right;
      const other = heap[below] as Item;
      if (!this.#isBefore(other, last)) break;
      heap[index] = other;
      index = below;
    }
    heap[index] = last;
    return first;
  }
}
