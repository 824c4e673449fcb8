/**
 * Compares a table with one of its copies, while both change.
 *
 * 1. One pass over both sides finds the buckets that differ. Usually there are none.
 * 2. The rows of those buckets are compared one by one, when the copy has reached a position of the topic.
 * 3. The source then writes all changes that the comparison can have seen. A row without a record behind that position has
 *    not changed meanwhile, so its difference is real. A row is right if each side had one of the versions that the topic
 *    has for that time. The other rows are compared again.
 */
import type { SourceRecord } from "../../connector/index.ts";
import type { StoredRow } from "../../connector/rows/comparable.ts";
import type { TopicPosition } from "../../rows/topic-keys.ts";
import { bucketOf, RowBuckets, type RowDigest } from "./row-buckets.ts";

/** The rows that are compared one by one in one pass. */
const heldRowsMax = 200_000;
/** A comparison ends when it has found so many differences, or their values have so many characters. */
export const differencesMax = 10_000;
const differenceSizeMax = 32 * 1024 * 1024;
const attemptsMax = 3;

export interface SourceRow extends RowDigest {
  readonly record: SourceRecord;
  /** The characters of its values. */
  readonly size: number;
}

export type CopyRow = RowDigest & Pick<StoredRow, "keyTexts" | "mayBeForeign">;

/** What a record of the topic makes of a row. */
export interface RowVersion {
  /** Undefined if it can have changed any row. */
  readonly name: string | undefined;
  /** Empty for a deletion, and missing for a row without a key. An unchanged large value has no hash. */
  readonly hashes?: readonly (number | undefined)[];
}

export interface TableAndCopy {
  readSource(): AsyncIterable<readonly SourceRow[]>;
  readCopy(): AsyncIterable<readonly CopyRow[]>;
  readonly mayRepeatRows?: boolean | undefined;
  /** Returns the end of the topic, when the copy has reached it. */
  waitForCopy(): Promise<TopicPosition>;
  /** Returns the end of the topic, when it has all changes that the database has now. */
  waitForSource(): Promise<TopicPosition>;
  readTopic(from: TopicPosition): AsyncIterable<readonly RowVersion[]>;
}

export interface RowDifference {
  readonly kind: "missing" | "changed" | "extra";
  readonly name: string;
  /** An extra row has it only if the copy has its key twice. */
  readonly source: SourceRow | undefined;
  readonly copy: CopyRow | undefined;
}

interface Differences {
  readonly differences: readonly RowDifference[];
  /** False if there can be more differences. */
  readonly isComplete: boolean;
}

export interface TableComparison extends Differences {
  /** Of the source. */
  readonly rows: number;
  /** The rows that have differed and changed during each attempt. */
  readonly changing: number;
  /** The rows of the differences have no change between their comparison and this position. */
  readonly position: TopicPosition;
}

export async function compareTable(sides: TableAndCopy): Promise<TableComparison> {
  const start = await sides.waitForCopy();
  const { buckets, rows } = await fillBuckets(sides);
  const differences: RowDifference[] = [];
  let [changing, isComplete] = [0, true];
  let position: TopicPosition | undefined;
  for (const group of buckets.differing(heldRowsMax)) {
    isComplete &&= !isFull(differences.length, sizeOf(differences));
    if (!isComplete) break;
    let isSelected = (name: string): boolean => group.has(bucketOf(name));
    let end: TopicPosition | undefined;
    const latest = new Map<string, RowVersion>();
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const reached = await sides.waitForCopy();
      const found = await findDifferences(sides, isSelected);
      if (found.differences.length === 0) break;
      const from = end ?? reached;
      end = await sides.waitForSource();
      position ??= end;
      const { real, open } = await classify(found.differences, sides.readTopic(from), latest);
      // A large transaction or a snapshot has filled the list, so the other rows are still unseen.
      if (!found.isComplete && real.length === 0 && attempt < attemptsMax) continue;
      isComplete &&= found.isComplete;
      differences.push(...real);
      if (attempt === attemptsMax) changing += open.size;
      if (open.size === 0) break;
      isSelected = (name) => open.has(name);
    }
  }
  return { rows, differences, isComplete, changing, position: position ?? start };
}

/** Reads both sides at the same time, so that one is hashed while the server of the other works. */
async function fillBuckets(sides: TableAndCopy): Promise<{ readonly buckets: RowBuckets; readonly rows: number }> {
  const buckets = new RowBuckets();
  const errors: unknown[] = [];
  let rows = 0;
  const fill = async (pages: AsyncIterable<readonly RowDigest[]>, side: "source" | "target"): Promise<void> => {
    for await (const page of pages) {
      if (errors.length > 0) return;
      buckets.add(page, side);
      if (side === "source") rows += page.length;
    }
  };
  const passes = [fill(sides.readSource(), "source"), fill(sides.readCopy(), "target")];
  await Promise.all(passes.map((pass) => pass.catch((error: unknown) => errors.push(error))));
  if (errors.length > 0) throw errors[0];
  return { buckets, rows };
}

const sizeOf = (differences: readonly RowDifference[]): number =>
  differences.reduce((sum, { source }) => sum + (source?.size ?? 0), 0);

const isFull = (count: number, size: number): boolean => count >= differencesMax || size >= differenceSizeMax;

const isSame = (a: readonly unknown[], b: readonly unknown[] = []): boolean =>
  a.length === b.length && a.every((hash, at) => hash === b[at]);

async function findDifferences(sides: TableAndCopy, isSelected: (name: string) => boolean): Promise<Differences> {
  /** A table without a key can have equal rows. */
  const stored = new Map<string, CopyRow[]>();
  for await (const rows of sides.readCopy())
    for (const row of rows) {
      if (!isSelected(row.name)) continue;
      const others = stored.get(row.name);
      if (others === undefined) stored.set(row.name, [row]);
      else if (!sides.mayRepeatRows || !others.some(({ hashes }) => isSame(hashes, row.hashes))) others.push(row);
    }
  const differences: RowDifference[] = [];
  /** The source's rows whose keys the copy has again. A tombstone would delete them in all copies. */
  const repeated = new Map<string, SourceRow>();
  let [size, isComplete] = [0, true];
  const add = (difference: RowDifference): void => {
    isComplete &&= !isFull(differences.length, size);
    if (!isComplete) return;
    differences.push(difference);
    size += difference.source?.size ?? 0;
  };
  for await (const rows of sides.readSource())
    for (const source of rows) {
      const { name } = source;
      if (!isSelected(name)) continue;
      const copies = stored.get(name) ?? [];
      const equalAt = copies.findLastIndex(({ hashes }) => isSame(hashes, source.hashes));
      const [copy] = copies.splice(equalAt, 1);
      if (equalAt < 0) add({ kind: copy ? "changed" : "missing", name, source, copy });
      if (copies.length > 0 && source.record.key) repeated.set(name, source);
    }
  for (const [name, copies] of stored)
    for (const copy of copies) if (!copy.mayBeForeign) add({ kind: "extra", name, source: repeated.get(name), copy });
  return { differences, isComplete };
}

/** `latest` has the last version of each row from the earlier attempts, and gets those of this one. */
async function classify(
  differences: readonly RowDifference[],
  changes: AsyncIterable<readonly RowVersion[]>,
  latest: Map<string, RowVersion>,
): Promise<{ readonly real: readonly RowDifference[]; readonly open: ReadonlySet<string> }> {
  const byName = Map.groupBy(differences, ({ name }) => name);
  const [changed, inSource, inCopy] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const match = (name: string, version: RowVersion): void => {
    const { kind, source, copy } = byName.get(name)?.at(-1) ?? {};
    const hashes = version.hashes?.map((hash, at) => hash ?? source?.hashes[at]);
    if (hashes === undefined || (kind === "extra" && source !== undefined)) return;
    if (isSame(hashes, source?.hashes)) inSource.add(name);
    if (isSame(hashes, copy?.hashes)) inCopy.add(name);
  };
  for (const [name, version] of latest) match(name, version);
  for await (const versions of changes)
    for (const version of versions) {
      const { name } = version;
      if (name === undefined) {
        latest.clear();
        return { real: [], open: new Set(byName.keys()) };
      }
      if (!byName.has(name)) continue;
      changed.add(name);
      latest.set(name, version);
      match(name, version);
    }
  return {
    real: differences.filter(({ name }) => !changed.has(name)),
    open: new Set([...changed].filter((name) => !inSource.has(name) || !inCopy.has(name))),
  };
}

/** Leaves out the rows that have a record behind the position. */
export async function withoutChangedRows(
  { readTopic }: TableAndCopy,
  { differences, position }: TableComparison,
): Promise<readonly RowDifference[]> {
  return (await classify(differences, readTopic(position), new Map())).real;
}
