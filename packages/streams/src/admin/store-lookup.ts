/**
 * Finds the rows of a store in its changelog, so it needs no running instance, and the topic's ACLs apply. It reads all
 * partitions, because a row is in that of its task, which the key does not always determine.
 */
import { type ConsumedRecord, type Kafka, KafkaError } from "@samsa/client";
import { type Deadline, readRanges } from "@samsa/client/internals";
import type { DescribedStore, KeyFormat } from "../description/description.ts";
import { bytesToText } from "../description/value-text.ts";
import { type ApplicationGroup, fetchApplication, withoutHiddenTopics } from "./application-group.ts";
import { describeOfflineTopics } from "./offline-topics.ts";
import { type ReadableKey, readKey } from "./readable-key.ts";

export interface StoreLookup {
  readonly applicationId: string;
  readonly store: string;
  /** Undefined: any key. */
  readonly key?: string | undefined;
  readonly rowsMax: number;
  /** Ends the reading, which has no time limit. */
  readonly signal?: AbortSignal;
  /** In offsets. */
  readonly onProgress?: (read: number, total: number) => void;
}

export interface StoreRow extends ReadableKey {
  /** Null is a deletion among the versions of a key. */
  readonly value: string | null;
  /** For readers that know the value's schema. Null if it has a built-in type. */
  readonly valueBytes: Buffer | null;
  readonly timestamp: number;
  readonly partition: number;
  readonly offset: number;
}

export interface StoreRows {
  readonly topic: string;
  /** By key and time. */
  readonly rows: readonly StoreRow[];
  /** False if the limits have dropped rows: those that were read first. */
  readonly isComplete: boolean;
}

const rowBytesMax = 16 * 1024 * 1024;

/** Without a description, the names of the changelogs have those of the stores. */
export function storesOf({ applicationId, changelogs, description }: ApplicationGroup): readonly DescribedStore[] {
  const nameOf = (topic: string): string => topic.slice(applicationId.length + 1).replace(/-changelog$/, "");
  return description?.stores ?? changelogs.map((topic) => ({ name: nameOf(topic), topic, layout: "rows", key: {} }));
}

export function lookupRefusalOf({ name, topic, layout }: DescribedStore): string | undefined {
  if (topic === undefined) return `The store ${name} has no changelog, so only the application can read it.`;
  return layout === "buffer"
    ? `The store ${name} is the buffer of a join or a suppression, which has no lookups.`
    : undefined;
}

export async function lookUpStore(kafka: Kafka, lookup: StoreLookup, deadline: Deadline): Promise<StoreRows> {
  const application = await withoutHiddenTopics(kafka, await fetchApplication(kafka, lookup.applicationId, deadline));
  const stores = storesOf(application);
  const store = stores.find(({ name }) => name === lookup.store);
  if (store === undefined) {
    const names = stores.map(({ name }) => name).join(", ") || "none";
    throw new KafkaError("BAD_OPTION", `${lookup.applicationId} has no store ${lookup.store}. Its stores: ${names}.`);
  }
  const refusal = lookupRefusalOf(store);
  if (refusal !== undefined) throw new KafkaError("BAD_OPTION", refusal);
  const { topic = "", layout, valueType } = store;
  const [offline] = await describeOfflineTopics(kafka, [topic], deadline);
  if (offline !== undefined)
    throw new KafkaError("LEADER_NOT_AVAILABLE", `The store ${store.name} cannot be read now. ${offline}`);
  const formatOf =
    application.windowedChangelogs.includes(topic) && application.description === undefined
      ? undescribedWindow
      : () => store.key;
  const spellings = lookup.key === undefined ? undefined : spellingsOf(lookup.key, store.key);
  const found = new LatestRows(lookup.rowsMax);
  for await (const records of readTopic(kafka, topic, lookup))
    for (const { key: bytes, value, timestamp, partition, offset } of records) {
      if (bytes === null) continue;
      const key = readKey(bytes, formatOf(bytes));
      if (spellings?.includes(key.key) === false) continue;
      const id = `${partition} ${layout === "versions" ? timestamp : ""} ${bytes.toString("latin1")}`;
      found.delete(id);
      // A copy, because the value is a view of a whole response.
      if (value !== null || layout === "versions")
        found.add(id, { ...key, valueBytes: value && Buffer.from(value), timestamp, partition, offset });
    }
  const rows = Array.from(found.rows.values(), (row) => ({
    ...row,
    ...(valueType !== undefined && { valueBytes: null }),
    value: row.valueBytes && bytesToText(row.valueBytes, valueType),
  }));
  const timeOf = ({ startMs, timestamp }: StoreRow): number => startMs ?? timestamp;
  rows.sort((a, b) => (a.key === b.key ? timeOf(a) - timeOf(b) : a.key < b.key ? -1 : 1));
  return { topic, rows, isComplete: found.isComplete };
}

/** A session ends with two times, each of which begins with two zeros. Other windows end with a time and a number. */
function undescribedWindow(key: Buffer): KeyFormat {
  const isSession = key.length >= 16 && [8, 16].every((bytes) => key.readUInt16BE(key.length - bytes) === 0);
  return { window: isSession && key.readInt32BE(key.length - 4) !== 0 ? "session" : "numbered" };
}

/** A key in JSON may be given with spaces, and a string without its quotes. */
function spellingsOf(key: string, { type }: KeyFormat): string[] {
  if (type !== undefined) return [key];
  const compact = /^\s*[[{]/.test(key) ? key.replace(/("(?:[^"\\]|\\.)*"?)|\s+/g, "$1") : key;
  return [key, compact, JSON.stringify(key)];
}

async function* readTopic(
  kafka: Kafka,
  topic: string,
  { signal, onProgress }: StoreLookup,
): AsyncGenerator<readonly ConsumedRecord<Buffer | null, Buffer | null>[]> {
  const ranges = await readRanges(kafka.admin(), topic);
  // A rebuild has deleted the topic.
  if (ranges.length === 0) return;
  const total = ranges.reduce((sum, { start, end }) => sum + end - start, 0);
  const positions = new Map(ranges.map(({ partition, start }) => [partition, start]));
  const partitions = ranges.map(({ partition }) => ({ topic, partition }));
  await using consumer = kafka.consumer({ partitions, from: "earliest", until: "end", onDeleted() {} });
  signal?.throwIfAborted();
  signal?.addEventListener("abort", () => void consumer.close(), { once: true });
  let read = 0;
  for await (const records of consumer.batches()) {
    yield records;
    for (const { partition, offset } of records) {
      read += offset + 1 - (positions.get(partition) ?? 0);
      positions.set(partition, offset + 1);
    }
    onProgress?.(Math.min(read, total), total);
  }
  signal?.throwIfAborted();
}

/** Keeps the rows that were added last. So each kept row has its latest value, however large the store is. */
class LatestRows {
  readonly rows = new Map<string, Omit<StoreRow, "value">>();
  isComplete = true;
  readonly #rowsMax: number;
  #bytes = 0;

  constructor(rowsMax: number) {
    this.#rowsMax = rowsMax;
  }

  add(id: string, row: Omit<StoreRow, "value">): void {
    this.rows.set(id, row);
    this.#bytes += id.length + (row.valueBytes?.length ?? 0);
    for (const first of this.rows.keys()) {
      if (first === id || (this.rows.size <= this.#rowsMax && this.#bytes <= rowBytesMax)) return;
      this.delete(first);
      this.isComplete = false;
    }
  }

  delete(id: string): void {
    const row = this.rows.get(id);
    if (row === undefined) return;
    this.rows.delete(id);
    this.#bytes -= id.length + (row.valueBytes?.length ?? 0);
  }
}
