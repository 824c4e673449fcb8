/**
 * Decodes a value of a stored row, and returns the same string each time for a short text that many rows repeat, such
 * as a status. A new string costs more than the rest of its row, and a `Map` must then hash it again.
 */

import type { SqlValue } from "../../common/values/sql-value.ts";
import type { ValueReader } from "./read-row.ts";
import { rowBytesTypeTags as tags } from "./row-bytes-form.ts";

const sharedBytesMax = 16;
/** The last ASCII text with each hash. */
const texts = new Array<string>(4096).fill("");

/** Like `reader.value()`. */
export function readSharedValue(reader: ValueReader): SqlValue {
  const { bytes } = reader;
  const length = (bytes[reader.at] as number) - tags.shortText;
  if (!(length >= 0 && length <= sharedBytesMax)) return reader.value();
  const start = reader.skip(1 + length) + 1;
  let hash = 0;
  for (let at = 0; at < length; at++) hash = (31 * hash + (bytes[start + at] as number)) & (texts.length - 1);
  const known = texts[hash] as string;
  let same = 0;
  if (known.length === length) while (same < length && known.charCodeAt(same) === bytes[start + same]) same++;
  if (same === length && known.length === length) return known;
  const text = bytes.utf8Slice(start, start + length);
  if (text.length === length) texts[hash] = text;
  return text;
}
