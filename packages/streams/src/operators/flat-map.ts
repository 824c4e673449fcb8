/** Forwards any number of results for each record. They are taken one by one, so a generator's need not fit into memory. */
import { requireSynchronousIterable } from "../checks/synchronous.ts";
import type { StreamRecord } from "../records/stream-record.ts";
import type { OperatorFactory } from "./operator.ts";
import { BlockingAsyncCallQueue } from "./suspended-step-calls.ts";

export function flatMapOperator<Key, Value, Item>(
  map: (value: Value, key: Key) => Iterable<Item>,
  resultOf: (record: StreamRecord<Key, Value>, item: Item) => StreamRecord,
): OperatorFactory<Key, Value> {
  return (context) => {
    const calls = new BlockingAsyncCallQueue(context);
    const forwardAll = (record: StreamRecord<Key, Value>, items: Iterator<Item>): void => {
      for (let next = items.next(); next.done !== true; next = items.next()) {
        try {
          context.forward(resultOf(record, next.value));
        } catch (error) {
          items.return?.();
          throw error;
        }
        const room = context.outputRoom();
        if (room === undefined) continue;
        calls.wait(room, () => forwardAll(record, items));
        return;
      }
    };
    const process = (record: StreamRecord<Key, Value>): void =>
      forwardAll(record, iteratorOf(requireSynchronousIterable(map(record.value, record.key))));
    return {
      get isFull() {
        return calls.isBlocked;
      },
      process: (record) => calls.run(process, record),
      close: () => calls.close(),
    };
  };
}

/** Objects that only have a length and indexes count as lists too. */
function iteratorOf<Item>(items: Iterable<Item>): Iterator<Item> {
  return (typeof items[Symbol.iterator] === "function" ? items : Array.from(items))[Symbol.iterator]();
}
