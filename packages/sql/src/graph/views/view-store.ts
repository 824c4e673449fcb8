/** An operator's state as a store of `streams`, which has its changelog and answers lookups. */
import { bytes, type ValueAndTimestamp } from "@samsa/streams";
import type { StoreContext, StoreDefinition, StoreRows } from "@samsa/streams/internals";
import { decodeRowBytes } from "../../formats/read-row.ts";
import { rowValueType } from "../../formats/row-bytes.ts";
import type { Row } from "../../values/sql-value.ts";
import { groupPrefixLength, isEntryKey, OperatorStore } from "../../views/state/operator-store.ts";

/** Has the members that a `Reader` uses. */
export class ViewStore {
  readonly state: OperatorStore;
  readonly #rows: StoreRows;

  constructor(context: StoreContext) {
    this.state = new OperatorStore(context);
    this.#rows = context.rows;
  }

  get approximateCount(): number {
    return this.state.size;
  }

  get(key: Buffer): ValueAndTimestamp<Row> | null {
    const stored = this.#rows.get(key);
    return stored === undefined ? null : decoded(stored);
  }

  *range(): Generator<readonly [Buffer, ValueAndTimestamp<Row>], void, undefined> {
    for (const [key, stored] of this.#rows.range()) if (isEntryKey(key)) yield [key, decoded(stored)];
  }
}

function decoded({ value, timestamp }: ValueAndTimestamp<Buffer>): ValueAndTimestamp<Row> {
  return { value: decodeRowBytes(value), timestamp };
}

export const viewStoreDefinition: StoreDefinition = {
  key: bytes,
  value: rowValueType,
  changelog: { cleanup: "compact" },
  groupBytes: groupPrefixLength,
  open: (context) => new ViewStore(context),
};
