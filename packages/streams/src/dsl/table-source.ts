/**
 * Builds a table from the records of a topic or a stream. The rows are stored if a store is named or a later step needs
 * them.
 */

import { checkWholeNumbers } from "../checks/whole-numbers.ts";
import type { StoreSettings, TopologyBuilder } from "../graph/topology-builder.ts";
import { materializedValueGetter, versionedValueGetter } from "../operators/tables/table-rows.ts";
import { tableSourceOperator, versionedTableSourceOperator } from "../operators/tables/table-source.ts";
import { keyValueStore } from "../stores/key-value-store.ts";
import { versionedStore } from "../stores/versioned-store.ts";
import { type KnownRecordTypes, withDefaultTypes } from "./options.ts";
import type { TableStep } from "./table.ts";

export interface TableSource<Key, Value> extends KnownRecordTypes<Key, Value> {
  readonly name: string;
  readonly parent: string;
  readonly store: string;
  readonly isStoreNamed: boolean;
  readonly settings: StoreSettings & { readonly historyMs?: number };
}

export function addTableSource<Key, Value>(
  topology: TopologyBuilder,
  { name, parent, store, isStoreNamed, settings, key, value }: TableSource<Key, Value>,
): TableStep<Key, Value> {
  const { historyMs } = settings;
  const isVersioned = historyMs !== undefined;
  if (isVersioned) checkWholeNumbers({ historyMs }, 0);
  let isKept = false;
  topology.addProcessor(name, [parent], (context) =>
    isVersioned
      ? versionedTableSourceOperator(store)(context)
      : tableSourceOperator(isKept ? store : undefined)(context),
  );
  const keep = (): void => {
    if (isKept) return;
    const types = withDefaultTypes({ key, value }, `the store ${store}`, topology);
    topology.addStore(store, isVersioned ? versionedStore(types, historyMs) : keyValueStore(types), settings);
    topology.connectStores(name, [store]);
    isKept = true;
  };
  if (isStoreNamed || isVersioned) keep();
  return {
    name,
    key,
    value,
    isVersioned,
    enableSendingOldValues(mustKeep) {
      if (mustKeep) keep();
      return isKept;
    },
    rows() {
      keep();
      return isVersioned ? versionedValueGetter(store) : materializedValueGetter(store);
    },
  };
}
