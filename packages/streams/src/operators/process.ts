/** Steps with the application's own processors, which can use stores and timers and forward any records. */
import { KafkaError } from "@samsa/client";
import type { Timer } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import { requireSynchronous } from "../checks/synchronous.ts";
import { checkWholeNumbers } from "../checks/whole-numbers.ts";
import type { StreamRecord } from "../records/stream-record.ts";
import {
  type OperatorContext,
  type OperatorFactory,
  OperatorStartError,
  type Origin,
  type TimerOptions,
} from "./operator.ts";
import { type ForwardedRecord, ProcessorCallQueue } from "./processor-call-queue.ts";

/**
 * Processes the records of one task. Each task has its own processor, so it may keep state in its fields. If `init`,
 * `process` or a timer returns a promise, it is awaited before the next call.
 */
export interface Processor<Key, Value, Context> {
  /** Called before the first record. */
  init?(context: Context): unknown;
  process(record: StreamRecord<Key, Value>, context: Context): unknown;
  /** Called when the task ends. */
  close?(): void | Promise<void>;
}

/** Identifies a store of a processor. `type` exists only at compile time. */
export interface StoreHandle<Store> {
  readonly name: string;
  readonly type?: Store;
}

/**
 * The timestamp and headers default to those of the current record. In a timer, the default is its time and no headers.
 */
export interface ValueToForward<Value> {
  readonly value: Value;
  readonly timestamp?: number;
  readonly headers?: readonly HeaderToWrite[];
}

/** A record that a processor passes to the next steps. */
export interface RecordToForward<Key, Value> extends ValueToForward<Value> {
  readonly key: Key;
}

/** `Out` is the type of forwarded records. */
export interface ProcessorContext<Out> {
  readonly partition: number;
  /** Where the current record was read; undefined in `init` and in timers. */
  readonly origin: Origin | undefined;
  /** The highest timestamp of all records of the task so far; -1 before the first one. */
  readonly streamTimeMs: number;
  /** Returns the current wall-clock time. */
  now(): number;
  /** Forwards a record to all child steps, or only to the one named `to`. */
  forward(record: Out, to?: string): void;
  /**
   * Calls `run` periodically. By `stream-time`, timers advance only with the records, and the first call follows the
   * next record. By `clock`, the first call is after one interval. `firstMs` sets another time for the first call.
   */
  every(everyMs: number, by: TimerOptions["by"], run: (timeMs: number) => unknown, firstMs?: number): Timer;
  /** Returns one of the stores in the step's `stores` option. Throws KafkaError BAD_OPTION for any other. */
  store<Store>(store: StoreHandle<Store>): Store;
  /** Requests a commit soon, instead of after the commit interval. */
  commit(): void;
}

/** The context of a processor that forwards records with any key. */
export type RecordContext<Key, Value> = ProcessorContext<RecordToForward<Key, Value>>;
/** The context of a processor that keeps the keys of its records. */
export type ValueContext<Value> = ProcessorContext<ValueToForward<Value>>;

export function customProcessorOperator<Key, Value, Out extends ForwardedRecord>(
  create: () => Processor<Key, Value, ProcessorContext<Out>>,
  stores: readonly StoreHandle<unknown>[] = [],
): OperatorFactory<Key, Value> {
  const [one, other] = [create(), create()];
  if (one === other)
    throw new KafkaError(
      "BAD_OPTION",
      "each task needs its own processor, but the function returned the same one again",
    );
  return (context) => {
    const calls = new ProcessorCallQueue(context);
    const processor = requireSynchronous(create());
    const own = processorContext<Out>(context, stores, calls);
    return {
      get isFull() {
        return calls.isBlocked;
      },
      start() {
        calls.run({ timestamp: context.nowMs, headers: [] }, () => processor.init?.(own), failStart);
      },
      process(record) {
        calls.run(record, () => processor.process(record, own));
        context.noteCall(calls.isBlocked);
      },
      close() {
        calls.close();
        return processor.close?.();
      },
    };
  };
}

function failStart(cause: unknown): never {
  throw new OperatorStartError("init failed", { cause });
}

function processorContext<Out extends ForwardedRecord>(
  context: OperatorContext,
  stores: readonly StoreHandle<unknown>[],
  calls: ProcessorCallQueue,
): ProcessorContext<Out> {
  return {
    partition: context.partition,
    get origin() {
      return calls.origin;
    },
    get streamTimeMs() {
      return context.streamTimeMs;
    },
    now: () => context.nowMs,
    forward: (result, to) => calls.forward(result, to),
    every(everyMs, by, run, firstMs) {
      checkWholeNumbers({ everyMs }, 1);
      let isQueued = false;
      const timer: TimerOptions = {
        everyMs,
        by,
        run(timeMs) {
          // Calls that are missed while the processor waits run once.
          if (isQueued) return;
          isQueued = true;
          calls.run({ timestamp: timeMs, headers: [] }, () => {
            isQueued = false;
            return run(timeMs);
          });
        },
      };
      return context.every(firstMs === undefined ? timer : { ...timer, firstMs });
    },
    store({ name }) {
      if (!stores.some((store) => store.name === name))
        throw new KafkaError("BAD_OPTION", `the processor has no access to the store ${name}: add { stores: [ … ] }`);
      return context.store(name);
    },
    commit: () => context.requestCommit(),
  };
}
