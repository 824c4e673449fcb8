/**
 * The text of `_id` in keys. Debezium's is Extended JSON. A row has an ObjectId as its 24 digits and a string without
 * quotes, unless that could be taken for another type.
 *
 * Invariant: unequal ids have different texts, and `parseDocumentId` reads both forms.
 */
import type { MongoDriver } from "../connection.ts";
import { asBsonDocument, ExtendedJsonWriter } from "./bson-to-json.ts";
import { parseExtendedJson } from "./json-to-bson.ts";

const objectId = /^[\da-f]{24}$/;
const json = /^(?:["{].*|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|)$/s;

export function rowKeyOfDocumentId(extendedJson: string): string {
  if (!extendedJson.startsWith('"')) return /^\{"\$oid": "(\w+)"\}$/.exec(extendedJson)?.[1] ?? extendedJson;
  const text = JSON.parse(extendedJson) as string;
  // PostgreSQL's text cannot have U+0000.
  return objectId.test(text) || json.test(text) || text.includes("\0") ? extendedJson : text;
}

export function parseDocumentId(driver: MongoDriver, text: string): unknown {
  if (objectId.test(text)) return driver.ObjectId.createFromHexString(text);
  return json.test(text) ? parseExtendedJson(driver, text) : text;
}

export const normalizedDocumentIdText = (driver: MongoDriver, id: unknown): string =>
  new ExtendedJsonWriter(driver, "normalized").write(asBsonDocument(Buffer.from(driver.BSON.serialize({ id }))));
