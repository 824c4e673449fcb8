/** How the values of a column are written. They come as texts, numbers or bytes, from a query or from the binlog. */
import { epochDayOf, normalizeInteger, shortestFloat32, shortestFloat32HalfUp, toFloat32 } from "@samsa/values";
import type { Schema } from "../../../connector/index.ts";
import { bitsCodec, byteaCodec } from "../../postgresql/values/binary.ts";
import {
  type PostgresCodec,
  semanticStringCodec,
  stringCodec,
  type ValueHandlingModes,
} from "../../postgresql/values/codec.ts";
import { enumCodec } from "../../postgresql/values/composed.ts";
import { numericCodec } from "../../postgresql/values/numeric.ts";
import { dateCodec, timeCodec, timestampCodec, zonedTimestampCodec } from "../../postgresql/values/times.ts";
import { decodeBinaryJson } from "./binary-json.ts";

export interface ColumnCodec {
  readonly schema: Schema;
  /** What PostgreSQL calls the type, for sinks that create tables. */
  readonly sqlType: string;
  read(value: unknown): unknown;
  /** Returns what has happened to a value, if this result of `read` differs from it. */
  differenceOf?(read: unknown, value?: unknown): string | undefined;
}

export type MysqlValueHandlingModes = ValueHandlingModes & {
  readonly "bigint.unsigned.handling.mode": "long" | "precise";
};

export interface ColumnType {
  /** As `SHOW COLUMNS` has it, such as `int(10) unsigned`. */
  readonly text: string;
  /** Of enum and set. */
  readonly labels: readonly string[];
}

const ofText = (codec: PostgresCodec, sqlType: string): ColumnCodec => ({
  schema: codec.schema,
  sqlType,
  read: (value) => codec.read(String(value)),
});

const integer = (type: "int8" | "int16" | "int32", sqlType: string): ColumnCodec => ({
  schema: { type },
  sqlType,
  read: Number,
});

/** Returns undefined for types that are left out, such as geometry. */
export function createColumnCodec(
  { text, labels }: ColumnType,
  modes: MysqlValueHandlingModes,
  isNullable = true,
): ColumnCodec | undefined {
  const [, base = "", parameters = "", attributes = ""] = /^(\w+)(?:\((.*?)\))?(.*)$/s.exec(text.toLowerCase()) ?? [];
  const [length = 0, scale = 0] = parameters.split(",").map(Number);
  const isUnsigned = attributes.includes("unsigned");
  switch (base) {
    case "tinyint":
      return integer(isUnsigned ? "int16" : "int8", "smallint");
    case "smallint":
      return isUnsigned ? integer("int32", "integer") : integer("int16", "smallint");
    case "mediumint":
      return integer("int32", "integer");
    case "int":
      return isUnsigned ? longCodec : integer("int32", "integer");
    case "bigint":
      return isUnsigned ? unsignedCodec(modes) : longCodec;
    case "decimal":
      // The form of PostgreSQL's modifier.
      return ofText(numericCodec(((length << 16) | scale) + 4, modes), `numeric(${length},${scale})`);
    case "float":
      return {
        schema: { type: "float" },
        sqlType: "real",
        // The keys of existing records have these digits.
        read: (value) => shortestFloat32HalfUp(toFloat32(Number(value))),
      };
    case "double":
      return { schema: { type: "double" }, sqlType: "double precision", read: Number };
    case "year":
      return yearCodec;
    case "date":
      return ofDate(dateCodec(modes), "date", isNullable);
    case "datetime":
      return ofDate(timestampCodec(length, modes), "timestamp without time zone", isNullable);
    case "timestamp":
      return ofDate(zonedTimestampCodec(length), "timestamp with time zone", isNullable);
    case "time":
      return ofTime(timeCodec(length, modes));
    case "enum":
      return ofText(enumCodec(labels), "text");
    case "set": {
      const { schema, read } = enumCodec(labels);
      return ofText({ schema: { ...schema, name: "io.debezium.data.EnumSet" }, read }, "text");
    }
    case "bit":
      return bitCodec(length || 1);
    case "binary":
      return bytesCodec(modes, length);
    case "varbinary":
    case "tinyblob":
    case "blob":
    case "mediumblob":
    case "longblob":
      return bytesCodec(modes, 0);
    case "char":
    case "varchar":
    case "tinytext":
    case "text":
    case "mediumtext":
    case "longtext":
      return textCodec;
    case "json":
      return jsonCodec;
    case "vector":
      return vectorCodec;
    case "uuid":
      return {
        schema: { type: "string", logical: { kind: "uuid" } },
        sqlType: "uuid",
        read: (value) => (Buffer.isBuffer(value) ? uuidText(value) : value),
      };
    default:
      return undefined;
  }
}

const textCodec: ColumnCodec = {
  ...ofText(stringCodec, "text"),
  // The server's Unicode sets can store surrogates. In UTF-8, each of their three bytes is decoded as U+FFFD.
  differenceOf: (read) =>
    typeof read === "string" && (read.includes("\ufffd\ufffd\ufffd") || !read.isWellFormed())
      ? "have U+FFFD, which may have replaced surrogates that are not valid Unicode"
      : undefined,
};

const longCodec: ColumnCodec = {
  schema: { type: "int64" },
  sqlType: "bigint",
  read: (value) => normalizeInteger(BigInt(String(value))),
};

const yearCodec: ColumnCodec = {
  schema: { type: "int32", name: "io.debezium.time.Year", version: 1 },
  sqlType: "integer",
  // The server counts from 1900, so that stands for the year 0000.
  read: (value) => (Number(value) === 1900 ? 0 : Number(value)),
};

const jsonCodec: ColumnCodec = {
  schema: semanticStringCodec("io.debezium.data.Json").schema,
  sqlType: "jsonb",
  read: (value) => (Buffer.isBuffer(value) ? decodeBinaryJson(value) : value),
};

const vectorCodec: ColumnCodec = {
  schema: {
    type: "array",
    items: { type: "float", optional: false },
    name: "io.debezium.data.FloatVector",
    version: 1,
  },
  sqlType: "real[]",
  read(value) {
    const bytes = value as Buffer;
    return Array.from({ length: bytes.length / 4 }, (_, at) => shortestFloat32(bytes.readFloatLE(at * 4)));
  },
};

function unsignedCodec(modes: MysqlValueHandlingModes): ColumnCodec {
  // Twenty digits without a fraction.
  if (modes["bigint.unsigned.handling.mode"] === "precise")
    return ofText(numericCodec((20 << 16) + 4, modes), "numeric(20,0)");
  return {
    ...longCodec,
    read: (value) => normalizeInteger(BigInt.asIntN(64, BigInt(String(value)))),
    differenceOf: (read) =>
      Number(read) < 0
        ? "are written as negative numbers from 2^63 on. bigint.unsigned.handling.mode=precise keeps them"
        : undefined,
  };
}

/** 0000-00-00 is no date. As in Debezium, it becomes null, or the epoch if the column is NOT NULL. */
function ofDate(codec: PostgresCodec, sqlType: string, isNullable: boolean): ColumnCodec {
  const zero = isNullable ? null : codec.read("1970-01-01 00:00:00");
  const isZero = (value: unknown): boolean => /^\d{4}-(?:00|\d\d-00)/.test(String(value));
  const difference = `are written as ${isNullable ? "null" : "1970-01-01"} if their month or day is zero`;
  return {
    schema: codec.schema,
    sqlType,
    read: (value) => (isZero(value) ? zero : codec.read(String(value))),
    differenceOf: (_, value) =>
      isZero(value)
        ? difference
        : isPastMonth(String(value))
          ? "are not valid dates, such as 30 February, and may be read as a day of the next month"
          : undefined,
  };
}

/** The mode ALLOW_INVALID_DATES stores such days. */
function isPastMonth(text: string): boolean {
  const [, year, month, day] = /^(\d{4})-(\d\d)-(29|3\d)/.exec(text) ?? [];
  return day !== undefined && epochDayOf(Number(year), Number(month), Number(day)) === undefined;
}

/** Times are durations here, and may be negative or longer than a day. */
function ofTime(codec: PostgresCodec): ColumnCodec {
  const kind = codec.schema.type as "string" | "int32" | "int64";
  return {
    schema: { ...codec.schema, logical: { kind } },
    sqlType: "text",
    read(value) {
      const text = String(value);
      if (!text.startsWith("-")) return codec.read(text);
      const read = codec.read(text.slice(1));
      return typeof read === "number" ? -read : `-${read}`;
    },
  };
}

function bitCodec(length: number): ColumnCodec {
  const codec = bitsCodec(length, false);
  return {
    schema: codec.schema,
    sqlType: length === 1 ? "boolean" : `bit(${length})`,
    read(value) {
      const bits = [...(value as Buffer)].map((byte) => byte.toString(2).padStart(8, "0")).join("");
      return codec.read(bits.slice(-length).padStart(length, "0"));
    },
  };
}

/** `length`: that of columns with a fixed one, whose last zeros are not in the binlog. */
function bytesCodec(modes: MysqlValueHandlingModes, length: number): ColumnCodec {
  const codec = byteaCodec(modes);
  return {
    schema: codec.schema,
    sqlType: modes["binary.handling.mode"] === "bytes" ? "bytea" : "text",
    read: (value) => codec.read(`\\x${(value as Buffer).toString("hex").padEnd(length * 2, "0")}`),
  };
}

export function uuidText(bytes: Buffer): string {
  const hex = bytes.toString("hex").padEnd(32, "0");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}
