/** The streams whose keys the brokers' key index can find. The index compares bytes, while SQL compares values. */
import { columnsWithRole, type DataSource, type SourceColumn } from "./source.ts";

/**
 * Returns the key column of a stream if each of its values has only one form in bytes. That is not so in JSON, with a
 * schema's id or a window, for the zeros of a DOUBLE, and for texts such as a `uuid`, a `char(n)` or a `citext`.
 */
export function exactKeyColumnOf(source: DataSource): SourceColumn | undefined {
  const [column] = columnsWithRole(source, "key");
  if (column === undefined || source.kind !== "STREAM" || source.keyFormat.name !== "KAFKA") return undefined;
  if (source.window !== undefined || source.envelope !== undefined) return undefined;
  const { kind, variant, collation } = column.type;
  const isPlain = (variant === undefined || variant === "varchar") && collation?.isLoose !== true;
  return isPlain && ["INT", "BIGINT", "VARCHAR", "BYTES"].includes(kind) ? column : undefined;
}
