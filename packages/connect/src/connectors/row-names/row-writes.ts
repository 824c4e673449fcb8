/**
 * Plans the writes of a sink whose target stores each row as a document under a *name*, as Redis and OpenSearch do.
 * `changesWithRowNames` derives the name from the row's key. `planRowWrites` then builds the whole document, and reads
 * the stored document first if a change lacks an unchanged large value, or if its name is ambiguous.
 *
 * A name contains the key's values joined by colons, so the keys (`x:y`, `z`) and (`x`, `y:z`) both give `x:y:z`. The
 * row that arrives first gets this name. The other row gets its *escaped name*, such as `x,y%3Az`. The key columns in
 * the stored document tell which row has the plain name.
 *
 * Invariant: a row is stored under one name, and keeps that name until the row is deleted.
 */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { getOwnField, printJson } from "@samsa/values";
import { widenedFloat32 } from "../../compat/float-keys.ts";
import { unquoteJsonString } from "../../connector/rows/quoted-keys.ts";
import type { Row, RowChange } from "../../connector/rows/row-change.ts";
import { hasSupersededHeader } from "../../connector/rows/superseded-header.ts";
import { requireWellFormedText } from "../../connector/values/well-formed-text.ts";
import { formatRowKey, rowToDocument } from "../row-changes/document.ts";
import { repeatedNamesProblem } from "../row-changes/repeated-names.ts";
import { missingToastValuesProblem } from "../row-changes/row-settings.ts";
import { ambiguousDecimalsProblem } from "../row-changes/typed-text.ts";

export type DocumentFields = Readonly<Record<string, unknown>>;

export interface ChangeWithRowName {
  readonly change: RowChange;
  readonly name: string;
  /** The name to use if another row has `name`; undefined if no other key can give the same name. */
  readonly escapedName: string | undefined;
}

export interface RowDocumentWrite extends ChangeWithRowName {
  /** Undefined for a deletion. */
  readonly document: DocumentFields | undefined;
  /** Set if the name was free, but another key could give the same name. */
  readonly isContested?: boolean;
  /** The columns whose unchanged values were read from the target, and so are already in the target's format. */
  readonly storedColumns?: readonly string[];
}

/** Stands for a stored value without readable fields, such as a document without `_source`. */
export const unreadableDocument: DocumentFields = {};

/** Stands for a document that the user may not read, and that may not even exist. */
export const forbiddenDocument: DocumentFields = {};

export interface RowDocumentStore {
  /** Whether a value is the placeholder for a large value that did not change. */
  isPlaceholder(value: unknown): boolean;
  readonly report: RaiseProblem;
  /** Whether a write keeps the stored fields that it does not name. */
  readonly keepsFields: boolean;
  /** Returns a document or undefined for each name. */
  read(names: readonly string[]): Promise<readonly (DocumentFields | undefined)[]>;
}

/** Small, because the documents that must be read contain large values. */
const namesPerReadMax = 32;

/**
 * Returns the change with its name. An earlier connector can have stored the row under another name, with quotes around
 * the key or with further digits of a float. The deletion of that former name then comes first, so that the row is not
 * stored twice. `nameOf` turns the text of a key into a name.
 */
export function changesWithRowNames(
  change: RowChange,
  key: Row,
  nameOf: (text: string) => string,
): ChangeWithRowName[] {
  const { undecodedKey } = change;
  const named = namedChange(change, key, nameOf);
  const formerKey = undecodedKey ?? withWidenedFloats(change, key);
  if (formerKey === undefined) return [named];
  // If the key itself has quotes, its text is the former name of another row, whose writes would delete this row.
  if (undecodedKey && unquoteJsonString({ value: formatRowKey(key) }) !== undefined)
    return [namedChange(change, undecodedKey, nameOf)];
  const former = namedChange({ ...change, row: undefined }, formerKey, nameOf);
  return former.name === named.name ? [named] : [former, named];
}

/** Returns a name that no row with another key can have. The row itself can still have its plain name. */
export function certainRowNameOf(change: RowChange, nameOf: (text: string) => string): string {
  const { name = "", escapedName } = changesWithRowNames(change, change.key ?? new Map(), nameOf).at(-1) ?? {};
  return escapedName ?? name;
}

/** Returns undefined if no value changes. */
function withWidenedFloats({ record }: RowChange, key: Row): Row | undefined {
  let widened: Row | undefined;
  for (const [name, column] of key) {
    const value = widenedFloat32(column.value, column.schema ?? record.key.schema);
    if (value !== undefined) widened = new Map(widened ?? key).set(name, { ...column, value });
  }
  return widened;
}

function namedChange(change: RowChange, key: Row, nameOf: (text: string) => string): ChangeWithRowName {
  const values = Array.from(key, (column) => ({ type: typeof column[1].value, text: formatRowKey(new Map([column])) }));
  const texts = values.filter(({ type }) => type === "string" || type === "object");
  const isAmbiguous = texts.length > 1 && texts.some(({ text }) => text.includes(":"));
  // An escaped name has no colon, so it differs from the plain name of every key with several columns.
  const escaped = (): string => values.map(({ text }) => text.replaceAll(/[%:,]/g, encodeURIComponent)).join(",");
  const name = nameOf(requireWellFormedText(change.record, formatRowKey(key)));
  return { change, name, escapedName: isAmbiguous ? nameOf(escaped()) : undefined };
}

/** Returns a write for each change, in the same order. */
export async function planRowWrites(
  changes: readonly ChangeWithRowName[],
  store: RowDocumentStore,
): Promise<RowDocumentWrite[]> {
  const rows = changes.map((named) => ({
    named,
    row: named.change.row && rowToDocument(named.change.row, store.isPlaceholder),
  }));
  const stored = await readDocuments(
    store,
    rows.flatMap(({ named: { change, name, escapedName }, row }) => {
      if (escapedName !== undefined) return [name, escapedName];
      return (row !== undefined && row.unchanged.length > 0) || nullColumnsOf(change).length > 0 ? [name] : [];
    }),
  );
  // A name does not pass to another row within a batch, because a target may skip all but the last write of a name.
  const owners = new Map([...stored].filter(([, document]) => document !== forbiddenDocument));
  const current = new Map(stored);
  return rows.map(({ named, row }) => {
    const { change, escapedName } = named;
    const isEscaped =
      escapedName !== undefined && (owners.has(escapedName) || hasRowKeyCollision(owners.get(named.name), change));
    const name = isEscaped ? escapedName : named.name;
    const earlier = current.get(name);
    const isUnreadable = earlier === unreadableDocument || earlier === forbiddenDocument;
    if (isUnreadable || (escapedName !== undefined && lacksKeyColumn(earlier, change))) {
      const problem = `Stored rows of ${change.topic} cannot be read, because their index omits fields from _source, or their Redis keys have another type or no read permission.`;
      if (isUnreadable && !store.keepsFields && row?.unchanged.length)
        throw new Error(`${problem} A record needs their unchanged large values.`);
      if (escapedName !== undefined || nullColumnsOf(change).length > 0)
        store.report(
          createProblem(
            "risky-setting",
            change.topic,
            `${problem} So rows whose keys have the same text can replace each other.`,
          ),
        );
    } else if (hasNullCollision(earlier, change))
      store.report(
        createProblem(
          "keys-collide",
          change.topic,
          `Keys of ${change.topic} with null and the text null have the same name, so their rows replace each other. Use key columns that cannot be null.`,
        ),
      );
    if (row === undefined) {
      current.delete(name);
      return { change, name, escapedName, document: undefined };
    }
    const lacksValues = row.unchanged.some((column) => (getOwnField(earlier ?? {}, column) ?? null) === null);
    if (lacksValues && !isUnreadable && !hasSupersededHeader(change.record))
      store.report(missingToastValuesProblem(change.topic));
    for (const column of row.ambiguous) store.report(ambiguousDecimalsProblem(column, change.topic));
    for (const column of row.withRepeatedNames) store.report(repeatedNamesProblem(column, change.topic));
    const unchanged = store.keepsFields ? [] : row.unchanged;
    const before = unchanged.map((column) => [column, earlier?.[column] ?? null]);
    // Only its key columns show which row a document belongs to.
    const key = escapedName === undefined ? {} : rowToDocument(change.key ?? new Map()).fields;
    const missing = Object.entries(key).filter(([column]) => !Object.hasOwn(row.fields, column));
    const document: DocumentFields = { ...row.fields, ...Object.fromEntries([...before, ...missing]) };
    const isContested = escapedName !== undefined && !stored.has(name);
    if (!store.keepsFields) current.set(name, document);
    else if (!isUnreadable) current.set(name, { ...earlier, ...document });
    owners.set(name, document);
    const storedColumns = unchanged.filter((column) => document[column] === stored.get(name)?.[column]);
    return { change, name, escapedName, document, isContested, storedColumns };
  });
}

/** Whether the document belongs to another key that gives the same name. */
export function hasRowKeyCollision(document: DocumentFields | undefined, { key }: RowChange): boolean {
  if (document === undefined || key === undefined) return false;
  const columns = Object.entries(rowToDocument(key).fields);
  const own = columns.map(([, value]) => comparable(value));
  // A missing field is null in a hash, and unknown in a document of the first release.
  return [false, true].some((isMissingNull) => {
    const stored = columns.map(([column, value]) => comparable(document[column] ?? (isMissingNull ? null : value)));
    return own.join(":") === stored.join(":") && own.some((text, at) => text !== stored[at]);
  });
}

/** Whether the document lacks a key column that the row has. A hash has no field for null. */
function lacksKeyColumn(document: DocumentFields | undefined, change: RowChange): boolean {
  const columns = [...(change.key?.keys() ?? [])].filter((column) => !nullColumnsOf(change).includes(column));
  return (
    document !== undefined &&
    columns.some((column) => change.row?.get(column)?.value && !Object.hasOwn(document, column))
  );
}

/** The columns of the key that are written as `null` in a name. */
function nullColumnsOf({ key }: RowChange): string[] {
  return [...(key ?? [])].flatMap(([column, { value }]) => (value === null || value === "null" ? [column] : []));
}

/** Whether the document has null where the key has the text `null`, or the reverse. A hash has no field for null. */
function hasNullCollision(document: DocumentFields | undefined, change: RowChange): boolean {
  if (document === undefined) return false;
  return nullColumnsOf(change).some(
    (column) => change.row?.has(column) !== false && (document[column] ?? null) !== change.key?.get(column)?.value,
  );
}

/** Documents have dates and local times without the Z that they have in keys. */
function comparable(value: unknown): string {
  return typeof value === "string" ? value.replace(/^(\d[\d:.T-]{7,})Z$/, "$1") : printJson(value);
}

/** Returns the documents that exist, by their names. */
export async function readDocuments(
  store: Pick<RowDocumentStore, "read">,
  names: readonly string[],
): Promise<Map<string, DocumentFields>> {
  const distinct = [...new Set(names)];
  const found = new Map<string, DocumentFields>();
  for (let first = 0; first < distinct.length; first += namesPerReadMax) {
    const some = distinct.slice(first, first + namesPerReadMax);
    const documents = await store.read(some);
    for (const [at, name] of some.entries()) {
      const document = documents[at];
      if (document !== undefined) found.set(name, document);
    }
  }
  return found;
}
