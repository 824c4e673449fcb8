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
  readonly rows: StoreRows;
  /** While the topic is read again: the keys that it has had since. */
  found?: Set<string> | undefined;
}

export class GlobalTables {
  /** The global tables, by topic. */
  readonly #tables = new Map<string, Table>();

  constructor(topology: Topology, openRows: (store: string, definition: StoreDefinition) => StoreRows) {
    for (const { topic, store: name } of globalSourcesOf(topology)) {
      const definition = topology.globalStores.get(name);
      if (definition === undefined) throw new Error(`the topology has no global store ${name}`);
      // The store needs no changelog, because its rows can be read from its topic again.
      const rows = openRows(name, definition);
      const store = definition.open({ name, rows, writeChange: () => {} });
      this.#tables.set(topic, { name, types: definition, rows, store: store as Table["store"] });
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
  update(record: TopicRecord): void {
    const { topic, key, value, timestamp, headers } = record;
    const { types, store } = this.#tableOf(topic);
    if (key === null) return;
    const rowKey = this.#findKey(record, key);
    const ofValue = createRecordOrigin(types.value as never, "value", { headers });
    const row =
      value === null ? null : deserializeValue(types.value, value, () => `a value of the topic ${topic}`, ofValue);
    store.put(rowKey, row, timestamp);
  }

  /** Called before the topic is read again, to find the rows whose deletions were missed. The rows stay meanwhile. */
  beginComparison(topic: string): void {
    this.#tableOf(topic).found = new Set();
  }

  /** Takes a record that `update` has had before. */
  confirm(record: TopicRecord): void {
    try {
      if (record.key !== null) this.#findKey(record, record.key);
    } catch {
      // Its update has failed too, and was reported.
    }
  }

  /** Deletes the rows whose keys the topic no longer has. */
  endComparison(topic: string): void {
    const table = this.#tableOf(topic);
    const { rows, store, found } = table;
    table.found = undefined;
    const gone = [...rows.range()].filter(([key]) => found?.has(key.toString("latin1")) === false);
    for (const [key, { timestamp }] of gone) store.put(store.serde.toKey(key), null, timestamp);
  }

  #findKey({ topic, headers }: TopicRecord, key: Buffer): unknown {
    const { types, store, found } = this.#tableOf(topic);
    const origin = createRecordOrigin(types.key as never, "key", { headers });
    const rowKey = deserializeValue(types.key, key, () => `a key of the topic ${topic}`, origin);
    found?.add(store.serde.ofKey(rowKey).toString("latin1"));
    return rowKey;
  }

  #tableOf(topic: string): Table {
    const table = this.#tables.get(topic);
    if (table === undefined) throw new Error(`no global table reads the topic ${topic}`);
    return table;
  }
}

function globalSourcesOf({ steps }: Topology): GlobalSourceStep[] {
  return steps.filter((step) => step.kind === "global");
}
