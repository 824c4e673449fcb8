/**
 * How an operator encodes values in the keys of its store where their order does not matter, as in the key of a join.
 * The packed layout shortens the text of a UUID to 16 bytes and a tag. Views in stages keep the plain layout, because
 * their stored keys and the order of their records must not change.
 */

import type { SqlValue } from "../../common/values/sql-value.ts";
import { mayBeUuid, packedUuidBytes, packUuid } from "../formats/packed-uuid.ts";
import { sortKey } from "./sort-keys.ts";

export interface StoreLayout {
  /** With the packed layout, operators may also process their changes in the order that is quickest. */
  readonly isPacked: boolean;
  /** The keys of equal values are equal, and no key is the beginning of another. */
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
