/** Splits and converts the data of COPY FROM in the binary format. As in PostgreSQL, an error calls the n-th row line n. */
import { messageOf } from "@samsa/env";
import { conditionError, conditionOf } from "../../common/parser/sql-state.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { binaryFormatOf } from "../wire-formats/binary-format.ts";
import type { ValueFormat } from "../wire-formats/text-format.ts";
import { binarySignature } from "./copy-format.ts";
import { createLoadedColumns, type LoadedColumn, type LoadedRow, type LoadPlan } from "./loaded-columns.ts";
import { columnError, lineError, rowBytesMax } from "./split-rows.ts";

/** The signature, the flags, and the length of the extension. */
const headerBytes = binarySignature.length + 8;
/** A reader must refuse these flags unless it knows them. The lowest one announces OIDs. */
const criticalFlags = 0xffff_0000;
const [trailer, nullLength] = [-1, -1];

/** Of the types that are passed through, only these have their text as their binary format. */
const textTypes: readonly (string | undefined)[] = ["citext", "xml", "name", "undetermined"];

/** The data does not name its types, so the bytes of an `inet` cannot be told from a text. */
function loadedFormatOf(type: SqlType): ValueFormat {
  const item = type.kind === "ARRAY" ? type.items : type;
  const format = binaryFormatOf(type);
  if (item.variant !== "opaque" || textTypes.includes(item.name)) return format;
  const decode = (): never => {
    throw conditionError(
      "feature_not_supported",
      `The binary format of ${item.name} is not supported. Use FORMAT text or csv.`,
    );
  };
  return { ...format, decode };
}

export class BinaryRowReader {
  readonly #columns: readonly LoadedColumn[];
  #state: "header" | "rows" | "ended" = "header";
  #line = 1;
  /** The beginning of the header or of a row. It is joined only when it has `#neededBytes`. */
  #pending: Buffer[] = [];
  #pendingBytes = 0;
  #neededBytes = 0;

  constructor(plan: LoadPlan) {
    this.#columns = createLoadedColumns(plan, loadedFormatOf);
  }

  add(chunk: Buffer, rows: LoadedRow[]): void {
    this.#pending.push(chunk);
    this.#pendingBytes += chunk.length;
    if (this.#pendingBytes < this.#neededBytes) return;
    let bytes = this.#pending.length === 1 ? chunk : Buffer.concat(this.#pending);
    for (;;) {
      if (this.#state === "ended" && bytes.length > 0)
        throw lineError(this.#line, "Data follows the trailer that ends it.");
      this.#neededBytes = this.#state === "header" ? this.#measureHeader(bytes) : this.#measureRow(bytes);
      if (this.#neededBytes > rowBytesMax)
        throw lineError(this.#line, `A row can have at most ${rowBytesMax} bytes.`, "program_limit_exceeded");
      if (this.#neededBytes > bytes.length) break;
      if (this.#state === "header") this.#state = "rows";
      else if (bytes.readInt16BE() === trailer) this.#state = "ended";
      else rows.push({ values: this.#valuesOf(bytes), line: this.#line++ });
      bytes = bytes.subarray(this.#neededBytes);
    }
    [this.#pending, this.#pendingBytes] = [bytes.length === 0 ? [] : [bytes], bytes.length];
  }

  /** The trailer is optional, as in PostgreSQL. pgx sends none. */
  end(): void {
    if (this.#state === "header") throw conditionError("bad_copy_file_format", "The data ends within its header.");
    if (this.#pendingBytes > 0) throw lineError(this.#line, "The data ends within the row.");
  }

  /** Returns its size, or more than the bytes have if that is not known yet. */
  #measureHeader(bytes: Buffer): number {
    const refuse = (reason: string): Error => conditionError("bad_copy_file_format", reason);
    if (!binarySignature.startsWith(bytes.toString("latin1", 0, binarySignature.length)))
      throw refuse("The data does not begin with PGCOPY, so it is not in the binary format. Use FORMAT text or csv.");
    if (bytes.length < headerBytes) return headerBytes;
    if ((bytes.readUInt32BE(headerBytes - 8) & criticalFlags) !== 0)
      throw refuse("The header has flags that are not supported, such as that for OIDs.");
    const extensionBytes = bytes.readUInt32BE(headerBytes - 4);
    if (headerBytes + extensionBytes > rowBytesMax) throw refuse("The header has an invalid length.");
    return headerBytes + extensionBytes;
  }

  /** Like `#measureHeader`. */
  #measureRow(bytes: Buffer): number {
    let size = 2;
    const count = bytes.length < size ? trailer : bytes.readInt16BE();
    if (count === trailer) return size;
    const columns = this.#columns;
    if (count !== columns.length)
      throw lineError(
        this.#line,
        `The row has ${count} ${count === 1 ? "value" : "values"} for ${columns.length} columns.`,
      );
    for (const { name } of columns) {
      if (size + 4 > bytes.length) return size + 4;
      const length = bytes.readInt32BE(size);
      if (length < nullLength)
        throw columnError(this.#line, name, `The value has the invalid length ${length}.`, "bad_copy_file_format");
      size += 4 + Math.max(0, length);
    }
    return size;
  }

  #valuesOf(bytes: Buffer): SqlValue[] {
    let at = 2;
    return this.#columns.map(({ name, parse }) => {
      const length = bytes.readInt32BE(at);
      at += 4 + Math.max(0, length);
      try {
        return parse(length === nullLength ? null : bytes.subarray(at - length, at));
      } catch (error) {
        // Node's message for a read beyond the value speaks of offsets.
        const isShort = /^ERR_(?:OUT_OF_RANGE|BUFFER_OUT_OF_BOUNDS)$/.test(String((error as { code?: unknown }).code));
        const reason = isShort ? "The value is too short for its type." : messageOf(error);
        throw columnError(this.#line, name, reason, conditionOf(error) ?? "invalid_binary_representation");
      }
    });
  }
}
