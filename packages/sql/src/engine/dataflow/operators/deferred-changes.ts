/**
 * Stores the input that a window function or a list aggregate leaves to the next transaction, because the current
 * transaction has had enough work. A change is a row with a weight (1 inserts, -1 retracts), and its key begins with
 * the prefix of its partition or group. Changes are stored by these keys, so that one pass over a partition applies
 * them all. A change with the weight 0 only marks the row at which an interrupted pass continues.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import type { Backlog } from "../../../storage/stores/backlog.ts";
import { groupPrefix, groupPrefixOf, type OperatorStore } from "../../../storage/stores/operator-store.ts";
import type { Work } from "./operator.ts";
import type { KeyedChange } from "./partition-cursor.ts";

export interface PartitionChanges {
  readonly prefix: string;
  /** In descending order. */
  readonly changes: readonly KeyedChange[];
  /** The rows up to this key are right already, also after these changes. */
  readonly doneKey: string;
}

type StoredChange = readonly [weight: number, row: Row];

/** No group of values begins with this character. */
const changesPrefix = groupPrefix("!changes");
const doneKeyName = groupPrefix("!done");

export class DeferredChanges {
  readonly backlog: Backlog;
  readonly #store: OperatorStore;

  constructor(store: OperatorStore, backlog: Backlog) {
    this.#store = store;
    this.backlog = backlog;
    backlog.hasWork = this.#firstKey !== undefined;
  }

  *add({ prefix, changes, doneKey }: PartitionChanges): Work {
    const store = this.#store;
    this.backlog.hasWork = true;
    // A new change can affect the rows that were done.
    if (doneKey !== "" || prefix <= this.#doneKey) store.write(doneKeyName, doneKey === "" ? undefined : [doneKey]);
    for (const { key, weight, row } of changes.toReversed()) {
      const known = store.get(changesPrefix + key) as StoredChange | undefined;
      yield store.write(changesPrefix + key, [weight + (known?.[0] ?? 0), row] satisfies StoredChange);
    }
  }

  /** Returns the changes of the first partition. The backlog must have work. */
  *first(): Generator<void, PartitionChanges, undefined> {
    const prefix = groupPrefixOf(this.#firstKey as string);
    const changes: KeyedChange[] = [];
    for (const [key, value] of this.#store.scan(changesPrefix + prefix)) {
      const [weight, row] = value as StoredChange;
      yield void changes.push({ key: key.slice(changesPrefix.length), weight, row });
    }
    return { prefix, changes: changes.reverse(), doneKey: this.#doneKey };
  }

  /** Removes the changes of a partition up to `lastKey`, or all of them if that is undefined. */
  *remove({ changes }: PartitionChanges, lastKey: string | undefined): Work {
    for (const { key } of changes.toReversed())
      if (lastKey === undefined || key <= lastKey) yield this.#store.write(changesPrefix + key, undefined);
    if (this.#doneKey !== "") this.#store.write(doneKeyName, undefined);
    this.backlog.hasWork = this.#firstKey !== undefined;
  }

  get #firstKey(): string | undefined {
    const [first] = this.#store.scan(changesPrefix);
    return first?.[0].slice(changesPrefix.length);
  }

  get #doneKey(): string {
    return (this.#store.get(doneKeyName)?.[0] ?? "") as string;
  }
}
