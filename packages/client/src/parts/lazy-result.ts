/**
 * The result of a method of a part that is still to be loaded. Like a `Delivery`, it need not be awaited, and only then
 * is the method's own result awaited: a producer keeps the failures that nobody has seen for `flush`.
 */
export class LazyProxyCallResult implements Promise<unknown> {
  readonly [Symbol.toStringTag]: string = "LazyResult";
  /** Whether somebody has awaited the result. */
  isSeen = false;
  /** Within an object, because a promise would await the result itself. */
  readonly #called: Promise<{ readonly result: unknown }>;

  constructor(called: Promise<{ readonly result: unknown }>) {
    this.#called = called;
    called.catch(() => {});
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise, made on demand.
  then<Result = unknown, Failure = never>(
    onDone?: ((result: unknown) => Result | PromiseLike<Result>) | null,
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<Result | Failure> {
    this.isSeen = true;
    return this.#called.then(({ result }) => result).then(onDone, onFailed);
  }

  catch<Failure = never>(
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<unknown | Failure> {
    return this.then(null, onFailed);
  }

  /** For a method that returns an iterator. */
  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    yield* (await this) as AsyncIterable<unknown>;
  }

  finally(onSettled?: (() => void) | null): Promise<unknown> {
    return this.then().finally(onSettled);
  }
}
