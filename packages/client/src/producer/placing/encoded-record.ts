/** A serialized record. The caller's values are validated here, so that an invalid one fails only its own record. */
import type { HeaderToWrite, WritableValue } from "@samsa/protocol/records";
import { findClosestName } from "../../check-options.ts";
import { KafkaError } from "../../kafka-error.ts";
import { toHeaderList } from "../../values/repeated-headers.ts";
import type { RecordToSend } from "../producer.ts";

export interface EncodedRecord {
  readonly topic: string;
  readonly partition: number | ((partitionCount: number) => number | undefined) | undefined;
  readonly key: WritableValue;
  readonly value: WritableValue;
  readonly headers: readonly HeaderToWrite[] | undefined;
  /** Whole milliseconds since 1970. */
  readonly timestamp: number;
}

/** One of several records that are stored together or not at all. */
export type AtomicWriteRecord = Omit<EncodedRecord, "topic" | "partition">;

type Headers = RecordToSend<never, never>["headers"];

const topicCharactersMax = 249;
const legalTopic = /^[a-zA-Z0-9._-]+$/;

export function isLegalTopicName(name: string): boolean {
  return name.length <= topicCharactersMax && legalTopic.test(name) && name !== "." && name !== "..";
}

/**
 * Throws KafkaError BAD_VALUE if the topic name is invalid. Brokers would reject a whole metadata request because of
 * it.
 */
export function checkTopicName(topic: unknown): void {
  if (typeof topic === "string" && isLegalTopicName(topic)) return;
  const shown = typeof topic === "string" ? JSON.stringify(topic.slice(0, topicCharactersMax)) : shownValue(topic);
  const rule = `letters, digits, dots, underscores and hyphens, ${topicCharactersMax} at most`;
  throw new KafkaError("BAD_VALUE", `invalid topic name ${shown}: expected ${rule}`);
}

const recordFields = ["key", "value", "headers", "partition", "timestamp"];
/** The field that each name resembles, or null. To compare the names for each record would be too slow. */
const similarFields = new Map<string, string | null>();
const similarFieldsMax = 1000;

/**
 * Throws KafkaError BAD_VALUE for a misspelt field, with which a record would lose its key or become a tombstone. Other
 * unknown fields are allowed, so that a consumed record can be sent on.
 */
export function checkFieldNames(record: object, topic: string): void {
  for (const name in record) {
    if (name === "key" || name === "value") continue;
    let meant = similarFields.get(name);
    if (meant === undefined) {
      meant = findClosestName(name, recordFields) ?? null;
      if (similarFields.size < similarFieldsMax) similarFields.set(name, meant);
    }
    if (meant !== null && !(meant in record))
      throw new KafkaError("BAD_VALUE", `a record for ${topic} has no field ${name}; did you mean ${meant}?`);
  }
}

/** Rounds a time with a fraction of a millisecond. Throws KafkaError BAD_VALUE. */
export function validateTimestamp(timestamp: unknown, topic: string): number {
  const rounded = typeof timestamp === "number" ? Math.round(timestamp) : Number.NaN;
  if (Number.isSafeInteger(rounded) && rounded >= 0) return rounded;
  const message = `the timestamp of a record for ${topic} is ${shownValue(timestamp)}; expected milliseconds since 1970`;
  throw new KafkaError("BAD_VALUE", message);
}

/** `what` returns the name of the key or value for the message. Throws KafkaError BAD_VALUE. */
export function validateKeyOrValue(bytes: WritableValue, what: () => string): WritableValue {
  if (bytes === null || typeof bytes === "string" || isBytes(bytes)) return bytes;
  throw new KafkaError("BAD_VALUE", `${what()} is ${shownValue(bytes)}; expected a string or bytes`);
}

/** Throws KafkaError BAD_VALUE, which names the header. */
export function validateHeaders(headers: Headers, topic: string): readonly HeaderToWrite[] | undefined {
  if (headers === undefined || headers === null) return undefined;
  if (typeof headers !== "object" || isMap(headers))
    throw new KafkaError(
      "BAD_VALUE",
      `the headers of a record for ${topic} are ${shownValue(headers)}; expected ${headersForm}`,
    );
  const list = isList(headers) ? headers : toHeaderList(headers);
  for (const header of list) {
    if (typeof header?.key !== "string")
      throw new KafkaError("BAD_VALUE", `a header of a record for ${topic} has no key; expected ${headersForm}`);
    if (header.value !== null)
      validateKeyOrValue(header.value, () => `the header ${header.key} of a record for ${topic}`);
  }
  return list;
}

const headersForm = "an object with strings or bytes, or a list of { key, value }";

/** Copies the bytes, because the caller may change them while the record waits. */
export function copyRecord(record: EncodedRecord): EncodedRecord {
  const { key, value, headers } = record;
  return {
    ...record,
    key: copyBytes(key),
    value: copyBytes(value),
    headers: headers?.map((header) => ({ key: header.key, value: copyBytes(header.value) })),
  };
}

/** The size of the copies that `copyRecord` makes. Strings are immutable, so they are not copied. */
export function copiedSizeInBytes({ key, value, headers = [] }: EncodedRecord): number {
  let bytes = bytesIn(key) + bytesIn(value);
  for (const header of headers) bytes += bytesIn(header.value);
  return bytes;
}

function bytesIn(bytes: WritableValue): number {
  return bytes === null || typeof bytes === "string" ? 0 : bytes.length;
}

function copyBytes(bytes: WritableValue): WritableValue {
  return bytes === null || typeof bytes === "string" ? bytes : Buffer.from(bytes);
}

/** An array of another realm is valid too, so this does not check the class. */
function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && "BYTES_PER_ELEMENT" in value && value.BYTES_PER_ELEMENT === 1;
}

function isMap(value: object): boolean {
  return Symbol.iterator in value && !Array.isArray(value);
}

function isList(headers: object): headers is readonly HeaderToWrite[] {
  return Array.isArray(headers);
}

function shownValue(value: unknown): string {
  if (typeof value === "object" && value !== null) return Array.isArray(value) ? "a list" : "an object";
  return typeof value === "number" || value === undefined || value === null ? String(value) : `a ${typeof value}`;
}
