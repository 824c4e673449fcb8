/** Runs the functions of one processor, one after the other, and knows the record that they work on. */
import { KafkaError } from "@samsa/client";
import { isPromise } from "../checks/synchronous.ts";
import { floorTimestamp } from "../checks/timestamps.ts";
import type { StreamRecord } from "../records/stream-record.ts";
import type { OperatorContext, Origin } from "./operator.ts";
import { BlockingAsyncCallQueue } from "./suspended-step-calls.ts";

/** The defaults for the fields of a forwarded record. */
type Given = Pick<StreamRecord, "timestamp" | "headers"> & { readonly key?: unknown };
export type ForwardedRecord = Partial<Given> & { readonly value: unknown };

export class ProcessorCallQueue {
  readonly #context: OperatorContext;
  readonly #calls: BlockingAsyncCallQueue;
  /** Undefined between two calls. */
  #given: Given | undefined;
  /** Set while a promise of the processor is awaited, because the task continues with other work meanwhile. */
  #awaited: { readonly origin: Origin | undefined; readonly inRecord: (work: () => void) => void } | undefined;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#calls = new BlockingAsyncCallQueue(context);
  }

  get isBlocked(): boolean {
    return this.#calls.isBlocked;
  }

  get origin(): Origin | undefined {
    return (this.#awaited ?? this.#context).origin;
  }

  /** `failure` converts the rejection of a promise. */
  run(given: Given, call: () => unknown, failure?: (error: unknown) => never): void {
    this.#calls.run(() => {
      this.#given = given;
      try {
        const result = call();
        if (isPromise(result)) this.#await(result, failure);
      } finally {
        if (this.#awaited === undefined) this.#given = undefined;
      }
    }, undefined);
  }

  #await(result: PromiseLike<unknown>, failure: ((error: unknown) => never) | undefined): void {
    this.#context.noteCall(true);
    this.#awaited = { origin: this.#context.origin, inRecord: this.#context.bindRecord() };
    const ended = this.#calls.limited(result).finally(() => {
      // After `close` the defaults are those of the closing.
      if (this.#awaited !== undefined) this.#given = undefined;
      this.#awaited = undefined;
    });
    this.#calls.wait(ended.catch(failure), () => {});
  }

  forward(result: ForwardedRecord, to: string | undefined): void {
    const context = this.#context;
    const given = this.#given ?? {
      timestamp: context.streamTimeMs < 0 ? context.nowMs : context.streamTimeMs,
      headers: [],
    };
    const { key = given.key, value, timestamp, headers = given.headers } = result;
    if (key === undefined) {
      const hint = this.#given === undefined ? ": return a promise from process, or use mapAsync" : "";
      throw new KafkaError(
        "BAD_VALUE",
        `forward() needs an explicit key when no input record is being processed${hint}`,
      );
    }
    const record = { key, value, timestamp: floorTimestamp(timestamp ?? given.timestamp), headers };
    const send = (): void => (to === undefined ? context.forward(record) : context.forwardTo(to, record));
    if (this.#given === undefined) context.defer(send);
    else if (this.#awaited === undefined) send();
    else this.#awaited.inRecord(send);
  }

  close(): void {
    this.#calls.close();
    this.#given = { timestamp: this.#context.nowMs, headers: [] };
    this.#awaited = undefined;
  }
}
