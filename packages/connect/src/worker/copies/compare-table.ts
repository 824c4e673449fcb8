/**
 * Compares a table with one of its copies, while both change.
 *
 * 1. One pass over both sides finds the buckets that differ. Usually there are none.
 * 2. The rows of those buckets are compared one by one, when the copy has reached a position of the topic.
 * 3. The source then writes all changes that the comparison can have seen. A row without a record behind that position has
 *    not changed meanwhile, so its difference is real. The other rows are compared again.
 */
import { hash } from "node:crypto";
import type { RecordBytes, TargetRow, TargetTableRows } from "../../connector/rows/comparable.ts";
import type { TopicPosition } from "../../rows/topic-keys.ts";
import { bucketOf, RowBuckets } from "./row-buckets.ts";

/** The rows that are compared one by one in one pass. */
const heldRowsMax = 200_000;
/** A comparison ends when it has found so many differences, or their records have so many bytes. */
export const differencesMax = 10_000;
const differenceBytesMax = 32 * 1024 * 1024;
const attemptsMax = 2;

export interface TableAndCopy {
  readSource(): AsyncIterable<readonly RecordBytes[]>;
  readonly copy: TargetTableRows<RecordBytes>;
  /** Returns the end of the topic, when the copy has reached it. */
  waitForCopy(): Promise<TopicPosition>;
  /** Returns the end of the topic, when it has all changes that the database has now. */
  waitForSource(): Promise<TopicPosition>;
  readTopic(from: TopicPosition): AsyncIterable<readonly RecordBytes[]>;
}

export interface RowDifference {
  readonly kind: "missing" | "changed" | "extra";
  readonly name: string;
  /** That of the source's row. An extra row has it only if the copy has its key twice. */
  readonly record: RecordBytes | undefined;
}

export interface TableComparison {
  /** Of the source. */
  readonly rows: number;
  readonly differences: readonly RowDifference[];
  /** False if there can be more differences. */
  readonly isComplete: boolean;
  /** The rows that have changed during each attempt. */
  readonly changing: number;
  /** The rows of the differences have no change between their comparison and this position. */
  readonly position: TopicPosition;
}

export async function compareTable(sides: TableAndCopy): Promise<TableComparison> {
  let position = await sides.waitForCopy();
  await sides.copy.refresh?.();
  const buckets = new RowBuckets();
  let rows = 0;
  for await (const records of sides.readSource()) {
    buckets.add(await sides.copy.expected(records), "source");
    rows += records.length;
  }
  for await (const stored of sides.copy.stored()) buckets.add(stored, "target");
  let differences: readonly RowDifference[] = [];
  let [changing, isComplete, isFirst] = [0, true, true];
  for (const group of buckets.differing(heldRowsMax)) {
    isComplete &&= !isFull(differences.length, bytesOf(differences));
    if (!isComplete) break;
    let isSelected = (name: string): boolean => group.has(bucketOf(name));
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const start = await sides.waitForCopy();
      const found = await findDifferences(sides, isSelected);
      if (found.differences.length === 0) break;
      const end = await sides.waitForSource();
      if (isFirst) position = end;
      isFirst = false;
      isComplete &&= found.isComplete;
      const real = new Set(await withoutChangedRows(sides, found.differences, start));
      differences = [...differences, ...real];
      const open = new Set(found.differences.flatMap((each) => (real.has(each) ? [] : [each.name])));
      if (attempt === attemptsMax) changing += open.size;
      if (open.size === 0) break;
      isSelected = (name) => open.has(name);
    }
  }
  return { rows, differences, isComplete, changing, position };
}

const bytesOf = (differences: readonly RowDifference[]): number =>
  differences.reduce((sum, { record }) => sum + (record?.value?.length ?? 0), 0);

const isFull = (count: number, bytes: number): boolean => count >= differencesMax || bytes >= differenceBytesMax;

/** Rows can be large, and many are held. */
const digestOf = ({ content }: TargetRow): string => hash("sha1", content, "base64");

async function findDifferences(
  { readSource, copy }: TableAndCopy,
  isSelected: (name: string) => boolean,
): Promise<{ readonly differences: readonly RowDifference[]; readonly isComplete: boolean }> {
  await copy.refresh?.();
  /** A table without a key can have equal rows. */
  const stored = new Map<string, string[]>();
  const foreign = new Set<string>();
  for await (const rows of copy.stored())
    for (const row of rows) {
      if (!isSelected(row.name)) continue;
      const digests = stored.get(row.name) ?? [];
      stored.set(row.name, digests);
      const digest = digestOf(row);
      if (!copy.mayRepeatRows || !digests.includes(digest)) digests.push(digest);
      if (row.mayBeForeign) foreign.add(row.name);
    }
  const differences: RowDifference[] = [];
  /** The source's rows whose keys the copy has again. A tombstone would delete them in all copies. */
  const repeated = new Map<string, RecordBytes | undefined>();
  let [bytes, isComplete] = [0, true];
  const add = (difference: RowDifference): void => {
    isComplete &&= !isFull(differences.length, bytes);
    if (!isComplete) return;
    differences.push(difference);
    bytes += difference.record?.value?.length ?? 0;
  };
  for await (const records of readSource())
    for (const [at, row] of (await copy.expected(records)).entries()) {
      const { name } = row;
      if (!isSelected(name)) continue;
      const digests = stored.get(name) ?? [];
      const equalAt = digests.lastIndexOf(digestOf(row));
      if (equalAt < 0) add({ kind: digests.length > 0 ? "changed" : "missing", name, record: records[at] });
      digests.splice(equalAt, 1);
      if (digests.length > 0 && records[at]?.key) repeated.set(name, records[at]);
    }
  for (const [name, digests] of stored)
    if (!foreign.has(name)) for (const _ of digests) add({ kind: "extra", name, record: repeated.get(name) });
  return { differences, isComplete };
}

/** Leaves out the rows that have a record behind the position. One without a key can have changed any row. */
export async function withoutChangedRows<Row extends { readonly name: string }>(
  { copy, readTopic }: TableAndCopy,
  rows: readonly Row[],
  position: TopicPosition,
): Promise<Row[]> {
  const unchanged = new Set(rows.map(({ name }) => name));
  for await (const records of readTopic(position)) {
    if (records.some(({ key }) => key === null)) return [];
    for (const { name } of await copy.expected(records)) unchanged.delete(name);
  }
  return rows.filter(({ name }) => unchanged.has(name));
}
