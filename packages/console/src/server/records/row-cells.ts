/** The values of a row as a table shows them: texts without quotes, and dates and decimals by their declared types. */
import {
  createDecoder,
  createValuePrinter,
  type PlainObject,
  printUnquotedJson,
  type Type,
  UnconvertibleValue,
} from "@samsa/values";
import { fieldsMax, shortened } from "./row-change.ts";

export interface RowCellDto {
  readonly name: string;
  /** Null for NULL. Long texts are cut. */
  readonly text: string | null;
}

/** `type` is that of the header `samsa.types`, if the record has one. */
export function toRowCells(row: PlainObject, type: Type | undefined): RowCellDto[] {
  const types = new Map(type?.kind === "struct" ? type.fields.map((field) => [field.name, field.type]) : []);
  return Object.entries(row)
    .slice(0, fieldsMax)
    .map(([name, plain]) => ({
      name: shortened(name),
      text: plain === null ? null : shortened(textOf(plain, types.get(name))),
    }));
}

/** A value that does not fit its type is shown as the record has it. */
function textOf(plain: unknown, type: Type | undefined): string {
  if (type === undefined) return printUnquotedJson(plain);
  const value = createDecoder(type)(plain);
  return value instanceof UnconvertibleValue ? printUnquotedJson(plain) : createValuePrinter(type)(value);
}
