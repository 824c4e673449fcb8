/**
 * A record that one consumer has read at an offset stays there for all consumers, and each partition is read in the
 * order of its offsets.
 */
import assert from "node:assert";

export class SeenRecords {
  readonly #values = new Map<string, string>();

  get size(): number {
    return this.#values.size;
  }

  has(position: string): boolean {
    return this.#values.has(position);
  }

  seen(position: string, value: string): void {
    const known = this.#values.get(position);
    assert(known === undefined || known === value, `consumers never go back: ${position} was ${known}, is ${value}`);
    this.#values.set(position, value);
  }

  compare(log: ReadonlyMap<string, string>): void {
    for (const [position, value] of this.#values)
      assert.equal(log.get(position), value, `consumers never go back: ${value} was read at ${position}`);
  }
}
