/** Maps the values of a stream with an asynchronous function, such as a call of another service. */
import type { ValueType } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { serializeWithoutWrappingError } from "../records/record-bytes.ts";
import { KeyOrderedCallQueue } from "./key-ordered-calls.ts";
import type { OperatorFactory } from "./operator.ts";

export interface MapAsyncOperatorOptions<Key, Value, Result> {
  readonly map: (value: Value, key: Key, context: { readonly signal: AbortSignal }) => Promise<Result>;
  /** The maximum number of concurrent calls. */
  readonly concurrency: number;
  /** The time limit for each call. */
  readonly timeoutMs: number;
  /** Keys are equal if their bytes are. */
  readonly keyType: ValueType<Key>;
}

/** For each concurrent call this many records are taken, so that some are always waiting. */
const takenPerCall = 2;

export function mapAsyncOperator<Key, Value, Result>({
  map,
  concurrency,
  timeoutMs,
  keyType,
}: MapAsyncOperatorOptions<Key, Value, Result>): OperatorFactory<Key, Value> {
  return ({ forward, hold, bindRecord, clock, callMsMax }) => {
    const limit = timeoutMs > callMsMax ? "transactionTimeoutMs" : "timeoutMs";
    const calls = new KeyOrderedCallQueue(concurrency);
    return {
      get isFull() {
        return calls.count >= takenPerCall * concurrency;
      },
      process(record) {
        const { key, value } = record;
        const id = key === null ? null : serializeWithoutWrappingError(keyType, key).toString("latin1");
        const resume = hold();
        // A call that had to wait starts in the asynchronous context of another record.
        const inRecord = bindRecord();
        calls.add(id, async (controller) => {
          const { signal } = controller;
          try {
            const deadline = new Deadline(clock, Math.min(timeoutMs, callMsMax), signal);
            const call = new Promise<Result>((resolve) => inRecord(() => resolve(map(value, key, { signal }))));
            const result = await deadline.within(call, `${limit}: the call did not end`);
            resume(() => forward({ ...record, value: result }));
          } catch (error) {
            controller.abort(error);
            resume(() => {
              throw error;
            });
          }
        });
      },
      close() {
        calls.abort();
      },
    };
  };
}
