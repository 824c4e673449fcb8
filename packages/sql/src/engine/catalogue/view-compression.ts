/**
 * COMPRESSION names the codec of a view's topic. It is no default, because some clients need a plug-in for a codec. The
 * view's producer compresses, since hosted clusters can refuse a topic's `compression.type`.
 */
import type { CompressionName } from "@samsa/client";
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { findOnlyProperty, wordOf } from "../../language/sources/source-properties.ts";

/** zstd is missing, because a SQL server on Node 20 could neither continue nor read the view. */
export function declaredCompressionOf(properties: readonly WithClauseProperty[]): CompressionName {
  const property = findOnlyProperty(properties, "COMPRESSION");
  if (property === undefined) return "none";
  return wordOf(property, "LZ4", "GZIP", "SNAPPY", "NONE").toLowerCase() as CompressionName;
}
