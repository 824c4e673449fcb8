/** The SQL types of a row's columns, where the types of their values do not show them. */
import { getOwnField, isPlainObject } from "../json/exact-number.ts";
import { type ColumnSqlType, isNestedType, type Type } from "../type.ts";

/** By the names of the columns. A list has that of its items. */
export type ColumnSqlTypes = ReadonlyMap<string, ColumnSqlType>;

export function sqlTypeOfColumn(type: Type): ColumnSqlType | undefined {
  if (type.kind === "list") return sqlTypeOfColumn(type.items);
  return isNestedType(type) ? undefined : type.sqlType;
}

export function withSqlType(type: Type, sqlType: ColumnSqlType | undefined): Type {
  if (sqlType === undefined) return type;
  if (type.kind === "list") return { ...type, items: withSqlType(type.items, sqlType) };
  return isNestedType(type) ? type : { ...type, sqlType };
}

export function withSqlTypes(row: Type, sqlTypes: ColumnSqlTypes | undefined): Type {
  if (row.kind !== "struct" || sqlTypes === undefined) return row;
  return {
    ...row,
    fields: row.fields.map((each) => ({ ...each, type: withSqlType(each.type, sqlTypes.get(each.name)) })),
  };
}

/** Each record has the header, so it omits the labels of a larger enum. */
const labelsLengthMax = 1_000;

/** The field `sqlTypes` of the header: a name for each column, or an object for an enum. Undefined if it is empty. */
export function sqlTypesToJson(...rows: (Type | undefined)[]): object | undefined {
  const fields = rows.flatMap((row) => (row?.kind === "struct" ? row.fields : []));
  const entries = fields.flatMap(({ name: column, type }) => {
    const { name, labels } = sqlTypeOfColumn(type) ?? {};
    const json = labels === undefined ? name : { name, labels: labels.join().length > labelsLengthMax ? [] : labels };
    return json === undefined ? [] : [[column, json]];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Skips invalid entries. */
export function sqlTypesOfJson(json: object): ColumnSqlTypes {
  const entries = Object.entries(json).flatMap(([column, type]): [string, ColumnSqlType][] => {
    if (typeof type === "string") return [[column, { name: type }]];
    const [name, labels] = ["name", "labels"].map((field) => isPlainObject(type) && getOwnField(type, field));
    const isEnum =
      typeof name === "string" && Array.isArray(labels) && labels.every((each) => typeof each === "string");
    return isEnum ? [[column, { name, labels }]] : [];
  });
  return new Map(entries);
}
