/**
 * Writes JSON records straight from their bytes into the pages of a data file, without strings or objects for their
 * fields. It expects the order of fields of the previous record.
 *
 * Invariant: a record that it accepts gets the same row as through `RecordDecoder` and `toTableRows`. It declines each
 * record that needs a new column or has something for `kafka_unfit`, and writes nothing then.
 */
import type { RawRecord } from "@samsa/client/internals";
import { JsonScanner } from "@samsa/values";
import { type CellConverter, createCellConverter, UnconvertibleCellValue } from "../columns/cells.ts";
import { type Cell, type Column, isKafkaMetadataColumn, isSupportedColumn } from "../columns/column.ts";
import { type DecodedValue, type FieldTypes, RawJsonText } from "../columns/decoded-record.ts";
import { isUnfitTimestamp, kafkaMetadataColumnIndexes, timestampCell } from "../columns/table-rows.ts";
import { ParquetFileWriter } from "../files/parquet-file.ts";
import type { TypeMappingVersion } from "../table/table-metadata.ts";
import { headersToJson, keyToText } from "./json-values.ts";

export interface JsonToParquetScannerOptions {
  readonly mapping: TypeMappingVersion;
  readonly listed: FieldTypes;
  /** See `RecordDecoder.isPlain`. */
  readonly isPlain: (record: RawRecord) => boolean;
}

/** A column, and its value in the current record: `cell`, or the bytes from `start` to `end`. */
interface Slot {
  /** Undefined for the columns that every table has. */
  readonly cellOf: CellConverter | undefined;
  /** Whether text is stored as it is written. */
  readonly takesBytes: boolean;
  /** The name as JSON. */
  readonly quoted: Buffer;
  cell: Cell;
  bytes: Buffer | undefined;
  start: number;
  end: number;
}

const openingBrace = 0x7b;
const plainRecord: DecodedValue = { fields: undefined, text: () => null };
/** Records with these fields may be envelopes, or have Connect's schema. */
const wrapperNames = [
  ["op", "source"],
  ["schema", "payload"],
];

export class JsonToParquetScanner {
  /** It has the supported columns. */
  readonly file: ParquetFileWriter;
  readonly #options: JsonToParquetScannerOptions;
  readonly #scanner = new JsonScanner();
  readonly #slots: readonly Slot[];
  readonly #byName: ReadonlyMap<string, Slot>;
  /** Partition, offset, timestamp, key and headers. */
  readonly #recordSlots: readonly Slot[];
  /** The columns of the previous record's fields. */
  readonly #order: (Slot | undefined)[] = [];
  /** The pairs of `wrapperNames` that are columns. */
  readonly #wrapperSlots: readonly (readonly Slot[])[];

  constructor(all: readonly Column[], options: JsonToParquetScannerOptions) {
    const columns = all.filter(isSupportedColumn);
    this.file = new ParquetFileWriter(columns);
    this.#options = options;
    this.#slots = columns.map((column) => {
      const listed = options.listed.get(column.name);
      const cellOf = isKafkaMetadataColumn(column) ? undefined : createCellConverter(listed, column.type);
      const takesBytes = column.type === "string" && (listed === undefined || listed.kind === "string");
      return newSlot(column.name, cellOf, takesBytes);
    });
    this.#byName = new Map(
      columns.flatMap(({ name }, index) => (this.#slots[index]?.cellOf ? [[name, this.#slots[index]] as const] : [])),
    );
    this.#recordSlots = kafkaMetadataColumnIndexes(columns).map(
      (index) => this.#slots[index] ?? newSlot("", undefined, false),
    );
    this.#wrapperSlots = wrapperNames
      .map((names) => names.flatMap((name) => this.#byName.get(name) ?? []))
      .filter((slots) => slots.length === 2 && options.mapping === 2);
  }

  /** Returns false if the record must be decoded instead. */
  add(partition: number, record: RawRecord): boolean {
    const { value, timestamp } = record;
    if (value === null || value[0] !== openingBrace || isUnfitTimestamp(timestamp)) return false;
    const slots = this.#slots;
    for (const slot of slots) {
      slot.cell = null;
      slot.bytes = undefined;
    }
    try {
      if (!this.#options.isPlain(record) || !this.#scan(value) || this.#mayBeWrapper()) return false;
      this.#setRecordColumns(partition, record);
    } catch {
      return false;
    }
    const { file } = this;
    for (let index = 0; index < slots.length; index++) {
      const { cell, bytes, start, end } = slots[index] as Slot;
      if (bytes === undefined) file.addCell(index, cell);
      else file.addText(index, bytes, start, end);
    }
    file.endRow();
    return true;
  }

  /** Throws if the value is no valid JSON. */
  #scan(value: Buffer): boolean {
    const scanner = this.#scanner.reset(value);
    for (let more = scanner.enterObject(), position = 0; more; more = scanner.nextMember(), position++) {
      let slot = this.#order[position];
      if (slot === undefined || !scanner.skipName(slot.quoted)) {
        slot = this.#byName.get(scanner.readName());
        if (position < this.#slots.length) this.#order[position] = slot;
      }
      if (slot === undefined ? scanner.readValue("exact") !== null : !this.#read(slot)) return false;
    }
    scanner.finish();
    return true;
  }

  #read(slot: Slot): boolean {
    const scanner = this.#scanner;
    const kind = scanner.nextKind();
    const start = scanner.at;
    const isNested = kind === "object" || kind === "array";
    if (isNested && this.#options.mapping === 1) return false;
    if (slot.takesBytes && (isNested || kind === "string")) {
      if (isNested) scanner.skipValue();
      else scanner.skipString();
      if (isNested || !scanner.hasEscapes) {
        // This validates UTF-8.
        if (isNested || !scanner.isAscii) scanner.textFrom(start);
        slot.bytes = scanner.bytes;
        slot.start = isNested ? start : start + 1;
        slot.end = isNested ? scanner.at : scanner.at - 1;
        return true;
      }
      scanner.at = start;
    }
    const value = isNested ? new RawJsonText(scanner.readText()) : scanner.readValue("exact");
    const cell = value === null ? null : (slot.cellOf as CellConverter)(value, plainRecord);
    if (cell instanceof UnconvertibleCellValue) return false;
    slot.bytes = undefined;
    slot.cell = cell;
    return true;
  }

  /** The second field of each pair is an object in such a record. */
  #mayBeWrapper(): boolean {
    for (const [first, second] of this.#wrapperSlots as readonly [Slot, Slot][]) {
      const isObject = second.bytes === undefined ? second.cell !== null : second.bytes[second.start] === openingBrace;
      if (isObject && (first.bytes !== undefined || first.cell !== null)) return true;
    }
    return false;
  }

  #setRecordColumns(partition: number, record: RawRecord): void {
    const slots = this.#recordSlots as readonly [Slot, Slot, Slot, Slot, Slot];
    const { key } = record;
    slots[0].cell = partition;
    slots[1].cell = record.offset;
    slots[2].cell = timestampCell(record.timestamp);
    if (key !== null && isAscii(key)) {
      slots[3].bytes = key;
      slots[3].end = key.length;
    } else slots[3].cell = keyToText(key);
    slots[4].cell = headersToJson(record);
  }
}

function newSlot(name: string, cellOf: CellConverter | undefined, takesBytes: boolean): Slot {
  const quoted = Buffer.from(JSON.stringify(name));
  return { cellOf, takesBytes, quoted, cell: null, bytes: undefined, start: 0, end: 0 };
}

function isAscii(bytes: Buffer): boolean {
  let bits = 0;
  for (let at = 0; at < bytes.length; at++) bits |= bytes[at] as number;
  return bits < 0x80;
}
