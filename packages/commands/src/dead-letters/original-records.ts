/** Reads the record of a dead letter from its own topic, if the letter may lack parts of it. */
import { type Kafka, KafkaError } from "@samsa/client";
import { type DeadLetter, Deadline, fetchOnce, type RawRecord, type StoredRecord } from "@samsa/client/internals";

const fetchBytesMax = 262_144;
/** The letter of a share group has the broker's time, and a producer's clock can be ahead of that. */
const clockSkewMsMax = 60_000;

/**
 * A share group copies no headers. Other writers leave out a value that the dead letter topic refuses, and such a
 * letter would be redriven as a tombstone.
 */
export function mayBeIncomplete({ value }: StoredRecord, { writer, origin }: DeadLetter): boolean {
  return origin.offset !== null && (value === null || writer === "share-group");
}

export class OriginalRecords {
  readonly #kafka: Kafka;
  readonly #timeoutMs: number;
  /** The last response, which usually has the next records too. */
  #fetched: { readonly name: string; readonly records: ReadonlyMap<number, RawRecord> } | undefined;

  constructor(kafka: Kafka, timeoutMs: number) {
    this.#kafka = kafka;
    this.#timeoutMs = timeoutMs;
  }

  /** Resolves with undefined if the record is deleted, or its topic was created again and has another one there. */
  async read(copy: StoredRecord, { origin, writer, timestamp }: DeadLetter): Promise<RawRecord | undefined> {
    const { topic, partition, offset } = origin;
    if (partition === null || offset === null) return undefined;
    const name = `${topic}-${partition}`;
    if (this.#fetched?.name !== name || !this.#fetched.records.has(offset))
      this.#fetched = { name, records: await this.#fetch(topic, partition, offset) };
    const found = this.#fetched.records.get(offset);
    if (found === undefined) return undefined;
    const agrees = (part: "key" | "value"): boolean => copy[part] === null || found[part]?.equals(copy[part]) === true;
    const latestMs = Math.max(copy.timestamp, timestamp ?? -1) + (writer === "share-group" ? clockSkewMsMax : 0);
    return found.timestamp <= latestMs && agrees("key") && agrees("value") ? found : undefined;
  }

  async #fetch(topic: string, partition: number, offset: number): Promise<Map<number, RawRecord>> {
    const { cluster } = this.#kafka;
    const deadline = new Deadline(cluster.world.clock, this.#timeoutMs);
    const found = new Map<number, RawRecord>();
    try {
      const options = { deadline, isReadCommitted: false, bytesMax: fetchBytesMax };
      const { records } = await fetchOnce(cluster, { topic, partition, offset }, options);
      for (let taken = records.take(); taken.length > 0; taken = records.take())
        for (const record of taken) found.set(record.offset, record);
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "OFFSET_OUT_OF_RANGE") throw error;
    }
    return found;
  }
}
