/** The documents of a view in a collection. */
import type { Collection } from "mongodb";
import type { RemovableRow, RemovableRows } from "../../../connector/rows/removable-rows.ts";
import type { MongoDriver } from "../connection.ts";
import { normalizedDocumentIdText } from "../documents/document-ids.ts";
import type { RowToDocumentConverter } from "./row-documents.ts";

const batchSize = 1000;

export function openRemovableCollection(
  driver: MongoDriver,
  collection: Collection,
  documents: RowToDocumentConverter,
): RemovableRows<RemovableRow & { readonly id: unknown }> {
  return {
    namesOf: (changes) => changes.map((change) => documents.writeOf({ ...change, row: undefined }).idText),
    async *stored() {
      await using cursor = collection.find({}, { batchSize, promoteValues: false, bsonRegExp: true });
      while (await cursor.hasNext())
        yield cursor.readBufferedDocuments().map((document) => ({
          id: document._id,
          name: normalizedDocumentIdText(driver, document._id),
          json: driver.BSON.EJSON.stringify(document, { relaxed: false }),
        }));
    },
    remove: async (rows) => void (await collection.deleteMany({ _id: { $in: rows.map(({ id }) => id as never) } })),
  };
}
