/**
 * Notices that equal record keys get an `_id` of another BSON type, and so a second document.
 *
 * The type comes from the record, which can lose or change it while its key stays the same.
 */

import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import type { Type } from "@samsa/values";
import type { Document } from "mongodb";
import type { Row } from "../../../connector/rows/row-change.ts";
import { type MongoWriteTarget, runWriteCommand } from "./collection-writes.ts";
import type { DocumentWrite } from "./row-documents.ts";

const changedIdTypeProblem = (collection: string): Problem =>
  createProblem(
    "keys-changed",
    collection,
    `The _id of rows in the collection ${collection} has another BSON type than before, since types.header or the type of a key column has changed. So it may have rows twice and keep deleted ones. Delete its documents and topics, and reset the source's offsets.`,
  );

const uuidText = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

function shapeOf(value: unknown): "uuid" | "text" | "integer" | "other" {
  if (typeof value === "string") return uuidText.test(value) ? "uuid" : "text";
  return typeof value === "bigint" || Number.isSafeInteger(value) ? "integer" : "other";
}

/** Empty if the `_id` equals that of the same value without a type. MongoDB treats all types of numbers alike. */
function conversionOf(type: Type | undefined, value?: unknown): string {
  if (type === undefined || type.kind === "string" || type.kind === "boolean") return "";
  if (/int|float/.test(type.kind)) return typeof value === "string" ? "number" : "";
  if (type.kind === "numeric" || type.kind === "decimal") return shapeOf(value) === "integer" ? "" : "decimal";
  if (type.kind === "list") return conversionOf(type.items);
  if (type.kind === "struct") return type.fields.map((field) => conversionOf(field.type)).join("");
  return type.kind;
}

/** Keys of different shapes are never equal, so they may have different types, as in merged tables. */
function describeKey(key: Row): { readonly shape: string; readonly conversions: string } {
  const columns = [...key.values()];
  return {
    shape: columns.map(({ value }) => shapeOf(value)).join() || "empty",
    conversions: columns.map(({ value, type }) => conversionOf(type, value)).join(),
  };
}

export class IdTypeTracker {
  readonly #stateCollection: string;
  readonly #report: RaiseProblem;
  /** The last conversions, by shape and collection. */
  readonly #known = new Map<string, string>();

  constructor(stateCollection: string, report: RaiseProblem) {
    this.#stateCollection = stateCollection;
    this.#report = report;
  }

  /** Call it before the writes are sent. A change is reported before it is stored, so a failure cannot hide it. */
  async check({ database, collection }: MongoWriteTarget, writes: readonly DocumentWrite[]): Promise<void> {
    let hasWritten = false;
    for (const { idColumns, document } of writes) {
      if (idColumns === undefined) continue;
      const { shape, conversions } = describeKey(idColumns);
      const name = `${shape} ${collection}`;
      if (this.#known.get(name) !== conversions) {
        const query = { _id: collection };
        const stored = await database.collection<typeof query & Document>(this.#stateCollection).findOne(query);
        const isChanged = (this.#known.get(name) ?? stored?.idTypes?.[shape] ?? conversions) !== conversions;
        if (isChanged && (hasWritten || (await database.collection(collection).countDocuments({}, { limit: 1 })) > 0))
          this.#report(changedIdTypeProblem(collection));
        const update = { $set: { [`idTypes.${shape}`]: conversions } };
        await runWriteCommand(database, { findAndModify: this.#stateCollection, query, update });
        this.#known.set(name, conversions);
      }
      hasWritten ||= document !== undefined;
    }
  }
}
