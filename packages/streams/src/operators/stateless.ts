/** Steps of a stream without state. */
import { isPromise, synchronous } from "../checks/synchronous.ts";
import type { StreamRecord } from "../records/stream-record.ts";
import type { CreateOperator } from "./operator.ts";
import { SuspendedStepCalls } from "./suspended-step-calls.ts";

export function filter<Key, Value>(test: (value: Value, key: Key) => boolean): CreateOperator<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      if (synchronous(test(record.value, record.key))) forward(record);
    },
  });
}

export function mapValues<Key, Value>(map: (value: Value, key: Key) => unknown): CreateOperator<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward({ ...record, value: synchronous(map(record.value, record.key)) });
    },
  });
}

export function rekey<Key, Value>(by: (value: Value, key: Key) => unknown): CreateOperator<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward({ ...record, key: synchronous(by(record.value, record.key)) });
    },
  });
}

export function mapEntries<Key, Value>(
  map: (value: Value, key: Key) => readonly [unknown, unknown],
): CreateOperator<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward(withKeyAndValue(record, synchronous(map(record.value, record.key))));
    },
  });
}

export function withKeyAndValue(record: StreamRecord, [key, value]: readonly [unknown, unknown]): StreamRecord {
  return { ...record, key: synchronous(key), value: synchronous(value) };
}

export function withValue(record: StreamRecord, value: unknown): StreamRecord {
  return { ...record, value: synchronous(value) };
}

/** Forwards the record when `look` has ended. `forEach` is the same step without children. */
export function peek<Key, Value>(look: (value: Value, key: Key) => unknown): CreateOperator<Key, Value> {
  return (context) => {
    const calls = new SuspendedStepCalls(context);
    const process = (record: StreamRecord<Key, Value>): void => {
      const result = look(record.value, record.key);
      if (isPromise(result)) calls.wait(calls.limited(result), () => context.forward(record));
      else context.forward(record);
    };
    return {
      get isFull() {
        return calls.isBlocked;
      },
      process: (record) => calls.run(process, record),
      close: () => calls.close(),
    };
  };
}

export function print(label: string | undefined): CreateOperator {
  return ({ print: log }) => ({
    process({ key, value }) {
      log(`${textOf(key)}, ${textOf(value)}`, label);
    },
  });
}

function textOf(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

export function passThrough(): CreateOperator {
  return ({ forward }) => ({ process: forward });
}

export interface Branch<Key, Value> {
  /** The child step that gets its records. */
  readonly step: string;
  readonly test: (value: Value, key: Key) => boolean;
}

/** Forwards a record to the first branch that accepts it. */
export function branch<Key, Value>(branches: readonly Branch<Key, Value>[], rest: string): CreateOperator<Key, Value> {
  return ({ forwardTo }) => ({
    process(record) {
      const taker = branches.find(({ test }) => synchronous(test(record.value, record.key)));
      forwardTo(taker?.step ?? rest, record);
    },
  });
}
