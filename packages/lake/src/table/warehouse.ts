/** The folder or the bucket with all tables, by the URLs that Iceberg's files contain. */
import { type ObjectStore, ObjectStoreError, objectContentFromBytes, type StoredObject } from "@samsa/env";

export interface WarehouseOptions {
  readonly store: ObjectStore;
  /** The URL under which engines find the objects with the prefix: `file:///data/tables` or `s3://lake/shop`. */
  readonly url: string;
  /** What the keys in the store begin with: empty, or `shop/`. */
  readonly prefix: string;
}

/** No topic can have this name. */
const checkName = "~check";
/** Each other node deletes the object after its own check, which can be between two writes. */
const checkWritesMax = 10;

export class Warehouse {
  readonly url: string;
  readonly #store: ObjectStore;
  readonly #prefix: string;
  #checked: Promise<void> | undefined;

  constructor({ store, url, prefix }: WarehouseOptions) {
    this.#store = store;
    this.url = url;
    this.#prefix = prefix;
  }

  /** For messages. */
  get location(): string {
    return this.#store.location;
  }

  locationOf(table: string): string {
    return `${this.url}/${table}`;
  }

  /**
   * Checks that the store accepts the requests of a table. Some S3 servers ignore `If-None-Match`: with them two commits
   * could replace each other. Rejects with `ObjectStoreError`.
   */
  check(): Promise<void> {
    this.#checked ??= this.#checkOnce().catch((error: unknown) => {
      this.#checked = undefined;
      throw error;
    });
    return this.#checked;
  }

  async #checkOnce(): Promise<void> {
    const url = `${this.url}/${checkName}`;
    const bytes = Buffer.from("Samsa checks that the store accepts its requests.\n");
    for (let writes = 0; writes < checkWritesMax; writes++)
      if (!(await this.writeNew(url, bytes))) return this.delete([url]);
    throw new ObjectStoreError(
      "refused",
      `${this.location} replaces existing objects although the request has If-None-Match: *, so tables would lose rows`,
    );
  }

  /** Rejects with `ObjectStoreError`, like all functions here. */
  read(url: string, bytesMax?: number): Promise<Buffer> {
    return this.#store.get(this.#keyOf(url), bytesMax === undefined ? undefined : { from: 0, to: bytesMax });
  }

  /** Resolves to undefined if there is no such object. */
  async readIfThere(url: string, bytesMax?: number): Promise<Buffer | undefined> {
    try {
      return await this.read(url, bytesMax);
    } catch (error) {
      if (error instanceof ObjectStoreError && error.problem === "missing") return undefined;
      throw error;
    }
  }

  write(url: string, bytes: Buffer): Promise<void> {
    return this.#store.put(this.#keyOf(url), objectContentFromBytes(bytes));
  }

  /** Resolves to false if there is such an object, which can be this one: see `ObjectStore.putNew`. */
  writeNew(url: string, bytes: Buffer): Promise<boolean> {
    return this.#store.putNew(this.#keyOf(url), bytes);
  }

  delete(urls: readonly string[]): Promise<void> {
    return this.#store.delete(urls.map((url) => this.#keyOf(url)));
  }

  /** Yields the objects below a URL. Their keys are URLs here. */
  async *list(url: string): AsyncIterable<StoredObject> {
    for await (const { key, sizeInBytes } of this.#store.list(`${this.#keyOf(url)}/`))
      yield { key: `${this.url}/${key.slice(this.#prefix.length)}`, sizeInBytes };
  }

  /** Java writes `file:/data` for `file:///data`. */
  #keyOf(url: string): string {
    const plain = url.replace(/^file:\/+/, "file:///");
    if (!plain.startsWith(`${this.url}/`))
      throw new ObjectStoreError("refused", `${url} is outside the warehouse location ${this.url}`);
    return this.#prefix + plain.slice(this.url.length + 1);
  }
}
