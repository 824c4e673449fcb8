/** The protocol requires UTF-8 in header names, but brokers do not check it. Such a name is decoded with U+FFFD. */
import { isUtf8 } from "node:buffer";
import type { RawRecord } from "@samsa/client/internals";

/** Returns the bytes of the names with invalid UTF-8, by the index of their header. */
export function findInvalidHeaderNames({ headers }: RawRecord): ReadonlyMap<number, Buffer> {
  const invalid = new Map<number, Buffer>();
  let index = 0;
  headers?.forEachHeader((start, length) => {
    const name = headers.bytes.subarray(start, start + length);
    if (!isUtf8(name)) invalid.set(index, name);
    index++;
  });
  return invalid;
}
