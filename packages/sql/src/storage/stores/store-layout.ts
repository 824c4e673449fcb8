/**
 * Encodes the keys of an operator's store that need no order, with UUIDs packed or not. Views in stages keep the plain
 * layout, because their stored keys and the order of their records must not change.
 */

import type { SqlValue } from "../../common/values/sql-value.ts";
import { mayBeUuid, packedUuidBytes, packUuid } from "../formats/packed-uuid.ts";
import { sortKey } from "./sort-keys.ts";

export interface StoreLayout {
  /** Operators then take their changes in the order that is quickest. */
  readonly isPacked: boolean;
  /** It is equal if the values are, and no key is the beginning of another. */
  readonly keyOf: (value: SqlValue) => string;
}

/** No sort key begins with this character. */
const uuidKey = Buffer.alloc(1 + packedUuidBytes, "u");

export const plainLayout: StoreLayout = { isPacked: false, keyOf: sortKey };

export const packedLayout: StoreLayout = {
  isPacked: true,
  keyOf: (value) =>
    typeof value === "string" && mayBeUuid(value) && packUuid(value, uuidKey, 1)
      ? uuidKey.latin1Slice(0, uuidKey.length)
      : sortKey(value),
};
