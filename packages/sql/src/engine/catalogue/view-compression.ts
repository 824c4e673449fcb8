/**
 * COMPRESSION names the codec of a view's topic. It is no default, because some clients need a plug-in for a codec. The
 * view's producer compresses, since hosted clusters can refuse a topic's `compression.type`.
 */
import type { CompressionName } from "@samsa/client";
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { wordOf } from "../../language/sources/source-properties.ts";

export const compressionProperty = "COMPRESSION";

export const isCompressionProperty = ({ name }: WithClauseProperty): boolean =>
  name.name.toUpperCase() === compressionProperty;

/** zstd is missing, because a SQL server on Node 20 could neither continue nor read the view. */
export function declaredCompressionOf(properties: readonly WithClauseProperty[]): CompressionName {
  const [property, second] = properties.filter(isCompressionProperty);
  if (second !== undefined) throw new StatementError(second, `${compressionProperty} is specified twice.`);
  if (property === undefined) return "none";
  return wordOf(property, "LZ4", "GZIP", "SNAPPY", "NONE").toLowerCase() as CompressionName;
}
