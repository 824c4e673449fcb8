/** The time limit of a call: its timeout or that of the client, and the caller's signal. */
import type { Clock } from "@samsa/env";
import { abortSignalRule, checkOption, minimumRule, requiredRule } from "../check-options.ts";
import { KafkaError } from "../kafka-error.ts";

/** The timeout and the signal that most calls accept. */
export interface CallOptions {
  /**
   * The timeout of the call, including all retries. Unless the call states otherwise, the default is the client's
   * `timeoutMs`.
   */
  readonly timeoutMs?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
}

const timeoutRule = requiredRule(minimumRule(0));
/** The longest single wait, about three weeks. Requests and timers have room for only a few days more. */
const longestMs = 2_000_000_000;

export class Deadline {
  readonly #clock: Clock;
  readonly #endMs: number;
  readonly #timeoutMs: number;
  readonly signal: AbortSignal | undefined;

  /**
   * Throws KafkaError BAD_OPTION if the timeout or the signal is invalid. Every call with such options creates a
   * Deadline, so they need no other check.
   */
  constructor(clock: Clock, timeoutMs: number, signal?: AbortSignal) {
    checkOption("the call", "timeoutMs", timeoutMs, timeoutRule);
    checkOption("the call", "signal", signal, abortSignalRule);
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#endMs = clock.monotonicMs() + timeoutMs;
    this.signal = signal;
  }

  get leftMs(): number {
    return Math.min(longestMs, Math.max(0, this.#endMs - this.#clock.monotonicMs()));
  }

  get isOver(): boolean {
    return this.leftMs === 0;
  }

  /** Whether the time is over, or the caller has aborted. */
  get hasEnded(): boolean {
    return this.isOver || this.signal?.aborted === true;
  }

  /** The options for a call that is a part of this one. */
  get remaining(): CallOptions {
    const { leftMs, signal } = this;
    return { timeoutMs: Math.ceil(leftMs), ...(signal && { signal }) };
  }

  /** Throws if the caller has aborted the call. */
  check(): void {
    if (this.signal?.aborted === true) throw this.#abortedError();
  }

  throwIfEnded(what: string, last?: KafkaError): void {
    if (this.hasEnded) throw this.endError(what, last);
  }

  /** Creates the error for an expired call. `last` is the error of the last try. */
  error(what: string, last: unknown): KafkaError {
    const reason = KafkaError.is(last) ? `: ${last.message}` : "";
    return new KafkaError("TIMED_OUT", `${what} timed out after ${this.#timeoutMs} ms${reason}`, { cause: last });
  }

  /**
   * Returns the result of the work. Rejects at the deadline, after `ms`, or when the caller aborts; the work itself
   * continues. `missing` is the beginning of the error's message: what did not happen in time.
   */
  within<T>(work: Promise<T>, missing: string, ms: number = this.leftMs): Promise<T> {
    const { signal } = this;
    const timeMs = Math.min(ms, this.leftMs);
    return new Promise((resolve, reject) => {
      const settle = (end: () => void): void => {
        timer.cancel();
        signal?.removeEventListener("abort", giveUp);
        end();
      };
      const giveUp = (): void => settle(() => reject(this.#abortedError()));
      const timer = this.#clock.setTimer(timeMs, () =>
        settle(() => reject(new KafkaError("TIMED_OUT", `${missing} in ${Math.round(timeMs)} ms`))),
      );
      signal?.addEventListener("abort", giveUp, { once: true });
      if (signal?.aborted === true) giveUp();
      work.then(
        (result) => settle(() => resolve(result)),
        (error: unknown) => settle(() => reject(error)),
      );
    });
  }

  /**
   * Resolves when the work is done, after `ms`, or when the caller aborts. Rejects if the work does. It leaves no timer
   * behind, which would keep the process alive.
   */
  wait(work: Promise<unknown>, ms: number = this.leftMs): Promise<void> {
    return new Promise((resolve, reject) => {
      const cancel = this.whenEnded(resolve, ms);
      work.then(cancel, cancel);
      work.then(() => resolve(), reject);
    });
  }

  /** Sleeps, but not past the deadline. Rejects when the caller aborts. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.whenEnded(() => (this.signal?.aborted === true ? reject(this.#abortedError()) : resolve()), delayMs);
    });
  }

  /** Calls the listener once, and never in this call: at the deadline, after `ms`, or at the abort. The result cancels. */
  whenEnded(listener: () => void, ms: number = this.leftMs): () => void {
    const { signal } = this;
    const cancel = (): void => {
      timer.cancel();
      signal?.removeEventListener("abort", end);
    };
    const end = (): void => {
      cancel();
      listener();
    };
    const timer = this.#clock.setTimer(signal?.aborted === true ? 0 : Math.min(ms, this.leftMs), end);
    signal?.addEventListener("abort", end);
    return cancel;
  }

  /** Creates the error for a call that was aborted, or else has expired. */
  endError(what: string, last?: KafkaError): KafkaError {
    return this.signal?.aborted === true ? this.#abortedError() : this.error(what, last);
  }

  #abortedError(): KafkaError {
    return new KafkaError("ABORTED", "the call was aborted", { cause: this.signal?.reason });
  }
}
