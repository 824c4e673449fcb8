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
}

export class SourceOffsetStore {
  readonly #connectors = new Map<string, Map<string, Kept>>();

  replay(key: string, text: string | undefined): void {
    const [connector, partition] = JSON.parse(key) as unknown[];
    if (typeof connector !== "string") return;
    const offsets = this.#connectors.get(connector) ?? new Map<string, Kept>();
    this.#connectors.set(connector, offsets);
    const id = canonicalJson(partition);
    const offset = text === undefined ? null : JSON.parse(text);
    if (offset === null) offsets.delete(id);
    else offsets.set(id, { key, partition: asJsonObject(partition), offset: asJsonObject(offset) });
    if (offsets.size === 0) this.#connectors.delete(connector);
  }

  clear(): void {
    this.#connectors.clear();
  }

  of(connector: string): readonly StoredOffset[] {
    const stored = this.#connectors.get(connector)?.values() ?? [];
    return Array.from(stored, ({ partition, offset }) => ({ partition, offset }));
  }

  get(connector: string, partition: SourcePartition): SourceOffset | undefined {
    return this.#connectors.get(connector)?.get(canonicalJson(partition))?.offset;
  }

  /** `offset`: undefined deletes it. */
  record(connector: string, partition: SourcePartition, offset: SourceOffset | undefined): RecordToStore {
    const kept = this.#connectors.get(connector)?.get(canonicalJson(partition));
    return { key: kept?.key ?? JSON.stringify([connector, partition]), value: offset };
  }
}
