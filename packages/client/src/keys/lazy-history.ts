/** The result of `history`, which reads nothing until it is awaited or iterated. */
import type { KeyHistory, KeyRecord } from "./key-options.ts";

type Records<Key, Value> = KeyRecord<Key, Value>[];
type Pages<Item> = () => Promise<AsyncIterable<Item[]>>;

export class LazyHistory<Key, Value> implements KeyHistory<Key, Value> {
  readonly [Symbol.toStringTag]: string = "KeyHistory";
  readonly #pages: Pages<KeyRecord<Key, Value>>;
  #all: Promise<Records<Key, Value>> | undefined;

  constructor(pages: Pages<KeyRecord<Key, Value>>) {
    this.#pages = pages;
  }

  [Symbol.asyncIterator](): AsyncIterator<KeyRecord<Key, Value>> {
    return flattenPages(this.#pages);
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise, made on demand.
  then<Result = Records<Key, Value>, Failure = never>(
    onDone?: ((records: Records<Key, Value>) => Result | PromiseLike<Result>) | null,
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<Result | Failure> {
    this.#all ??= this.#readAll();
    return this.#all.then(onDone, onFailed);
  }

  catch<Failure = never>(
    onFailed?: ((error: unknown) => Failure | PromiseLike<Failure>) | null,
  ): Promise<Records<Key, Value> | Failure> {
    return this.then(null, onFailed);
  }

  finally(onSettled?: (() => void) | null): Promise<Records<Key, Value>> {
    return this.then().finally(onSettled);
  }

  async #readAll(): Promise<Records<Key, Value>> {
    const all: Records<Key, Value> = [];
    for await (const page of await this.#pages()) all.push(...page);
    return all;
  }
}

/** An abort ends the loop also within a page. */
export async function* flattenPages<Item>(pages: Pages<Item>, signal?: AbortSignal): AsyncGenerator<Item, void> {
  for await (const page of await pages())
    for (const item of page) {
      if (signal?.aborted === true) return;
      yield item;
    }
}
