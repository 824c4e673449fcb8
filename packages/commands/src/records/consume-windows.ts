/** The windows in the keys that `samsa consume` prints. */
import type { ConsumedRecord, Kafka } from "@samsa/client";
import { mayHaveWindow, type ReadableKey, WindowedKeyReader } from "@samsa/streams/admin";
import type { DecodedValue } from "./registry-values.ts";

type Record = Pick<ConsumedRecord<DecodedValue, DecodedValue>, "topic" | "key" | "headerList">;

export class ConsumedWindows {
  readonly #reader = new WindowedKeyReader();
  #isLoaded = false;

  /** The applications are described once, and only if a key needs it. Returns undefined if `read` need not wait. */
  prepare(kafka: Kafka, record: Record): Promise<unknown> | undefined {
    const { key } = record;
    if (this.#isLoaded || !Buffer.isBuffer(key) || !mayHaveWindow(key) || this.read(record)) return undefined;
    this.#isLoaded = true;
    return this.#reader.loadApplications(kafka);
  }

  read({ topic, key, headerList }: Record): ReadableKey | undefined {
    return Buffer.isBuffer(key) ? this.#reader.read(topic, key, headerList) : undefined;
  }
}
