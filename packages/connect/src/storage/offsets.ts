/** The positions of sources as `connect-offsets` has them: by connector and source partition. */
import { parseRoundedJson } from "@samsa/values";
import type { SourceOffset, SourcePartition } from "../connector/index.ts";
import type { RecordToStore } from "./configurations.ts";
import { asJsonObject, canonicalJson } from "./json-objects.ts";

export interface StoredOffset {
  readonly partition: SourcePartition;
  readonly offset: SourceOffset;
}

interface Kept {
  readonly partition: SourcePartition;
  /** Undefined for a tombstone. */
  readonly offset: SourceOffset | undefined;
  /** As the topic has it: other workers write the names of a partition in another order. */
  readonly key: string;
  /** The key stays in this partition of the topic, even if more are added, because its records need an order. */
  readonly topicPartition: number;
  readonly timestampMs: number;
}

export class SourceOffsetStore {
  /**
   * A source partition can have several keys. They are in different partitions of the topic, so only their
   * timestamps order them, the newest first. As in Kafka Connect, a tombstone deletes its own key in all of them.
   */
  #connectors = new Map<string, Map<string, readonly Kept[]>>();
  /** Gets the records during a second replay. */
  #next: SourceOffsetStore | undefined;
  /** Each with its connector. */
  readonly #noteListeners = new Map<(partition: SourcePartition) => void, string>();
  /** Each with its connector. */
  readonly #rollbackListeners = new Map<() => void, string>();

  replay(key: string, text: string | undefined, topicPartition = 0, timestampMs = 0): void {
    if (this.#next === undefined) this.#apply(key, text, topicPartition, timestampMs);
    else this.#next.replay(key, text, topicPartition, timestampMs);
  }

  #apply(key: string, text: string | undefined, topicPartition: number, writtenMs: number): void {
    const [connector, partition] = parseRoundedJson(key) as unknown[];
    if (typeof connector !== "string") return;
    const offsets = this.#connectors.getOrInsertComputed(connector, () => new Map<string, readonly Kept[]>());
    const id = canonicalJson(partition);
    const offset = text === undefined ? null : parseRoundedJson(text);
    const former = offsets.get(id) ?? [];
    const kept = former.filter((each) => each.key !== key || each.topicPartition !== topicPartition);
    // Within a partition of the topic the later record is the newer one, even if the workers' clocks differ.
    const earlier = former.find((each) => each.topicPartition === topicPartition);
    const timestampMs = Math.max(writtenMs, earlier?.timestampMs ?? writtenMs);
    kept.unshift({
      key,
      topicPartition,
      timestampMs,
      partition: asJsonObject(partition),
      offset: offset === null ? undefined : asJsonObject(offset),
    });
    kept.sort((a, b) => b.timestampMs - a.timestampMs);
    offsets.set(id, kept);
    if (asJsonObject(partition).samsa === undefined) return;
    for (const [listener, own] of this.#noteListeners) if (own === connector) listener(asJsonObject(partition));
  }

  /** The listener is called after each change of the connector's notes. Returns the function that removes it. */
  onNote(connector: string, listener: (partition: SourcePartition) => void): () => void {
    this.#noteListeners.set(listener, connector);
    return () => this.#noteListeners.delete(listener);
  }

  /** Running sources still read their offsets, so only the result of a second replay counts. */
  clear(replayed: Promise<void>, isRecreated = false): void {
    const next = new SourceOffsetStore();
    this.#next = next;
    void replayed.then(() => {
      if (this.#next !== next) return;
      this.#next = undefined;
      const former = this.#connectors;
      this.#connectors = next.#connectors;
      for (const [listener, connector] of this.#rollbackListeners)
        if (!isRecreated && this.#lacksAnyOf(connector, former.get(connector))) listener();
    });
  }

  /** The listener is called when the topic has lost the connector's last offsets. Returns the function that removes it. */
  onRollback(connector: string, listener: () => void): () => void {
    this.#rollbackListeners.set(listener, connector);
    return () => this.#rollbackListeners.delete(listener);
  }

  /** Any failure starts a second replay, also of a topic that has lost nothing. Compaction removes tombstones. */
  #lacksAnyOf(connector: string, former: ReadonlyMap<string, readonly Kept[]> = new Map()): boolean {
    return [...former].some(([id, [newest]]) => {
      const [current] = this.#connectors.get(connector)?.get(id) ?? [];
      if (current === undefined) return newest?.offset !== undefined;
      return newest !== undefined && current.timestampMs < newest.timestampMs;
    });
  }

  /** Forgets the source partitions that were deleted before this time. Call it only when the whole topic is replayed. */
  forgetTombstones(beforeMs: number): void {
    for (const [connector, offsets] of this.#connectors) {
      for (const [id, kept] of offsets)
        if (kept.every(({ offset, timestampMs }) => offset === undefined && timestampMs < beforeMs)) offsets.delete(id);
      if (offsets.size === 0) this.#connectors.delete(connector);
    }
  }

  /** Includes those that were deleted. */
  get connectors(): string[] {
    return [...this.#connectors.keys()];
  }

  of(connector: string): readonly StoredOffset[] {
    const stored = this.#connectors.get(connector)?.values() ?? [];
    return [...stored].flatMap((kept) => newestOffset(kept) ?? []);
  }

  get(connector: string, partition: SourcePartition): SourceOffset | undefined {
    return newestOffset(this.#kept(connector, partition))?.offset;
  }

  /** Each of the partition's keys is written, so that no outdated one can win by its timestamp. Undefined deletes. */
  recordsForAllKeys(connector: string, partition: SourcePartition, offset: SourceOffset | undefined): RecordToStore[] {
    const kept = this.#kept(connector, partition);
    if (kept.length === 0) return [{ key: JSON.stringify([connector, partition]), value: offset }];
    return kept.map(({ key, topicPartition }) => ({ key, partition: topicPartition, value: offset })).reverse();
  }

  #kept(connector: string, partition: SourcePartition): readonly Kept[] {
    return this.#connectors.get(connector)?.get(canonicalJson(partition)) ?? [];
  }
}

function newestOffset(kept: readonly Kept[]): StoredOffset | undefined {
  for (const { key, timestampMs, partition, offset } of kept) {
    const isDeleted = kept.some(
      (each) => each.offset === undefined && each.key === key && each.timestampMs > timestampMs,
    );
    if (offset !== undefined && !isDeleted) return { partition, offset };
  }
  return undefined;
}
