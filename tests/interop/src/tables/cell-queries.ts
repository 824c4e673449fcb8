/** SQL that returns the values of a type without losses, in DuckDB and in PostgreSQL, and the parser of its results. */
import { createDecoder, isNestedType, type Type, throwIfUnconvertible, type Value } from "@samsa/values";

export type Dialect = "duckdb" | "postgresql";

/** Returns JSON in which each scalar is text, and each struct, list and entry of a map is a list. */
export function cellSql(dialect: Dialect, type: Type, cell: string, depth = 0): string {
  const [item, array] = [`item${depth}`, dialect === "duckdb" ? "json_array" : "json_build_array"];
  const inner = (of: Type, sql: string) => cellSql(dialect, of, sql, depth + 1);
  const each = (list: string, sql: string) =>
    dialect === "duckdb"
      ? `to_json(list_transform(${list}, lambda ${item}: ${sql}))`
      : `to_json(ARRAY(SELECT ${sql} FROM unnest(${list}) AS ${item}))`;
  let sql = isNestedType(type) ? "" : `to_json(${scalarSql(dialect, type, cell)}::VARCHAR)`;
  if (type.kind === "list") sql = each(cell, inner(type.items, item));
  if (type.kind === "struct")
    sql = `${array}(${type.fields.map((field) => inner(field.type, `(${cell})."${field.name}"`)).join()})`;
  if (type.kind === "map")
    sql = each(
      `map_entries(${cell})`,
      `${array}(${inner(type.keys, `${item}.key`)}, ${inner(type.values, `${item}.value`)})`,
    );
  return `CASE WHEN ${cell} IS NULL THEN NULL ELSE ${sql} END`;
}

function scalarSql(dialect: Dialect, { kind }: Type, cell: string): string {
  const isDuckdb = dialect === "duckdb";
  if (kind === "bytes") return isDuckdb ? `hex(${cell})` : `encode(${cell}, 'hex')`;
  if (kind === "date") return `(${cell} - DATE '1970-01-01')`;
  if (kind.startsWith("time"))
    return isDuckdb ? `epoch_us(${cell})` : `(extract(epoch FROM ${cell}) * 1000000)::bigint`;
  return `(${cell})`;
}

/** The opposite of `cellSql`. */
export function cellOf(type: Type, json: unknown): Value {
  if (json === null) return null;
  const items = json as readonly unknown[];
  if (type.kind === "list") return items.map((item) => cellOf(type.items, item));
  if (type.kind === "struct") return type.fields.map((field, index) => cellOf(field.type, items[index]));
  if (type.kind === "map")
    return new Map((items as unknown[][]).map(([key, value]) => [cellOf(type.keys, key), cellOf(type.values, value)]));
  if (type.kind === "bytes") return Buffer.from(String(json), "hex");
  if (type.kind.startsWith("float")) {
    const number = Number(String(json).replace(/inf$/, "Infinity"));
    return type.kind === "float32" ? Math.fround(number) : number;
  }
  return throwIfUnconvertible(createDecoder(type.kind === "date" || "digits" in type ? { kind: "int64" } : type)(json));
}
