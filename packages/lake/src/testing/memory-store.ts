/**
 * An object store in memory whose requests can fail: before they take effect, or afterwards, when the response is lost.
 */
import { type ObjectContent, type ObjectStore, ObjectStoreError, type StoredObject } from "@samsa/env";
import { Warehouse } from "../table/warehouse.ts";

export type InjectedFault = "refused" | "lost response";

export class MemoryObjectStore implements ObjectStore {
  readonly location = "memory";
  readonly objects = new Map<string, Buffer>();
  /** Called for each request. */
  fault: (operation: "get" | "put" | "putNew" | "delete" | "list", key: string) => InjectedFault | undefined = () =>
    undefined;

  get warehouse(): Warehouse {
    return new Warehouse({ store: this, url: "s3://lake/shop", prefix: "shop/" });
  }

  async put(key: string, content: ObjectContent): Promise<void> {
    const bytes = Buffer.alloc(content.sizeInBytes);
    await content.read(bytes, 0);
    this.#carryOut("put", key, () => this.objects.set(key, bytes));
  }

  async putNew(key: string, content: Buffer): Promise<boolean> {
    return this.#carryOut("putNew", key, () => {
      if (this.objects.has(key)) return false;
      this.objects.set(key, Buffer.from(content));
      return true;
    });
  }

  async get(key: string): Promise<Buffer> {
    return this.#carryOut("get", key, () => {
      const bytes = this.objects.get(key);
      if (bytes === undefined) throw new ObjectStoreError("missing", `${key} does not exist`);
      return bytes;
    });
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (const key of keys) this.#carryOut("delete", key, () => this.objects.delete(key));
  }

  async *list(prefix: string): AsyncIterable<StoredObject> {
    const found = this.#carryOut("list", prefix, () =>
      [...this.objects.keys()].filter((key) => key.startsWith(prefix)),
    );
    for (const key of found.sort()) yield { key, sizeInBytes: this.objects.get(key)?.length ?? 0 };
  }

  #carryOut<Result>(operation: Parameters<MemoryObjectStore["fault"]>[0], key: string, work: () => Result): Result {
    const fault = this.fault(operation, key);
    const failure = new ObjectStoreError("unavailable", `${operation} ${key}: ${fault}`);
    if (fault === "refused") throw failure;
    const result = work();
    if (fault === "lost response") throw failure;
    return result;
  }
}
