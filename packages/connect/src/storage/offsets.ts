/** The positions of sources as `connect-offsets` has them: by connector and source partition. */
import type { SourceOffset, SourcePartition } from "../connector/index.ts";
import type { RecordToStore } from "./configurations.ts";
import { asJsonObject, canonicalJson } from "./json-objects.ts";

export interface StoredOffset {
  readonly partition: SourcePartition;
  readonly offset: SourceOffset;
}

interface Kept extends StoredOffset {
  /** As the topic has it: other workers write the names of a partition in another order. */
  readonly key: string;
  /** The key stays in this partition of the topic, even if more are added, because its records need an order. */
  readonly topicPartition: number;
  readonly timestampMs: number;
}

export class SourceOffsetStore {
  /**
   * A source partition can have several keys. They are in different partitions of the topic, so only their
   * timestamps order them, the newest first. A tombstone only deletes its own key.
   */
  #connectors = new Map<string, Map<string, readonly Kept[]>>();
  /** Gets the records during a second replay. */
  #next: SourceOffsetStore | undefined;
  readonly #listeners = new Map<string, () => void>();

  replay(key: string, text: string | undefined, topicPartition = 0, timestampMs = 0): void {
    if (this.#next === undefined) this.#apply(key, text, topicPartition, timestampMs);
    else this.#next.replay(key, text, topicPartition, timestampMs);
  }

  #apply(key: string, text: string | undefined, topicPartition: number, writtenMs: number): void {
    const [connector, partition] = JSON.parse(key) as unknown[];
    if (typeof connector !== "string") return;
    const offsets = this.#connectors.get(connector) ?? new Map<string, readonly Kept[]>();
    this.#connectors.set(connector, offsets);
    const id = canonicalJson(partition);
    const offset = text === undefined ? null : JSON.parse(text);
    const former = offsets.get(id) ?? [];
    const kept = former.filter((each) => each.key !== key || each.topicPartition !== topicPartition);
    // Within a partition of the topic the later record is the newer one, even if the workers' clocks differ.
    const earlier = former.find((each) => each.topicPartition === topicPartition);
    const timestampMs = Math.max(writtenMs, earlier?.timestampMs ?? writtenMs);
    if (offset !== null)
      kept.unshift({
        key,
        topicPartition,
        timestampMs,
        partition: asJsonObject(partition),
        offset: asJsonObject(offset),
      });
    kept.sort((a, b) => b.timestampMs - a.timestampMs);
    if (kept.length === 0) offsets.delete(id);
    else offsets.set(id, kept);
    if (offsets.size === 0) this.#connectors.delete(connector);
    this.#listeners.get(`${id} ${connector}`)?.();
  }

  /** The listener is called after each record of the partition. It replaces an earlier one. */
  setListener(connector: string, partition: SourcePartition, listener: () => void): void {
    this.#listeners.set(`${canonicalJson(partition)} ${connector}`, listener);
  }

  /** Running sources still read their offsets, so only the result of a second replay counts. */
  clear(replayed: Promise<void>): void {
    const next = new SourceOffsetStore();
    this.#next = next;
    void replayed.then(() => {
      if (this.#next !== next) return;
      this.#next = undefined;
      this.#connectors = next.#connectors;
    });
  }

  of(connector: string): readonly StoredOffset[] {
    const stored = this.#connectors.get(connector)?.values() ?? [];
    return [...stored].flatMap(([kept]) =>
      kept === undefined ? [] : { partition: kept.partition, offset: kept.offset },
    );
  }

  get(connector: string, partition: SourcePartition): SourceOffset | undefined {
    return this.#kept(connector, partition)[0]?.offset;
  }

  /** `offset`: undefined deletes it. */
  record(connector: string, partition: SourcePartition, offset: SourceOffset | undefined): RecordToStore {
    const [kept] = this.#kept(connector, partition);
    if (kept === undefined) return { key: JSON.stringify([connector, partition]), value: offset };
    return { key: kept.key, partition: kept.topicPartition, value: offset };
  }

  /** Like `record`, for each of the partition's keys, so that no outdated offset can win by its timestamp. */
  recordsForAllKeys(connector: string, partition: SourcePartition, offset: SourceOffset | undefined): RecordToStore[] {
    const others = this.#kept(connector, partition).slice(1);
    return [
      ...others.map(({ key, topicPartition }) => ({ key, partition: topicPartition, value: offset })),
      this.record(connector, partition, offset),
    ];
  }

  #kept(connector: string, partition: SourcePartition): readonly Kept[] {
    return this.#connectors.get(connector)?.get(canonicalJson(partition)) ?? [];
  }
}
