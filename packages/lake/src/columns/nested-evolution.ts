/** Creates the types of columns, and extends them by what Iceberg allows without new files: nested fields and promotions. */
import { isNestedType, limitTypeSize, type Type } from "@samsa/values";
import { type Column, type ColumnType, childColumnsOf, normalizeColumnName } from "./column.ts";
import { findIcebergTypePromotion, structOrUnionFieldsOf, toIcebergPrimitiveType } from "./column-types.ts";

/** The nested fields of all columns together. Both rows of PostgreSQL's widest table fit. */
export const nestedFieldsMax = 4000;
/** Those in one element of a list or a map, where two bytes of a record can stand for a whole struct. */
const elementFieldsMax = 250;
const depthMax = 16;
const nameLengthMax = 200;

/** Engines cannot read a table whose metadata has a null character or half of a surrogate pair. */
export function isValidColumnName(name: string): boolean {
  return name !== "" && name.length <= nameLengthMax && name.isWellFormed() && !name.includes("\0");
}

export function nestedFieldCount(columns: readonly Column[]): number {
  return columns.reduce(
    (sum, { type }) => sum + childColumnsOf(type).length + nestedFieldCount(childColumnsOf(type)),
    0,
  );
}

/** What is beyond the limits becomes JSON text. */
export class NestedSchemaEvolution {
  lastId: number;
  #room: number;

  constructor(columns: readonly Column[], lastId: number) {
    this.lastId = lastId;
    this.#room = nestedFieldsMax - nestedFieldCount(columns);
  }

  column(name: string, type: Type, depth = 0): Column {
    const id = ++this.lastId;
    // Half of the room remains for the fields that follow.
    return { id, name, required: false, type: this.#created(limitTypeSize(type, this.#room / 2, depthMax), depth) };
  }

  #created(type: Type, depth: number): ColumnType {
    if (!isNestedType(type) || depth >= depthMax) return toIcebergPrimitiveType(type);
    if (type.kind === "list" || type.kind === "map") {
      const members = type.kind === "list" ? [type.items] : [type.keys, type.values];
      if (!this.#take(members.length)) return "string";
      const [first, second] = members.map((member) => this.#element(member, depth + 1)) as [Column, Column?];
      if (second === undefined)
        return { type: "list", "element-id": first.id, element: first.type, "element-required": false };
      const value = { "value-id": second.id, value: second.type, "value-required": false };
      return { type: "map", "key-id": first.id, key: first.type, ...value };
    }
    const fields = newFields([], type);
    // Parquet has no empty structs.
    if (fields.length === 0 || !this.#take(fields.length)) return "string";
    const column = ({ name, type: of }: (typeof fields)[number]): Column => {
      return { id: ++this.lastId, name, required: false, type: this.#created(of, depth + 1) };
    };
    return { type: "struct", fields: fields.map(column) };
  }

  #element(type: Type, depth: number): Pick<Column, "id" | "type"> {
    const id = ++this.lastId;
    if ((structOrUnionFieldsOf(type)?.length ?? 0) > elementFieldsMax) return { id, type: "string" };
    return { id, type: this.#created(limitTypeSize(type, elementFieldsMax, depthMax), depth) };
  }

  /** Returns the column's type with what it needs for values of `type`. Keys of maps never change. */
  grown(column: ColumnType, type: Type, depth = 0): ColumnType {
    if (typeof column === "string") return findIcebergTypePromotion(column, toIcebergPrimitiveType(type)) ?? column;
    if (column.type === "list")
      return type.kind === "list" ? { ...column, element: this.grown(column.element, type.items, depth + 1) } : column;
    if (column.type === "map")
      return type.kind === "map" ? { ...column, value: this.grown(column.value, type.values, depth + 1) } : column;
    const types = new Map(structOrUnionFieldsOf(type)?.map((field) => [field.name, field.type]));
    const fields = column.fields.map((field) => {
      const other = types.get(field.name);
      return other === undefined ? field : { ...field, type: this.grown(field.type, other, depth + 1) };
    });
    for (const field of newFields(column.fields, type))
      if (this.#take(1)) fields.push(this.column(field.name, field.type, depth + 1));
    return { ...column, fields };
  }

  #take(fields: number): boolean {
    if (fields > this.#room) return false;
    this.#room -= fields;
    return true;
  }
}

/** The fields of the type whose names are valid and not taken. */
function newFields(present: readonly Column[], type: Type): readonly { readonly name: string; readonly type: Type }[] {
  const taken = new Set(present.map(({ name }) => normalizeColumnName(name)));
  return (structOrUnionFieldsOf(type) ?? []).filter(
    ({ name }) =>
      isValidColumnName(name) && !taken.has(normalizeColumnName(name)) && taken.add(normalizeColumnName(name)),
  );
}
