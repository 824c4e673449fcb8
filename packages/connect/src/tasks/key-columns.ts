/** The columns of a key whose bytes are one bare value or have a window, as in the results of SQL queries. */
import { sanitizeName } from "@samsa/registry/types";
import {
  type Field,
  isNestedType,
  isPlainObject,
  parseExactJson,
  type RecordTypes,
  type StructType,
  type Type,
} from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";

/** In the order of their bytes, each a long of milliseconds. */
const windowColumns = { time: ["WINDOWSTART"], session: ["WINDOWEND", "WINDOWSTART"] } as const;
const windowColumnsOf = ({ window }: RecordTypes): readonly string[] => (window ? windowColumns[window] : []);
const longBytes = 8;
const windowBound: Type = { kind: "timestamptz", digits: 3 };

const columnTypes = new WeakMap<RecordTypes, StructType>();

/** `converted`: what the converter has read. Returns undefined if that is a struct already, or if the bytes do not fit. */
export function decodeKeyColumns(bytes: Buffer | null, converted: Data, types: RecordTypes): Data | undefined {
  const { key: type, window, keyFormat } = types;
  if (bytes === null || type?.kind !== "struct") return undefined;
  const bounds = windowColumnsOf(types);
  const end = bytes.length - bounds.length * longBytes;
  const [first] = type.fields;
  if (end < 0 || first === undefined) return undefined;
  const own = bytes.subarray(0, end);
  const plain = keyFormat === "kafka" ? kafkaValue(own, first.type) : jsonValue(own, converted);
  const isBare = type.fields.length === 1 && !isWrapped(plain, first);
  const fields = isBare ? { [first.name]: plain } : plain;
  if (plain === undefined || !isPlainObject(fields) || (!isBare && window === undefined)) return undefined;
  const times = bounds.map((name, index) => [name, Number(bytes.readBigInt64BE(end + index * longBytes))]);
  const logical = memoize(columnTypes, types, (): StructType => {
    const added = bounds.map((name): Field => ({ name, type: windowBound }));
    return { kind: "struct", fields: [...type.fields, ...added] };
  });
  return { value: { ...fields, ...Object.fromEntries(times) }, logical };
}

/** Reads a key whose converter would refuse the bytes of its window. The result has the window, so that keys stay distinct. */
export async function readWindowedKey(
  bytes: Buffer,
  types: RecordTypes,
  read: (bytes: Buffer) => Data | Promise<Data>,
): Promise<Data> {
  const converted = await read(bytes.subarray(0, bytes.length - windowColumnsOf(types).length * longBytes));
  const columns = decodeKeyColumns(bytes, converted, types);
  if (columns === undefined) throw new Error("The windowed key does not have the columns of the header samsa.types.");
  return { ...columns, columns, loss: converted.loss };
}

/** Whether the key is an object around its only column, whose name may be one that Avro and Protobuf allow. */
function isWrapped(plain: unknown, { name, type }: Field): boolean {
  if (!isPlainObject(plain)) return false;
  return !isNestedType(type) || [name, sanitizeName(name)].includes(Object.keys(plain).join());
}

function kafkaValue(bytes: Buffer, { kind }: Type): unknown {
  if (kind === "string") return bytes.toString();
  if (kind === "bytes") return bytes;
  if (bytes.length === 4) return bytes.readInt32BE();
  if (bytes.length !== longBytes) return undefined;
  if (kind === "float64") return bytes.readDoubleBE();
  const long = bytes.readBigInt64BE();
  return Number.isSafeInteger(Number(long)) ? Number(long) : long;
}

/** Formats with a registry begin with a zero, and only their converter reads them. */
function jsonValue(bytes: Buffer, { schema, value }: Data): unknown {
  // The bytes of JSON with a schema also have that schema.
  if (schema?.type === "struct") return value;
  if (bytes[0] === 0) return Buffer.isBuffer(value) || String(value).startsWith("\0") ? undefined : value;
  try {
    return parseExactJson(bytes);
  } catch {
    return undefined;
  }
}
