/** One call of a handler, with its signal and its timeout. */
import type { Clock } from "@samsa/env";
import { int32Max } from "../../check-options.ts";
import { KafkaError } from "../../kafka-error.ts";

/** The second argument of a handler of `run`. Declare it without a default value. */
export interface HandlerContext {
  /** Aborts when the handler should stop: at its timeout, at `close`, and when its partition or lock is taken away. */
  readonly signal: AbortSignal;
  /** 1 for the first attempt. */
  readonly attempt: number;
}

export class Attempt implements HandlerContext {
  readonly attempt: number;
  /** Created on demand, because it costs more than a fast handler. */
  #controller: AbortController | undefined;
  #reason: KafkaError | undefined;

  constructor(attempt: number) {
    this.attempt = attempt;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    return this.#controller.signal;
  }

  get isSignalRead(): boolean {
    return this.#controller !== undefined;
  }

  /** Whether the handler has read its signal, and was told to stop for another reason than its timeout. */
  get isInterrupted(): boolean {
    return this.isSignalRead && this.#reason?.code === "ABORTED";
  }

  /** `reason` is the message of the signal's error. */
  interrupt(reason: string): void {
    this.#abort(new KafkaError("ABORTED", reason));
  }

  /** Rejects and aborts the signal after `timeoutMs`, unless that is 0. `what` names the record. */
  within(clock: Clock, timeoutMs: number, handling: Promise<unknown>, what: () => string): Promise<unknown> {
    if (timeoutMs === 0 || timeoutMs > int32Max) return handling;
    return new Promise((resolve, reject) => {
      const timer = clock.setTimer(timeoutMs, () => {
        const error = new KafkaError("TIMED_OUT", `the handler did not finish ${what()} in ${timeoutMs} ms`);
        reject(error);
        this.#abort(error);
      });
      handling.then(
        (result) => {
          timer.cancel();
          resolve(result);
        },
        (error: unknown) => {
          timer.cancel();
          reject(error);
        },
      );
    });
  }

  #abort(reason: KafkaError): void {
    this.#reason ??= reason;
    this.#controller?.abort(this.#reason);
  }
}
