/**
 * Maps SQL types to the OIDs that PostgreSQL's drivers see, and back. All are built-in ones, because a driver looks up
 * any other OID with queries of its own. So an enum or an opaque type is `text`, and a struct, a map or an array of
 * arrays is `json`.
 */
import { exactType, postgresqlTypes as types } from "./postgresql-types.ts";
import type { SqlType } from "./sql-type.ts";

/** The name in `pg_type`, the OID, that of its arrays, its size in bytes or -1, and the type. */
const rows: readonly (readonly [string, number, number, number, SqlType])[] = [
  ["bool", 16, 1000, 1, types.boolean],
  ["bytea", 17, 1001, -1, types.bytea],
  ["int8", 20, 1016, 8, types.bigint],
  ["int2", 21, 1005, 2, types.smallint],
  ["int4", 23, 1007, 4, types.integer],
  ["text", 25, 1009, -1, types.text],
  ["json", 114, 199, -1, types.json],
  ["float4", 700, 1021, 4, types.real],
  ["float8", 701, 1022, 8, types.float],
  ["bpchar", 1042, 1014, -1, types.bpchar],
  ["varchar", 1043, 1015, -1, types.varchar],
  ["date", 1082, 1182, 4, types.date],
  ["time", 1083, 1183, 8, types.time],
  ["timestamp", 1114, 1115, 8, types.timestamp],
  ["timestamptz", 1184, 1185, 8, types.timestamptz],
  ["interval", 1186, 1187, 16, types.interval],
  ["numeric", 1700, 1231, -1, types.numeric],
  ["uuid", 2950, 2951, 16, types.uuid],
  ["jsonb", 3802, 3807, -1, types.jsonb],
  // Only parameters and `pg_catalog` have these.
  ["char", 18, 1002, 1, { kind: "VARCHAR", systemName: "char" }],
  ["name", 19, 1003, 64, types.text],
  ["oid", 26, 1028, 4, { kind: "INT", systemName: "oid" }],
];

export interface DriverType {
  readonly name: string;
  readonly oid: number;
  readonly arrayOid: number;
  readonly sizeBytes: number;
  readonly type: SqlType;
}

export const driverTypes: readonly DriverType[] = rows.map(([name, oid, arrayOid, sizeBytes, type]) => {
  return { name, oid, arrayOid, sizeBytes, type };
});

const keyOf = ({ kind, variant, systemName }: SqlType): string =>
  kind === "DECIMAL" ? kind : systemName ? `pg_${systemName}` : (variant ?? kind);
const byKey = new Map(driverTypes.toReversed().map((each) => [keyOf(each.type), each]));

/** Whether a driver sees the type as an array. */
export const isDriverArray = (type: SqlType): type is SqlType & { kind: "ARRAY" } =>
  type.kind === "ARRAY" && type.items.kind !== "ARRAY";

/** For an array, returns the type of its items. */
export function driverTypeOf(type: SqlType): DriverType {
  const item = exactType(isDriverArray(type) ? type.items : type);
  return (byKey.get(keyOf(item)) ?? byKey.get(item.kind) ?? byKey.get("json")) as DriverType;
}

export function oidOfType(type: SqlType): number {
  return driverTypeOf(type)[isDriverArray(type) ? "arrayOid" : "oid"];
}

/** Undefined for any other OID, such as 0 and that of `unknown`. */
export function typeOfOid(oid: number): SqlType | undefined {
  const found = driverTypes.find((each) => each.oid === oid || each.arrayOid === oid);
  return found && (found.oid === oid ? found.type : { kind: "ARRAY", items: found.type });
}

/** PostgreSQL's `atttypmod`: the length or precision, or -1. */
export function modifierOfType(type: SqlType): number {
  if (isDriverArray(type)) return modifierOfType(type.items);
  if (type.kind === "DECIMAL")
    return type.isExact && type.variant !== "decimal" ? -1 : (type.precision << 16) + type.scale + 4;
  if (type.modifier === undefined) return -1;
  if (type.variant === "interval") return (0x7fff << 16) + type.modifier;
  return type.modifier + (type.kind === "VARCHAR" ? 4 : 0);
}
