/** Sends the writes of one collection. Each can be repeated with the same result. */
import { messageOf } from "@samsa/env";
import type { Db, Document } from "mongodb";
import { RecordRefused } from "../../../connector/index.ts";
import { hasSupersededHeader } from "../../../connector/rows/superseded-header.ts";
import { type MongoDriver, mongoErrorCodeOf } from "../connection.ts";
import type { DocumentWrite } from "./row-documents.ts";

const documentBytesMax = 16 * 1024 * 1024;
/** A command ends before the statement that exceeds this size. */
const commandBytesMax = 4 * 1024 * 1024;
const statementsMax = 10_000;

/** The server's errors about a document: its values, names, depth and size, validation, and indexes. */
const dataErrorCodes: ReadonlySet<number> = new Set([
  2, 9, 14, 15, 22, 52, 53, 54, 55, 56, 57, 66, 73, 121, 171, 201, 10334, 11000, 13026, 13027, 13068, 16746, 16755,
  16766, 16804, 17261, 17262, 17280, 17419, 17420, 51091,
]);

export interface MongoWriteTarget {
  readonly driver: MongoDriver;
  readonly database: Db;
  readonly collection: string;
  /** Called before a write whose unchanged fields have no stored values. They become null. */
  onMissingValues(): void;
}

/** Rejects unless a majority has stored the result, since a failover could take it back after the offset's commit. */
export async function runWriteCommand(database: Db, command: Document): Promise<Document> {
  const response = await database.command({ ...command, writeConcern: { w: "majority" } });
  if (response.writeConcernError !== undefined) throw new Error(response.writeConcernError.errmsg);
  return response;
}

/** Deletions go first, without the writes that they supersede, so a batch needs two commands. */
export async function writeDocuments(target: MongoWriteTarget, writes: readonly DocumentWrite[]): Promise<void> {
  const lastDeletions = new Map<string, number>();
  for (const [at, { idText, document }] of writes.entries()) if (document === undefined) lastDeletions.set(idText, at);
  const remaining = writes.filter(({ idText }, at) => at >= (lastDeletions.get(idText) ?? 0));
  const { deletions = [], updates = [] } = Object.groupBy(remaining, (each) =>
    each.document ? "updates" : "deletions",
  );
  await send(target, "delete", deletions);
  await send(target, "update", updates);
}

async function hasCollation({ database, collection }: MongoWriteTarget): Promise<boolean> {
  const [found] = await database.listCollections({ name: collection }, { nameOnly: false }).toArray();
  return found?.options?.collation !== undefined;
}

/** Returns the conditions that `input` has exactly the texts of `value`. Hashes ignore the collation. */
function exactTextConditions(value: unknown, input: unknown): Document[] {
  if (Array.isArray(value))
    return value.flatMap((item, at) => exactTextConditions(item, { $arrayElemAt: [input, at] }));
  if (value instanceof Map)
    return [...value].flatMap(([name, item]) =>
      exactTextConditions(item, { $getField: { field: { $literal: name }, input } }),
    );
  if (typeof value !== "string") return [];
  return [{ $eq: [{ $toHashedIndexKey: input }, { $toHashedIndexKey: { $literal: value } }] }];
}

/** A collation can treat the ids "a" and "A" as equal. The server then refuses a replacement, but not a deletion. */
function statementOf({ id, document, unchanged }: DocumentWrite, isCollated: boolean): Document {
  const q = { _id: { $eq: id } };
  if (document === undefined)
    return { q: isCollated ? { ...q, $expr: { $and: exactTextConditions(id, "$_id") } } : q, limit: 1 };
  // A replacement cannot have top-level names with a dollar sign.
  if (unchanged.length === 0 && ![...document.keys()].some((name) => name.startsWith("$")))
    return { q, u: document, upsert: true };
  let input: Document = { $literal: document };
  for (const name of unchanged) {
    const field = { $literal: name };
    input = { $setField: { field, input, value: { $ifNull: [{ $getField: { field, input: "$$ROOT" } }, null] } } };
  }
  return { q, u: [{ $replaceWith: input }], upsert: true };
}

function sizeOf({ BSON }: MongoDriver, write: DocumentWrite, statement: Document): number {
  try {
    // Serializing also finds values that the driver refuses, such as a name with U+0000.
    if (BSON.serialize(write.document ?? statement).length <= documentBytesMax) return BSON.serialize(statement).length;
  } catch (error) {
    // The serializer's buffer is little larger than the limit.
    if ((error as Error).name !== "RangeError") throw new RecordRefused(write.change.record, messageOf(error));
  }
  throw new RecordRefused(write.change.record, "the document is larger than MongoDB's limit of 16 MiB");
}

async function send(
  target: MongoWriteTarget,
  kind: "update" | "delete",
  writes: readonly DocumentWrite[],
): Promise<void> {
  let some: DocumentWrite[] = [];
  let bytes = 0;
  const isCollated = kind === "delete" && writes.length > 0 && (await hasCollation(target));
  for (const write of writes) {
    const size = sizeOf(target.driver, write, statementOf(write, isCollated));
    if (some.length === statementsMax || (some.length > 0 && bytes + size > commandBytesMax)) {
      await sendCommand(target, kind, some, isCollated);
      [some, bytes] = [[], 0];
    }
    some.push(write);
    bytes += size;
  }
  if (some.length > 0) await sendCommand(target, kind, some, isCollated);
}

async function lacksUnchangedFields(
  { database, collection }: MongoWriteTarget,
  writes: readonly DocumentWrite[],
): Promise<boolean> {
  const written = new Map<string, DocumentWrite>();
  const readsStored: DocumentWrite[] = [];
  for (const write of writes) {
    if (hasSupersededHeader(write.change.record)) continue;
    const earlier = written.get(write.idText);
    const isKept = (name: string): boolean =>
      earlier?.unchanged.includes(name) === true || (earlier?.document?.get(name) ?? null) !== null;
    if (earlier !== undefined && !write.unchanged.every(isKept)) return true;
    if (earlier === undefined && write.unchanged.length > 0) readsStored.push(write);
    written.set(write.idText, write);
  }
  const withValues = { $filter: { input: { $objectToArray: "$$ROOT" }, cond: { $ne: ["$$this.v", null] } } };
  const storedNames = { $map: { input: withValues, in: "$$this.k" } };
  for (const some of Map.groupBy(readsStored, ({ unchanged }) => JSON.stringify(unchanged)).values()) {
    const $expr = { $setIsSubset: [{ $literal: some[0]?.unchanged }, storedNames] };
    const { n } = await database.command({
      count: collection,
      query: { _id: { $in: some.map(({ id }) => id) }, $expr },
    });
    if (n < some.length) return true;
  }
  return false;
}

const isEmptyTimestamp = ({ Timestamp }: MongoDriver, value: unknown): boolean =>
  value instanceof Timestamp && value.t === 0 && value.i === 0;

async function sendCommand(
  target: MongoWriteTarget,
  kind: "update" | "delete",
  writes: readonly DocumentWrite[],
  isCollated: boolean,
): Promise<void> {
  const { driver, database, collection } = target;
  if (await lacksUnchangedFields(target, writes)) target.onMissingValues();
  // The server would replace such a timestamp with its time. Older servers do not know the option.
  const bypasses = writes.some(({ document }) =>
    [...(document?.values() ?? [])].some((each) => isEmptyTimestamp(driver, each)),
  );
  const command = { [kind]: collection, [`${kind}s`]: writes.map((write) => statementOf(write, isCollated)) };
  const { writeErrors = [] } = await runWriteCommand(
    database,
    bypasses ? { ...command, bypassEmptyTsReplacement: true } : command,
  ).catch((error: unknown) => {
    throw dataErrorCodes.has(mongoErrorCodeOf(error)) ? new RecordRefused(undefined, messageOf(error)) : error;
  });
  for (const { index, code, errmsg } of writeErrors)
    throw dataErrorCodes.has(code) ? new RecordRefused(writes[index]?.change.record, errmsg) : new Error(errmsg);
}
