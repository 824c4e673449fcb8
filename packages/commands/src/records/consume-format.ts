/** Formats records as text, with the properties of Kafka's formatter, or as JSON. */
import { isUtf8 } from "node:buffer";
import type { ConsumedRecord } from "@samsa/client";
import { toJsonSafeValue } from "@samsa/registry/value-text";
import { printJson } from "@samsa/values";
import { StartError } from "../calling/start-error.ts";
import { escapeBytesForTerminal, escapeControlCharacters } from "../terminal/readable.ts";
import { formatWindow } from "../terminal/time.ts";
import {
  decodeNumber,
  findValueTypeOfClass,
  type ValueTypeName,
  valueTypeForDeserializerClass,
} from "./consume-values.ts";
import type { ConsumedWindows } from "./consume-windows.ts";
import { type DecodedValue, SchemaDecodedValue } from "./registry-values.ts";

export type PrintedRecord = Pick<
  ConsumedRecord<DecodedValue, DecodedValue>,
  "topic" | "partition" | "offset" | "timestamp" | "timestampType" | "leaderEpoch" | "key" | "value" | "headerList"
>;
type Record = PrintedRecord;
export type RecordFormatter = (record: Record) => string | Buffer;

const defaults = {
  "print.value": "true",
  "print.key": "false",
  "print.timestamp": "false",
  "print.partition": "false",
  "print.offset": "false",
  "print.epoch": "false",
  "print.headers": "false",
  "key.separator": "\t",
  "line.separator": "\n",
  "headers.separator": ",",
  "null.literal": "null",
  "print.schema.ids": "false",
  "schema.id.separator": "\t",
  "key.deserializer": "",
  "value.deserializer": "",
  "headers.deserializer": "",
} as const;

type FormatterKey = keyof typeof defaults;

export const formatterPropertyKeys = Object.keys(defaults) as readonly FormatterKey[];

export interface RecordFormatOptions {
  /**
   * On a terminal, null, empty values, invalid UTF-8 and control characters are made visible; otherwise texts are
   * written unchanged.
   */
  readonly isOutputTty: boolean;
  /** If undefined, the type of values that are not text is guessed. */
  readonly keyType?: ValueTypeName | undefined;
  readonly valueType?: ValueTypeName | undefined;
  readonly windows?: ConsumedWindows | undefined;
}

export function createRecordFormatter(
  properties: ReadonlyMap<string, string>,
  { isOutputTty, keyType, valueType, windows }: RecordFormatOptions,
): RecordFormatter {
  for (const key of properties.keys())
    if (!formatterPropertyKeys.some((known) => known === key))
      throw new StartError(`Unknown formatter property ${key}; expected one of: ${formatterPropertyKeys.join(", ")}`);
  const setting = (key: FormatterKey) => properties.get(key) ?? defaults[key];
  const typeBy = (key: FormatterKey) => (setting(key) === "" ? undefined : valueTypeForDeserializerClass(setting(key)));
  const ofKeys = keyType ?? typeBy("key.deserializer");
  const ofValues = valueType ?? typeBy("value.deserializer");
  const ofHeaders = typeBy("headers.deserializer");
  const nothing = setting("null.literal");
  const isSet = (key: FormatterKey) => setting(key).trim().toLowerCase() === "true";
  const hasIds = isSet("print.schema.ids");
  const shown = (bytes: DecodedValue, type: ValueTypeName | undefined): Buffer => {
    if (bytes === null) return Buffer.from(nothing);
    if (bytes instanceof SchemaDecodedValue) {
      const text = `${printJson(bytes.value)}${hasIds ? `${setting("schema.id.separator")}${bytes.schema}` : ""}`;
      return Buffer.from(isOutputTty ? escapeControlCharacters(text) : text);
    }
    const number = decodeNumber(bytes, type);
    if (number !== undefined) return Buffer.from(number);
    return isOutputTty ? Buffer.from(unmistakable(escapeBytesForTerminal(bytes), nothing)) : bytes;
  };
  const keyOf = (record: Record): Buffer => {
    const windowed = ofKeys === undefined ? windows?.read(record) : undefined;
    if (windowed === undefined) return shown(record.key, ofKeys);
    return Buffer.from(`${escapeControlCharacters(windowed.key)}@${formatWindow(windowed)}`);
  };
  const named = (key: string) => Buffer.from(isOutputTty ? escapeControlCharacters(key) : key);
  const fields: readonly (readonly [FormatterKey, (record: Record) => Buffer])[] = [
    [
      "print.timestamp",
      ({ timestamp, timestampType }) =>
        Buffer.from(`${timestampType === "append" ? "LogAppendTime" : "CreateTime"}:${timestamp}`),
    ],
    ["print.partition", ({ partition }) => Buffer.from(`Partition:${partition}`)],
    ["print.offset", ({ offset }) => Buffer.from(`Offset:${offset}`)],
    ["print.epoch", ({ leaderEpoch }) => Buffer.from(`Epoch:${leaderEpoch}`)],
    [
      "print.headers",
      ({ headerList }) =>
        headersOf(headerList, setting("headers.separator"), { named, shown: (value) => shown(value, ofHeaders) }),
    ],
    ["print.key", keyOf],
    ["print.value", ({ value }) => shown(value, ofValues)],
  ];
  const printed = fields.filter(([key]) => isSet(key)).map(([, field]) => field);
  const separator = Buffer.from(setting("key.separator"));
  const end = Buffer.from(setting("line.separator"));
  return (record) =>
    Buffer.concat(printed.flatMap((field, index) => [...(index === 0 ? [] : [separator]), field(record)]).concat(end));
}

interface HeaderParts {
  readonly named: (key: string) => Buffer;
  readonly shown: (value: Buffer | null) => Buffer;
}

function headersOf(headers: Record["headerList"], separator: string, { named, shown }: HeaderParts): Buffer {
  if (headers.length === 0) return Buffer.from("NO_HEADERS");
  return Buffer.concat(
    headers.flatMap(({ key, value }, index) => [
      Buffer.from(`${index === 0 ? "" : separator}`),
      named(key),
      Buffer.from(":"),
      shown(value),
    ]),
  );
}

/** Quotes texts that look like null or like an empty value. */
function unmistakable(text: string, nothing: string): string {
  return text === "" || text === nothing || text === '""' ? JSON.stringify(text) : text;
}

/** Formats each record as one line. Bytes that are neither text nor a number become `{"base64": …}`. */
export function createJsonRecordFormatter(
  { isOutputTty, keyType, valueType, windows }: RecordFormatOptions,
  properties?: ReadonlyMap<string, string>,
): RecordFormatter {
  const typeBy = (key: FormatterKey) => {
    const type = findValueTypeOfClass(properties?.get(key) ?? "");
    // Kafka's formatter prints bytes like text.
    return type === "bytes" ? "text" : type;
  };
  const ofKeys = keyType ?? typeBy("key.deserializer");
  const ofValues = valueType ?? typeBy("value.deserializer");
  const ofHeaders = typeBy("headers.deserializer");
  // The name of a number type ends with its bits. Headers of another length are text.
  const headerOf = (value: Buffer | null) =>
    jsonOf(value, ofHeaders && (Number(ofHeaders.slice(-2)) / 8 === value?.length ? ofHeaders : "text"));
  return (record) => {
    const { topic, partition, offset, timestamp, key, value, headerList } = record;
    const windowedKey = windows?.read(record);
    const headers = headerList.map((header) => ({ key: header.key, value: headerOf(header.value) }));
    const shown = { key: jsonOf(key, ofKeys), value: jsonOf(value, ofValues) };
    const schemas = { ...schemaIn("keySchema", key), ...schemaIn("valueSchema", value) };
    const line = printJson({
      topic,
      partition,
      offset,
      timestamp,
      ...shown,
      ...schemas,
      headers,
      ...(windowedKey && { windowedKey }),
    });
    return `${isOutputTty ? escapeControlCharacters(line) : line}\n`;
  };
}

function schemaIn(name: string, value: DecodedValue): { readonly [name: string]: number | string } {
  return value instanceof SchemaDecodedValue ? { [name]: value.schema } : {};
}

function jsonOf(bytes: DecodedValue, type: ValueTypeName | undefined): unknown {
  if (bytes === null) return null;
  if (bytes instanceof SchemaDecodedValue) return toJsonSafeValue(bytes.value);
  const digits = decodeNumber(bytes, type);
  // A number that JSON parsers would change, such as an integer beyond 2^53, is written as a string. So are those in
  // values with a schema.
  if (digits !== undefined)
    return String(Number(digits)) === digits && Number.isFinite(Number(digits)) ? Number(digits) : digits;
  return isUtf8(bytes) && type !== "bytes" ? bytes.toString() : { base64: bytes.toString("base64") };
}
