/** The result of `send` for several records: a promise of all their positions. It costs nothing until it is awaited. */
import type { Delivery, SentRecord } from "./delivery.ts";

/** The result of `send` for several records: a promise of all their positions. */
export class MultiRecordSendResult implements Promise<SentRecord[]> {
  readonly [Symbol.toStringTag]: string = "Deliveries";
  readonly #each: readonly Delivery[];
  #all: Promise<SentRecord[]> | undefined;

  /** @internal */
  constructor(each: readonly Delivery[]) {
    this.#each = each;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise, made on demand.
  then<Result = SentRecord[], Failure = never>(
    onSent?: ((sent: SentRecord[]) => Result | PromiseLike<Result>) | null,
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<Result | Failure> {
    return this.#ensurePromise().then(onSent, onFailed);
  }

  catch<Failure = never>(
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<SentRecord[] | Failure> {
    return this.#ensurePromise().catch(onFailed);
  }

  finally(onSettled?: (() => void) | null): Promise<SentRecord[]> {
    return this.#ensurePromise().finally(onSettled);
  }

  #ensurePromise(): Promise<SentRecord[]> {
    // With `Promise.all`, the promises of the records would cost more than sending them.
    this.#all ??= new Promise((resolveAll, reject) => {
      let left = this.#each.length;
      const all = new Array<SentRecord>(left);
      if (left === 0) resolveAll(all);
      this.#each.forEach((delivery, at) => {
        const resolve = (sent: SentRecord): void => {
          all[at] = sent;
          if (--left === 0) resolveAll(all);
        };
        delivery.whenSettled({ resolve, reject });
      });
    });
    return this.#all;
  }
}

export function isRecordList<T>(records: T | readonly T[]): records is readonly T[] {
  return Array.isArray(records);
}
