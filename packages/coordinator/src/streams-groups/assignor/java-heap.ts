/**
 * A heap that returns its smallest value, and of several equal ones the same as Java's PriorityQueue. So a group gets
 * the same tasks as from Kafka.
 */
export class JavaPriorityQueue<Value> {
  readonly #values: Value[] = [];
  readonly #weight: (value: Value) => number;

  constructor(values: Iterable<Value>, weight: (value: Value) => number) {
    this.#weight = weight;
    for (const value of values) this.add(value);
  }

  /** A value's weight must not change while it is in the heap. */
  add(value: Value): void {
    let at = this.#values.length;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      const above = this.#values[parent] as Value;
      if (this.#weight(value) >= this.#weight(above)) break;
      this.#values[at] = above;
      at = parent;
    }
    this.#values[at] = value;
  }

  take(): Value | undefined {
    const least = this.#values[0];
    const last = this.#values.pop();
    if (last === undefined || this.#values.length === 0) return least;
    let at = 0;
    for (let child = 1; child < this.#values.length; child = 2 * at + 1) {
      const [left, right] = [this.#values[child] as Value, this.#values[child + 1]];
      const isRight = right !== undefined && this.#weight(left) > this.#weight(right);
      const lesser = isRight ? right : left;
      if (this.#weight(last) <= this.#weight(lesser)) break;
      this.#values[at] = lesser;
      at = isRight ? child + 1 : child;
    }
    this.#values[at] = last;
    return least;
  }
}
