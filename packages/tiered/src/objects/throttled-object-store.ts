/**
 * An object store with quotas: the bytes per second that are written to it and read from it
 * (`remote.log.manager.copy.max.bytes.per.second` and `.fetch.max.bytes.per.second`).
 *
 * Invariant: each part counts when it goes, so an object of any size begins at once and takes its time.
 */
import type { Clock, ObjectContent, ObjectStore, StoredObject } from "@samsa/env";
import { ByteRateThrottle } from "@samsa/log";

/** Return the bytes per second. */
export interface ObjectStoreQuotas {
  readonly copies: () => number;
  readonly reads: () => number;
}

export class ThrottledObjectStore implements ObjectStore {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #quotas: ObjectStoreQuotas;
  readonly #copies: ByteRateThrottle;
  readonly #reads: ByteRateThrottle;
  readonly #waiting = new Set<() => void>();
  #isClosed = false;

  constructor(store: ObjectStore, clock: Clock, quotas: ObjectStoreQuotas) {
    this.#store = store;
    this.#clock = clock;
    this.#quotas = quotas;
    this.#copies = new ByteRateThrottle(clock, { bytesPerSecond: quotas.copies() });
    this.#reads = new ByteRateThrottle(clock, { bytesPerSecond: quotas.reads() });
  }

  get location(): string {
    return this.#store.location;
  }

  put(key: string, content: ObjectContent): Promise<void> {
    const read = async (target: Buffer, position: number): Promise<void> => {
      await this.#copying(target.length);
      await content.read(target, position);
    };
    return this.#store.put(key, { sizeInBytes: content.sizeInBytes, read });
  }

  async putNew(key: string, content: Buffer): Promise<boolean> {
    await this.#copying(content.length);
    return this.#store.putNew(key, content);
  }

  #copying(bytes: number): Promise<void> {
    this.#copies.bytesPerSecond = this.#quotas.copies();
    return this.#pause(this.#copies.reserve(bytes));
  }

  async get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer> {
    this.#reads.bytesPerSecond = this.#quotas.reads();
    await this.#pause(this.#reads.reserve(range === undefined ? 0 : range.to - range.from));
    const bytes = await this.#store.get(key, range);
    // The size of a whole object is only known now; the next reader waits for it.
    if (range === undefined) this.#reads.reserve(bytes.length);
    return bytes;
  }

  async #pause(waitMs: number): Promise<void> {
    if (waitMs === 0 || this.#isClosed) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#clock.setTimer(waitMs, resolve, { background: true });
    this.#waiting.add(resolve);
    await promise;
    timer.cancel();
    this.#waiting.delete(resolve);
  }

  delete(keys: readonly string[]): Promise<void> {
    return this.#store.delete(keys);
  }

  list(prefix: string): AsyncIterable<StoredObject> {
    return this.#store.list(prefix);
  }

  /** Ends all pauses. */
  close(): void {
    this.#isClosed = true;
    for (const resolve of this.#waiting) resolve();
  }
}
