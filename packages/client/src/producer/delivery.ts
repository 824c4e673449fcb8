/**
 * The result of `send`: a promise of the record's position. It costs nothing until it is awaited, and awaiting it is
 * optional: `flush()` throws failures that nobody has handled, and they never become unhandled rejections.
 */
import type { BatchWaiter, ProducerBatch } from "./sending/producer-batch.ts";
import type { UnhandledFailure } from "./unhandled-failures.ts";

/** The position of the stored record. */
export interface SentRecord {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the record; -1 with `acks: 0`, because the broker does not respond then. */
  readonly offset: number;
  /** The stored timestamp, in milliseconds since 1970. */
  readonly timestamp: number;
}

/** The result of `send`: a promise of the record's position. Awaiting it is optional. */
export class Delivery implements Promise<SentRecord> {
  readonly [Symbol.toStringTag]: string = "Delivery";
  #batch: ProducerBatch | undefined;
  #index = 0;
  #failure: UnhandledFailure | undefined;
  #promise: Promise<SentRecord> | undefined;
  #settle: BatchWaiter | undefined;
  #observer: BatchWaiter | undefined;
  #over: (() => void) | undefined;

  /**
   * Calls `over` when the record is acknowledged or has failed. This does not count as awaiting the result.
   * @internal
   */
  whenOver(over: () => void): void {
    this.#over = over;
    if (this.#failure !== undefined) over();
    else this.#batch?.whenOver(over);
  }

  /**
   * Reports the result once. This does not count as awaiting it either.
   * @internal
   */
  observe(resolve: (sent: SentRecord) => void, reject: (error: unknown) => void): void {
    // An aborted record has failed for its caller, and may still arrive.
    const once =
      <Result>(report: (result: Result) => void) =>
      (result: Result): void => {
        if (this.#observer !== undefined) report(result);
        this.#observer = undefined;
      };
    this.#observer = { isObserver: true, resolve: once(resolve), reject: once(reject) };
    if (this.#failure !== undefined) this.#observer.reject(this.#failure.error);
    else this.#batch?.whenSettled(this.#index, this.#observer);
  }

  /**
   * The result without a promise; undefined if it must be awaited.
   * @internal
   */
  get acknowledged(): SentRecord | undefined {
    return this.#failure === undefined ? this.#batch?.acknowledged(this.#index) : undefined;
  }

  /**
   * The record was added to a batch.
   * @internal
   */
  appended(batch: ProducerBatch, index: number): void {
    this.#batch = batch;
    if (this.#over !== undefined) batch.whenOver(this.#over);
    this.#index = index;
    if (this.#observer !== undefined) batch.whenSettled(index, this.#observer);
    if (this.#settle !== undefined) batch.whenSettled(index, this.#settle);
  }

  /**
   * The record failed before it was added to a batch, or its caller has given up. Returns the failure if nobody awaits the result yet.
   * @internal
   */
  failed(error: unknown): UnhandledFailure {
    this.#failure = { error, left: this.#settle === undefined ? 1 : 0 };
    this.#over?.();
    this.#observer?.reject(error);
    this.#settle?.reject(error);
    return this.#failure;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise, made on demand.
  then<Result = SentRecord, Failure = never>(
    onSent?: ((sent: SentRecord) => Result | PromiseLike<Result>) | null,
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<Result | Failure> {
    return this.#ensurePromise().then(onSent, onFailed);
  }

  catch<Failure = never>(
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<SentRecord | Failure> {
    return this.#ensurePromise().catch(onFailed);
  }

  finally(onSettled?: (() => void) | null): Promise<SentRecord> {
    return this.#ensurePromise().finally(onSettled);
  }

  #ensurePromise(): Promise<SentRecord> {
    this.#promise ??= new Promise((resolve, reject) => this.whenSettled({ resolve, reject }));
    return this.#promise;
  }

  /**
   * Awaits the result without a promise. A delivery is awaited either in this way, and only once, or with `then`.
   * @internal
   */
  whenSettled(waiter: BatchWaiter): void {
    if (this.#failure !== undefined) {
      this.#failure.left = 0;
      waiter.reject(this.#failure.error);
    } else {
      this.#settle = waiter;
      this.#batch?.whenSettled(this.#index, waiter);
    }
  }
}
