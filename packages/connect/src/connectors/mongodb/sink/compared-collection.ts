/** Reads the collection of a table for a verification. */
import { isPlainObject, parseExactJson, printJson } from "@samsa/values";
import type { Collection, Document } from "mongodb";
import type { ComparedTable, TargetRow, TargetTableRows } from "../../../connector/rows/comparable.ts";
import type { RowChange } from "../../../connector/rows/row-change.ts";
import type { MongoDriver } from "../connection.ts";
import type { RowToDocumentConverter } from "./row-documents.ts";

const batchSize = 1000;
/** Numbers keep their types, and regular expressions their text. */
const exact = { promoteValues: false, bsonRegExp: true } as const;

export function openComparedCollection(
  { BSON }: MongoDriver,
  { collection, documents }: { readonly collection: Collection; readonly documents: RowToDocumentConverter },
  { source, columns, key }: ComparedTable,
): TargetTableRows<RowChange> {
  const isCopied = source?.connector === "mongodb";
  // A column that has become wider changes no stored document.
  const print = (value: unknown): string =>
    BSON.EJSON.stringify(value, { relaxed: false }).replaceAll(/\{"\$number(?:Int|Long)":"(-?\d+)"\}/g, "$1");
  const rowOf = (document: Document): TargetRow => ({
    name: print(document._id),
    content: isCopied
      ? BSON.EJSON.stringify(document, { relaxed: false })
      : print(columns.map((column) => document[column] ?? null)),
  });
  /** Without the wrapper of Extended JSON, such as `$oid`. */
  const textOf = (value: unknown): string => {
    const [first, ...others] = isPlainObject(value) ? Object.entries(value) : [];
    if (first?.[0].startsWith("$") && others.length === 0) return textOf(first[1]);
    return typeof value === "string" ? value : printJson(value);
  };
  return {
    expected: (changes) =>
      changes.map((change) => {
        const { id, document = new Map([["_id", id]]) } = documents.writeOf(change);
        return rowOf(BSON.deserialize(BSON.serialize(document), exact));
      }),
    async *stored() {
      let rows: TargetRow[] = [];
      for await (const document of collection.find({}, { ...exact, batchSize })) {
        if (rows.push(rowOf(document)) < batchSize) continue;
        yield rows;
        rows = [];
      }
      yield rows;
    },
    keyOf(name) {
      const id = parseExactJson(name);
      return (key.length > 1 && isPlainObject(id) ? Object.values(id) : [id]).map(textOf);
    },
  };
}
