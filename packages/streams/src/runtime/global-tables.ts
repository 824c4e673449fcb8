/**
 * The global tables of one instance, shared by all its tasks. The owner first adds the complete topics, before any task
 * starts, and then new records as they arrive.
 */

import { createRecordOrigin, prepareDeserialization } from "@samsa/client/internals";
import type { GlobalSourceStep, Topology } from "../graph/topology.ts";
import { deserializeValue } from "../records/record-bytes.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { TopicRecord } from "../records/topic-record.ts";
import type { KeyValueStore } from "../stores/key-value-store.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";

interface Table {
  readonly name: string;
  readonly types: RecordTypes;
  readonly store: KeyValueStore<unknown, unknown>;
}

export class GlobalTables {
  /** The global tables, by topic. */
  readonly #tables = new Map<string, Table>();

  constructor(topology: Topology, openRows: (store: string, definition: StoreDefinition) => StoreRows) {
    for (const { topic, store: name } of globalSourcesOf(topology)) {
      const definition = topology.globalStores.get(name);
      if (definition === undefined) throw new Error(`the topology has no global store ${name}`);
      // The store needs no changelog, because its rows can be read from its topic again.
      const store = definition.open({ name, rows: openRows(name, definition), writeChange: () => {} });
      this.#tables.set(topic, { name, types: definition, store: store as Table["store"] });
    }
  }

  get topics(): readonly string[] {
    return [...this.#tables.keys()];
  }

  /** Returns undefined if no global table has that store. */
  store(name: string): unknown {
    for (const table of this.#tables.values()) if (table.name === name) return table.store;
    return undefined;
  }

  /** Returns undefined if `update` can be called at once; otherwise it must be called after the promise. */
  prepare(record: TopicRecord): Promise<unknown> | undefined {
    const types = this.#tables.get(record.topic)?.types;
    return types === undefined ? undefined : prepareDeserialization(types as never, { ...record, headers: record });
  }

  /** Records without a key are ignored. */
  update({ topic, key, value, timestamp, headers }: TopicRecord): void {
    const table = this.#tables.get(topic);
    if (table === undefined) throw new Error(`no global table reads the topic ${topic}`);
    if (key === null) return;
    const { types, store } = table;
    const ofKey = createRecordOrigin(types.key as never, "key", { headers });
    const rowKey = deserializeValue(types.key, key, () => `a key of the topic ${topic}`, ofKey);
    const ofValue = createRecordOrigin(types.value as never, "value", { headers });
    const row =
      value === null ? null : deserializeValue(types.value, value, () => `a value of the topic ${topic}`, ofValue);
    store.put(rowKey, row, timestamp);
  }
}

function globalSourcesOf({ steps }: Topology): GlobalSourceStep[] {
  return steps.filter((step) => step.kind === "global");
}
