/** Steps of a stream without state. */
import { isPromise, requireSynchronous } from "../checks/synchronous.ts";
import type { StreamRecord } from "../records/stream-record.ts";
import type { OperatorFactory } from "./operator.ts";
import { BlockingAsyncCallQueue } from "./suspended-step-calls.ts";

export function filterOperator<Key, Value>(test: (value: Value, key: Key) => boolean): OperatorFactory<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      if (requireSynchronous(test(record.value, record.key))) forward(record);
    },
  });
}

export function mapValuesOperator<Key, Value>(map: (value: Value, key: Key) => unknown): OperatorFactory<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward({ ...record, value: requireSynchronous(map(record.value, record.key)) });
    },
  });
}

export function selectKeyOperator<Key, Value>(by: (value: Value, key: Key) => unknown): OperatorFactory<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward({ ...record, key: requireSynchronous(by(record.value, record.key)) });
    },
  });
}

export function mapKeyValueOperator<Key, Value>(
  map: (value: Value, key: Key) => readonly [unknown, unknown],
): OperatorFactory<Key, Value> {
  return ({ forward }) => ({
    process(record) {
      forward(recordWithKeyAndValue(record, requireSynchronous(map(record.value, record.key))));
    },
  });
}

export function recordWithKeyAndValue(record: StreamRecord, [key, value]: readonly [unknown, unknown]): StreamRecord {
  return { ...record, key: requireSynchronous(key), value: requireSynchronous(value) };
}

export function recordWithValue(record: StreamRecord, value: unknown): StreamRecord {
  return { ...record, value: requireSynchronous(value) };
}

/** Forwards the record when `look` has ended. `forEach` is the same step without children. */
export function peekOperator<Key, Value>(look: (value: Value, key: Key) => unknown): OperatorFactory<Key, Value> {
  return (context) => {
    const calls = new BlockingAsyncCallQueue(context);
    const process = (record: StreamRecord<Key, Value>): void => {
      const result = look(record.value, record.key);
      context.noteCall(isPromise(result));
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

export function printOperator(label: string | undefined): OperatorFactory {
  return ({ print: log }) => ({
    process({ key, value }) {
      log(`${textOf(key)}, ${textOf(value)}`, label);
    },
  });
}

function textOf(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

export function passThroughOperator(): OperatorFactory {
  return ({ forward }) => ({ process: forward });
}

export interface StreamBranch<Key, Value> {
  /** The child step that gets its records. */
  readonly step: string;
  readonly test: (value: Value, key: Key) => boolean;
}

/** Forwards a record to the first branch that accepts it. */
export function branchOperator<Key, Value>(
  branches: readonly StreamBranch<Key, Value>[],
  rest: string,
): OperatorFactory<Key, Value> {
  return ({ forwardTo }) => ({
    process(record) {
      const taker = branches.find(({ test }) => requireSynchronous(test(record.value, record.key)));
      forwardTo(taker?.step ?? rest, record);
    },
  });
}
