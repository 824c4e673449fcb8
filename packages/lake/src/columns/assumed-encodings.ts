/**
 * A value without a type is read as its column suggests: "1234" as a number, although it is also a decimal in base64,
 * and a time in the listed unit. Only the column's other values, or the types of other records, can show a mistake.
 */
import {
  getOwnField,
  isNestedType,
  isNonNumericBase64,
  isPlainObject,
  mayBeBase64Decimal,
  type Type,
} from "@samsa/values";
import { type Column, isSupportedColumn } from "./column.ts";
import { valueTypeOfColumn } from "./column-types.ts";
import { type DecodedRecord, type FieldTypes, RawJsonText } from "./decoded-record.ts";
import { isNumericValue } from "./value-forms.ts";

export type ValueObserver = (value: unknown) => void;

/** Types with the same result read bytes or a time's number alike. Undefined if the values can be read without a type. */
export function opaqueEncodingOf(type: Type): string | undefined {
  if (type.kind === "bytes") return type.encoding === "hex" ? "hex" : "base64";
  if (type.kind === "decimal") return type.encoding === "bytes" ? `scale ${type.scale}` : undefined;
  if (isNestedType(type) || type.encoding === "text" || type.encoding === "message") return undefined;
  if (type.kind === "date") return "days";
  return "digits" in type ? `digits ${type.digits}` : undefined;
}

/** Collects the paths of the fields that have such values in one commit. */
export class AssumedEncodings {
  /** Numbers with a text that is also base64. */
  readonly ambiguous = new Set<string>();
  /** Numbers with a text that is only base64. */
  readonly base64 = new Set<string>();
  /** Values that need an encoding or a unit. */
  readonly opaque = new Set<string>();

  addRecords(records: readonly DecodedRecord[], columns: readonly Column[], listed: FieldTypes): void {
    const compiled = new Map<FieldTypes | undefined, readonly (readonly [string, ValueObserver])[]>();
    const compile = ({ types, isUntyped }: DecodedRecord) =>
      columns.filter(isSupportedColumn).flatMap((column) => {
        const type = types?.get(column.name);
        const isAssumed = isUntyped === true || type === listed.get(column.name);
        const observe = isAssumed ? this.observerOf(column, type) : undefined;
        return observe ? [[column.name, observe] as const] : [];
      });
    for (const record of records) {
      const { fields, types } = record;
      if (fields === undefined) continue;
      if (!compiled.has(types)) compiled.set(types, compile(record));
      for (const [name, observe] of compiled.get(types) ?? []) observe(fields.get(name));
    }
  }

  /** `assumed` is from `--columns` or `source.columns`. Undefined if the column's values cannot be misread. */
  observerOf({ name, type }: Column, assumed: Type | undefined): ValueObserver | undefined {
    const observe = this.#observer(assumed ?? valueTypeOfColumn(type), name, assumed !== undefined);
    return observe && ((value) => observe(value instanceof RawJsonText ? JSON.parse(value.text) : value));
  }

  #observer(type: Type, path: string, isDeclared: boolean): ValueObserver | undefined {
    if (type.kind === "list" || type.kind === "map") {
      const observe = this.#observer(type.kind === "list" ? type.items : type.values, path, isDeclared);
      if (observe === undefined) return undefined;
      return (value) => {
        if (Array.isArray(value) || isPlainObject(value)) for (const item of Object.values(value)) observe(item);
      };
    }
    if (type.kind !== "struct") return this.#scalarObserver(type, path, isDeclared);
    const members = type.fields.flatMap(({ name, type: member }) => {
      const observe = this.#observer(member, `${path}.${name}`, isDeclared);
      return observe ? [{ name, observe }] : [];
    });
    if (members.length === 0) return undefined;
    return (value) => {
      if (isPlainObject(value)) for (const { name, observe } of members) observe(getOwnField(value, name));
    };
  }

  #scalarObserver(type: Type, path: string, isDeclared: boolean): ValueObserver | undefined {
    // Without any type, the other columns refuse such values.
    if (!isDeclared && type.kind !== "decimal") return undefined;
    if (opaqueEncodingOf(type) !== undefined) {
      const isText = type.kind === "bytes" || type.kind === "decimal";
      return (value) => {
        if (isText ? typeof value === "string" : isNumericValue(value)) this.opaque.add(path);
      };
    }
    if (!/int|float|decimal|numeric/.test(type.kind)) return undefined;
    return (value) => {
      if (mayBeBase64Decimal(value)) this.ambiguous.add(path);
      else if (isNonNumericBase64(value)) this.base64.add(path);
    };
  }
}
