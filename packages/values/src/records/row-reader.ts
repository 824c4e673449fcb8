/** Reads the fields of a record into the cells of a row. An unconvertible value takes only its own cell. */
import type { ValueDecoder } from "../conversions/compiled.ts";
import { createDecoder, type DecoderOptions } from "../conversions/decoder.ts";
import { getOwnField, type PlainObject } from "../json/exact-number.ts";
import type { JsonScanner } from "../json/json-scanner.ts";
import { parseExactJson } from "../json/parse-json.ts";
import type { Field, StructType, Type, Value } from "../type.ts";
import { matchFieldIndexes } from "../types/matching-fields.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import { unchangedValueMarker } from "./unchanged.ts";

export type RowCellValue = Value | UnconvertibleValue | typeof unchangedValueMarker;

export interface RowReaderOptions extends DecoderOptions {
  /** From `placeholderPredicate`. Without it no cell is `unchanged`. */
  readonly isPlaceholder?: ((plain: unknown) => boolean) | undefined;
}

interface Column {
  readonly index: number;
  readonly name: string;
  readonly property: string;
  readonly decode: ValueDecoder;
  /** Whether objects, arrays and numbers are taken as they are written. */
  readonly keepsText: boolean;
}

/** A member at its position in the last object. Most records have their fields in the same order. */
interface Member {
  readonly name: string;
  readonly quoted: Buffer;
  readonly column: Column | undefined;
}

/** Members beyond these limits are looked up by name each time. */
const predictedMembersMax = 2_000;
const predictedNameLengthMax = 256;

const anyJson: Type = { kind: "json", encoding: "inline" };

export class RowReader {
  readonly #columns: readonly Column[];
  readonly #byProperty: ReadonlyMap<string, Column>;
  readonly #isPlaceholder: RowReaderOptions["isPlaceholder"];
  readonly #members: Member[] = [];

  /** A column that `from` lacks reads the field of exactly its name as plain JSON. */
  constructor(from: StructType | undefined, to: StructType, options: RowReaderOptions = {}) {
    const indexes = matchFieldIndexes(from?.fields ?? [], to.fields);
    this.#columns = to.fields.map(({ name, type }, index) => {
      const source: Field = from?.fields[indexes[index] ?? -1] ?? { name, type: anyJson };
      const isUntyped = source.type.kind === "json" && source.type.encoding === "inline";
      const keepsText = isUntyped && (type.kind === "string" || type.kind === "json");
      const property = source.property ?? source.name;
      return { index, name, property, decode: createDecoder(source.type, type, options), keepsText };
    });
    this.#byProperty = new Map(this.#columns.map((column) => [column.property, column]));
    this.#isPlaceholder = options.isPlaceholder;
  }

  /** Writes one cell for each column, from `row[start]` on. Missing fields are null. */
  readObject(object: PlainObject, row: RowCellValue[], start = 0): void {
    for (const column of this.#columns)
      row[start + column.index] = this.#cell(column, getOwnField(object, column.property));
  }

  /**
   * The same for the scanner's next object. `readOther` must read or skip the value of a field without a column. Throws
   * SyntaxError.
   */
  readJson(scanner: JsonScanner, row: RowCellValue[], start = 0, readOther?: (name: string) => void): void {
    for (let index = 0; index < this.#columns.length; index++) row[start + index] = null;
    for (let more = scanner.enterObject(), position = 0; more; more = scanner.nextMember(), position++) {
      const { name, column } = this.#readMember(scanner, position);
      if (column !== undefined) row[start + column.index] = this.#readCell(scanner, column);
      else if (readOther === undefined) scanner.skipValue();
      else readOther(name);
    }
  }

  #readMember(scanner: JsonScanner, position: number): Member {
    const last = this.#members[position];
    if (last !== undefined && scanner.skipName(last.quoted)) return last;
    const name = scanner.readName();
    const member = { name, quoted: Buffer.from(JSON.stringify(name)), column: this.#byProperty.get(name) };
    if (position < predictedMembersMax && name.length <= predictedNameLengthMax) this.#members[position] = member;
    return member;
  }

  #readCell(scanner: JsonScanner, column: Column): RowCellValue {
    const kind = column.keepsText ? scanner.nextKind() : undefined;
    if (kind !== "object" && kind !== "array" && kind !== "number")
      return this.#cell(column, scanner.readValue("exact"));
    const text = scanner.readText();
    return kind !== "number" && this.#isPlaceholder?.(parseExactJson(text)) === true ? unchangedValueMarker : text;
  }

  #cell({ name, decode }: Column, plain: unknown): RowCellValue {
    if (this.#isPlaceholder?.(plain) === true) return unchangedValueMarker;
    const value = decode(plain);
    return value instanceof UnconvertibleValue ? value.within(name) : value;
  }
}
