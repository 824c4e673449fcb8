/**
 * A SELECT is a chain of synchronous generators, because each item of an asynchronous generator costs several promises.
 * A generator that must wait yields a promise instead of an item. Each caller yields that promise in turn, and the
 * outermost caller awaits it.
 */

import type { Row } from "../../../common/values/sql-value.ts";

export type Wait = Promise<unknown>;
/** Work that produces no rows, and yields a promise whenever its caller must wait. */
export type Waits<Result = void> = Generator<Wait, Result, undefined>;
export type WaitingBatches = Generator<Row[] | Wait, void, undefined>;

export const isWait = (item: unknown): item is Wait => item instanceof Promise;

export function withWaits<Item>(items: Iterable<Item> | AsyncIterable<Item>): Iterable<Item | Wait> {
  return Symbol.iterator in items ? items : eachWithWait(items[Symbol.asyncIterator]());
}

function* eachWithWait<Item>(iterator: AsyncIterator<Item>): Generator<Item | Wait, void, undefined> {
  const arrived: IteratorResult<Item>[] = [];
  try {
    for (;;) {
      yield iterator.next().then((result) => arrived.push(result));
      const { done, value } = arrived.pop() as IteratorResult<Item>;
      if (done) return;
      yield value;
    }
  } finally {
    // Nobody needs the rest, or its errors.
    iterator.return?.().catch(() => {});
  }
}
