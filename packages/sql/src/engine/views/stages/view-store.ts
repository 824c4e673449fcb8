/**
 * Wraps an operator's state in a view in stages as a store of `streams`, which gives it a changelog and forwards
 * lookups to it. The state is kept in *pages*, each with the entries of one range of keys. Lookups read only the saved
 * pages, and so do not disturb the operator.
 */

import { bytes, type ValueAndTimestamp } from "@samsa/streams";
import type { StoreContext, StoreDefinition, StoreRows } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { groupPrefixLength, keyBytes, type OperatorStore } from "../../../storage/stores/operator-store.ts";
import { Page } from "../../../storage/stores/page.ts";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { afterAllKeys } from "../../../storage/stores/sort-keys.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";

/** Has the members that a `Reader` of `streams` uses. Only the store of a view's result is ever looked up. */
export class ViewStore {
  readonly state: OperatorStore;
  readonly #rows: StoreRows;

  constructor(context: StoreContext) {
    this.state = new PagedStore(context);
    this.#rows = context.rows;
  }

  get approximateCount(): number {
    return this.state.size;
  }

  get(given: Buffer): ValueAndTimestamp<Row> | null {
    const key = given.toString("latin1");
    const page = Page.read(this.#rows, key);
    const index = page.indexOf(key);
    return page.keys[index] === key ? currentResult(page.valueAt(index)) : null;
  }

  *range(): Generator<readonly [Buffer, ValueAndTimestamp<Row>], void, undefined> {
    for (let from = "\0"; from < afterAllKeys;) {
      const page = Page.read(this.#rows, from);
      for (let index = page.indexOf(from); index < page.keys.length; index++)
        yield [keyBytes(page.keys[index] as string), currentResult(page.valueAt(index))];
      from = `${page.upTo}\0`;
    }
  }
}

export const viewStoreDefinition: StoreDefinition = {
  key: bytes,
  value: bytes,
  changelog: { cleanup: "compact" },
  groupBytes: groupPrefixLength,
  open: (context) => new ViewStore(context),
};
