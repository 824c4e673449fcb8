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
/** The expected duration of a call follows a slower call at once, and a faster one by this share. */
const decayShare = 1 / 8;

export function mapAsyncOperator<Key, Value, Result>({
  map,
  concurrency,
  timeoutMs,
  keyType,
}: MapAsyncOperatorOptions<Key, Value, Result>): OperatorFactory<Key, Value> {
  return ({ forward, hold, bindRecord, clock, drainMsGoal }) => {
    const calls = new KeyOrderedCallQueue(concurrency);
    /** Undefined until a call has ended. */
    let expectedMs: number | undefined;
    const fitsCommit = (): boolean => {
      if (drainMsGoal === Number.POSITIVE_INFINITY) return true;
      const rounds = expectedMs === undefined ? 1 : Math.max(1, drainMsGoal / expectedMs);
      // The next key is unknown, so one call may have to wait for its key. Otherwise none could run concurrently.
      return rounds >= calls.count + 1 || (calls.count + 1 <= rounds * concurrency && calls.longestChain <= rounds);
    };
    return {
      get isFull() {
        return calls.count >= takenPerCall * concurrency || !fitsCommit();
      },
      process(record) {
        const { key, value } = record;
        const id = key === null ? null : serializeWithoutWrappingError(keyType, key).toString("latin1");
        const resume = hold();
        // A call that had to wait starts in the asynchronous context of another record.
        const inRecord = bindRecord();
        calls.add(id, async (controller) => {
          const { signal } = controller;
          const startMs = clock.monotonicMs();
          try {
            const deadline = new Deadline(clock, timeoutMs, signal);
            const call = new Promise<Result>((resolve) => inRecord(() => resolve(map(value, key, { signal }))));
            const result = await deadline.within(call, "timeoutMs: the call did not end");
            resume(() => forward({ ...record, value: result }));
          } catch (error) {
            controller.abort(error);
            resume(() => {
              throw error;
            });
          }
          const durationMs = clock.monotonicMs() - startMs;
          expectedMs = Math.max(durationMs, (1 - decayShare) * (expectedMs ?? 0) + decayShare * durationMs);
        });
      },
      close() {
        calls.abort();
      },
    };
  };
}
