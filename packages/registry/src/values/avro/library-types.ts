/**
 * The types of `avsc` that read and write the bytes of a schema. They know no defaults, aliases or other schemas, because
 * the library refuses some that are valid. Its longs, arrays, maps and records are corrected here.
 */
import { setOwnField } from "@samsa/values";
import avsc from "avsc";
import { type AvroNamedType, type AvroType, avroFullName, isAvroNamedType } from "../../schemas/avro/avro-type.ts";
import { isUnionWrapped, unionBranchName } from "../../schemas/avro/plain-values.ts";
import { recordInvalidUtf8Text, resetInvalidUtf8Text } from "../invalid-utf8.ts";

export interface AvscType {
  /** Whether `toAvscName` has replaced a name of the schema. */
  readonly isRenamed: boolean;
  /** Returns the end of the data, or minus the number of missing bytes. */
  write(value: unknown, bytes: Buffer, start: number): number;
  /** Throws if the data are corrupt. */
  read(bytes: Buffer, start: number): unknown;
}

/** The library refuses invalid names, which older registries stored, and those of `Object.prototype`. */
export function toAvscName(name: string): string {
  const isUsable = /^[A-Za-z_]\w*(\.[A-Za-z_]\w*)*$/.test(name) && !(name in Object.prototype);
  return isUsable ? name : `_${Buffer.from(name).toString("hex")}`;
}

export function avscBranchName(type: AvroType): string {
  return toAvscName(unionBranchName(type));
}

export function toAvscType(root: AvroType): AvscType {
  const defined = new Set<AvroNamedType>();
  const wrapped = new Set<unknown>();
  let isRenamed = false;

  function nameOf(name: string): string {
    isRenamed ||= toAvscName(name) !== name;
    return toAvscName(name);
  }

  function schemaOf(type: AvroType): unknown {
    if (type.kind === "array") return { type: "array", items: schemaOf(type.items) };
    if (type.kind === "map") return { type: "map", values: schemaOf(type.values) };
    if (type.kind === "union") {
      const branches = type.branches.length === 0 ? ["null"] : type.branches.map(schemaOf);
      if (isUnionWrapped(type)) wrapped.add(branches);
      return branches;
    }
    if (type.kind === "string") return checkedString;
    if (type.kind === "int") return checkedInt;
    if (!isAvroNamedType(type)) return type.kind === "long" ? exactLong : type.kind;
    // The dot keeps the enclosing namespace from a name without one.
    const name = `.${nameOf(avroFullName(type))}`;
    if (defined.has(type)) return name;
    defined.add(type);
    if (type.kind === "fixed") return { type: "fixed", name, size: type.size };
    if (type.kind === "enum")
      return { type: "enum", name, symbols: type.symbols.length === 0 ? ["_"] : type.symbols.map(nameOf) };
    const fields = type.fields.map((field) => ({ name: nameOf(field.name), type: schemaOf(field.type) }));
    return { type: "record", name, namespace: "", fields };
  }

  function typeHook(schema: { readonly type?: string }, options: object): unknown {
    const Type = wrapped.has(schema) ? library.WrappedUnionType : correctedTypes.get(schema.type);
    return Type && new Type(schema, options);
  }

  const type = avsc.Type.forSchema(schemaOf(root) as avsc.Schema, { typeHook, omitRecordMethods: true } as never);
  return {
    isRenamed,
    write: (value, bytes, start) => type.encode(value, bytes, start),
    read(bytes, start) {
      resetInvalidUtf8Text();
      stepsLeft = freeSteps + stepsPerByte * bytes.length;
      const { value, offset } = type.decode(bytes, start);
      if (offset < 0) throw new Error("the Avro data is truncated");
      if (offset !== bytes.length) throw new Error(`${bytes.length - offset} unexpected bytes follow the Avro data`);
      return value;
    },
  };
}

/** The library's cursor. It reads beyond the end of its buffer without an error. */
interface Tap {
  readonly buf: Buffer;
  pos: number;
  readLong(): number;
  skipLong(): void;
  readString(): string;
  writeLong(value: number): void;
  isValid(): boolean;
}

interface Internals {
  readonly fields: readonly unknown[];
  readonly itemsType: Internals;
  readonly valuesType: Internals;
  _read(tap: Tap): unknown;
  _write(tap: Tap, value: unknown): void;
  _createReader(): (tap: Tap) => unknown;
}
type TypeClass = new (schema: unknown, options: object) => Internals;
const library = avsc.types as unknown as Record<"ArrayType" | "MapType" | "RecordType" | "WrappedUnionType", TypeClass>;

/** Records and nulls take no bytes, so a few bytes can stand for billions of values. Each field and item is a step. */
const freeSteps = 100_000;
const stepsPerByte = 16;
let stepsLeft = 0;

function step(tap: Tap, count = 1): void {
  if (!tap.isValid()) throw new Error("the Avro data is truncated");
  stepsLeft -= count;
  if (stepsLeft < 0) throw new Error(`the Avro data has more than ${stepsPerByte} fields and items for each byte`);
}

/** The number of items in the next block of an array or map; 0 at the end. */
function blockLength(tap: Tap): number {
  const count = tap.readLong();
  if (count < 0) tap.skipLong();
  return Math.abs(count);
}

function readString(tap: Tap): string {
  const start = tap.pos;
  const text = tap.readString();
  if (!tap.isValid() || !text.includes("\ufffd")) return text;
  const end = tap.pos;
  tap.pos = start;
  tap.skipLong();
  recordInvalidUtf8Text(text, tap.buf.subarray(tap.pos, end));
  tap.pos = end;
  return text;
}

const checkedString: unknown = Object.assign(Object.create(avsc.Type.forSchema("string")), { _read: readString });

class LimitedArray extends library.ArrayType {
  override _read(tap: Tap): unknown {
    const items: unknown[] = [];
    for (let left = blockLength(tap); left > 0; left = left - 1 || blockLength(tap)) {
      step(tap);
      items.push(this.itemsType._read(tap));
    }
    return items;
  }
}

class LimitedMap extends library.MapType {
  override _read(tap: Tap): unknown {
    const entries = {};
    for (let left = blockLength(tap); left > 0; left = left - 1 || blockLength(tap)) {
      step(tap);
      setOwnField(entries, readString(tap), this.valuesType._read(tap));
    }
    return entries;
  }
}

class LimitedRecord extends library.RecordType {
  override _createReader(): (tap: Tap) => unknown {
    const read = super._createReader();
    const count = this.fields.length;
    return (tap) => {
      step(tap, count);
      return read(tap);
    };
  }
}

const correctedTypes = new Map<unknown, TypeClass>([
  ["array", LimitedArray],
  ["map", LimitedMap],
  ["record", LimitedRecord],
]);

/** All 64 bits, by way of a buffer. Safe integers are numbers. */
const slowLong = avsc.types.LongType.__with({
  fromBuffer(bytes: Buffer) {
    const value = bytes.readBigInt64LE();
    const number = Number(value);
    return Number.isSafeInteger(number) ? number : value;
  },
  toBuffer(value: number | bigint) {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeBigInt64LE(BigInt(value));
    return bytes;
  },
  fromJSON: (value: number) => value,
  toJSON: (value: number | bigint) => Number(value),
  isValid: (value: unknown) => typeof value === "bigint" || typeof value === "number",
  compare: (a: number | bigint, b: number | bigint) => (a === b ? 0 : a < b ? -1 : 1),
}) as unknown as Internals;

/** The library doubles a long in floating point, which loses the sign from this magnitude on. */
const fastLongMax = 2 ** 52;

/** Some writers do not check the range of an int, so only what the library would misread is refused. */
const checkedInt: unknown = Object.assign(Object.create(avsc.Type.forSchema("int")), {
  _read(tap: Tap): number {
    const value = tap.readLong();
    if (Math.abs(value) < fastLongMax) return value;
    throw new Error("the Avro data has an invalid int");
  },
});

const exactLong: unknown = Object.assign(Object.create(slowLong), {
  _read(tap: Tap): unknown {
    const start = tap.pos;
    const value = tap.readLong();
    if (Math.abs(value) < fastLongMax) return value;
    // The tenth byte has only the 64th bit.
    if (tap.pos - start >= 10 && (tap.buf[start + 9] ?? 0) > 1) throw new Error("the Avro data has an invalid long");
    tap.pos = start;
    return slowLong._read(tap);
  },
  _write(tap: Tap, value: unknown): void {
    if (typeof value === "number" && Math.abs(value) < fastLongMax) tap.writeLong(value);
    else slowLong._write(tap, value);
  },
});
