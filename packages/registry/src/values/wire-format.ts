/**
 * How records identify their schema. Usually the bytes start with a zero and the schema's id. In the newer format the
 * schema's GUID is in a header, or after a one at the start.
 */
import type { RecordOrigin } from "@samsa/client";
import type { SchemaIdOrGuid } from "../client/schema-store.ts";

/** A zero byte and the id in four bytes. */
export const schemaIdPrefixBytes = 5;
const guidPrefixBytes = 17;

export function encodeSchemaIdPrefix(id: number): Buffer {
  const bytes = Buffer.alloc(schemaIdPrefixBytes);
  bytes.writeUInt32BE(id, 1);
  return bytes;
}

export function encodeSchemaGuidPrefix(guid: string): Buffer {
  return Buffer.from(`01${guid.replaceAll("-", "")}`, "hex");
}

export function schemaIdHeaderName(part: "key" | "value"): string {
  return `__${part}_schema_id`;
}

export interface SchemaPrefix {
  readonly key: SchemaIdOrGuid;
  /** The rest of the bytes; in Protobuf it starts with the indexes of the message. */
  readonly rest: Buffer;
  /** The encoded value; undefined if it is in `rest`. */
  readonly data: Buffer | undefined;
}

/** Throws if the record does not identify a schema. */
export function readSchemaPrefix(bytes: Buffer, origin: RecordOrigin | undefined): SchemaPrefix {
  const header = headerOf(origin);
  const prefix = parsePrefix(header ?? bytes);
  if (prefix === undefined) throw new Error("the bytes contain neither a schema id nor a GUID at the start");
  return { ...prefix, data: header === undefined ? undefined : bytes };
}

export function hasSchemaId(bytes: Buffer, origin: RecordOrigin | undefined): boolean {
  return parsePrefix(headerOf(origin) ?? bytes) !== undefined;
}

function headerOf(origin: RecordOrigin | undefined): Buffer | undefined {
  return origin?.header(schemaIdHeaderName(origin.part)) ?? undefined;
}

function parsePrefix(bytes: Buffer): { readonly key: SchemaIdOrGuid; readonly rest: Buffer } | undefined {
  if (bytes[0] === 0 && bytes.length >= schemaIdPrefixBytes)
    return { key: bytes.readUInt32BE(1), rest: bytes.subarray(schemaIdPrefixBytes) };
  if (bytes[0] === 1 && bytes.length >= guidPrefixBytes)
    return { key: guidText(bytes.subarray(1, guidPrefixBytes)), rest: bytes.subarray(guidPrefixBytes) };
  return undefined;
}

function guidText(bytes: Buffer): string {
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** The indexes of a Protobuf message: their number and each of them, as zigzag varints. `[0]` is a single zero byte. */
export function encodeMessageIndexes(indexes: readonly number[]): Buffer {
  if (indexes.length === 1 && indexes[0] === 0) return Buffer.from([0]);
  const bytes: number[] = [];
  for (const number of [indexes.length, ...indexes]) {
    let left = number * 2;
    for (; left > 0x7f; left = Math.floor(left / 128)) bytes.push((left % 128) | 0x80);
    bytes.push(left);
  }
  return Buffer.from(bytes);
}

/** More than the maximum nesting depth of messages. */
const indexesMax = 64;

/** Throws if the bytes are corrupt. */
export function decodeMessageIndexes(bytes: Buffer): { readonly indexes: readonly number[]; readonly length: number } {
  let at = 0;
  const next = (): number => {
    let value = 0;
    for (let scale = 1; scale <= 2 ** 28; scale *= 128) {
      const byte = bytes[at++];
      if (byte === undefined) break;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (value % 2 === 1) break;
        return value / 2;
      }
    }
    throw new Error("the message indexes are missing or damaged");
  };
  const count = next();
  if (count > indexesMax) throw new Error("the message indexes are missing or damaged");
  const indexes = count === 0 ? [0] : Array.from({ length: count }, next);
  return { indexes, length: at };
}
