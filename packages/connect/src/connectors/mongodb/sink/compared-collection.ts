/** Reads the collection of a table for a verification. */
import { isPlainObject, toRawJsonNumber } from "@samsa/values";
import type { Collection, Document } from "mongodb";
import type { ComparedTable, CopiedRows, StoredRow } from "../../../connector/rows/comparable.ts";
import { documentValuesOf } from "../../row-names/compared-documents.ts";
import type { MongoDriver } from "../connection.ts";
import { asBsonDocument, ExtendedJsonWriter, readBsonFields } from "../documents/bson-to-json.ts";
import { parseDocumentId, rowKeyOfDocumentId } from "../documents/document-ids.ts";

const batchSize = 1000;

async function* readRows(collection: Collection, rowOf: (bytes: Buffer) => StoredRow): AsyncGenerator<StoredRow[]> {
  await using cursor = collection.find<Buffer>({}, { raw: true, batchSize });
  while (await cursor.hasNext()) yield cursor.readBufferedDocuments().map(rowOf);
}

/** The Extended JSON of a document is compared as a string, so that its types and the order of its fields count. */
function openCopiedDocuments(driver: MongoDriver, collection: Collection): CopiedRows {
  const [documents, ids] = [new ExtendedJsonWriter(driver, "strict"), new ExtendedJsonWriter(driver, "normalized")];
  const idOf = (document: Buffer): string | undefined => {
    const id = new Map(readBsonFields(document)).get("_id");
    return id && rowKeyOfDocumentId(ids.write(id));
  };
  return {
    form: "column",
    rewriteSource: ([id, document]) => [
      idOf(Buffer.from(driver.BSON.serialize({ _id: parseDocumentId(driver, String(id)) }))),
      JSON.stringify(document),
    ],
    stored: () =>
      readRows(collection, (bytes) => ({
        values: [idOf(bytes), JSON.stringify(documents.write(asBsonDocument(bytes)))],
      })),
  };
}

export function openComparedCollection(
  driver: MongoDriver,
  { collection, writesDates }: { readonly collection: Collection; readonly writesDates: boolean },
  table: ComparedTable,
): CopiedRows {
  if (table.source?.connector === "mongodb") return openCopiedDocuments(driver, collection);
  const { BSON } = driver;
  const plainOf = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(plainOf);
    if (value instanceof BSON.Binary) return value instanceof BSON.UUID ? String(value) : value.value();
    if (value instanceof BSON.Decimal128)
      return /\d/.test(String(value)) ? toRawJsonNumber(String(value)) : String(value);
    // A Date gives its ISO text.
    if (!isPlainObject(value)) return JSON.parse(JSON.stringify(value));
    const fields = value instanceof BSON.DBRef ? value.toJSON() : value;
    return Object.fromEntries(Object.entries(fields).map(([name, item]) => [name, plainOf(item)]));
  };
  const rowOf = (document: Document): StoredRow => {
    const id = plainOf(document._id);
    const key = table.key.length > 1 && isPlainObject(id) ? documentValuesOf(id, { columns: table.key }) : [id];
    return { key, values: documentValuesOf(document, table).map(plainOf) };
  };
  return {
    form: "document",
    cutsTimes: writesDates,
    stored: () =>
      readRows(collection, (bytes) => rowOf(BSON.deserialize(bytes, { useBigInt64: true, bsonRegExp: true }))),
  };
}
