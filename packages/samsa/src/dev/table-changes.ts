/** Says in one line what a migration has changed. */

import { formatCommaList } from "@samsa/env";

/** The part of a worker's description that is compared. It has further fields. */
export interface DatabaseTable {
  /** As `schema.table`. */
  readonly table: string;
  readonly topic?: string;
  /** The name of its copy, if a description has chosen another one than the table's. */
  readonly importedAs?: string;
  /** It changes when the table is dropped and created again. MySQL has none. */
  readonly id?: number;
  readonly columns: readonly { readonly name: string; readonly formerNames?: readonly string[] }[];
  readonly key: readonly string[];
  readonly unread?: string;
  readonly row_security?: true;
  readonly unique?: unknown;
  readonly indexes?: unknown;
  readonly other_indexes?: unknown;
}

/** More names of one kind are counted. */
const listedMax = 5;

const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** `nameOf` returns the name that a table has in queries. The result is empty if nothing has changed. */
export function describeChanges(
  before: readonly DatabaseTable[],
  after: readonly DatabaseTable[],
  nameOf: (table: DatabaseTable) => string,
): string {
  const earlierOf = ({ table }: DatabaseTable) => before.find((each) => each.table === table);
  const dropped = before.filter(({ table }) => after.every((each) => each.table !== table));
  const recreated = after.filter((each) => earlierOf(each) !== undefined && earlierOf(each)?.id !== each.id);
  const altered = after.flatMap((table) => {
    const changes = describeAlteration(earlierOf(table) ?? table, table);
    return changes === "" ? [] : `${nameOf(table)} has ${changes}`;
  });
  return [
    ...listOf("new table", after.filter((each) => earlierOf(each) === undefined).map(nameOf)),
    ...listOf("dropped table", dropped.map(nameOf)),
    ...listOf("recreated table", recreated.map(nameOf)),
    ...altered.slice(0, listedMax),
    ...(altered.length > listedMax ? [`${altered.length - listedMax} more are altered`] : []),
  ].join("; ");
}

function describeAlteration(before: DatabaseTable, after: DatabaseTable): string {
  const columnOf = ({ columns }: DatabaseTable, name: string) => columns.find((each) => each.name === name);
  const namesOf = ({ columns }: DatabaseTable): string[] => columns.map(({ name }) => name);
  const indexesOf = (table: DatabaseTable) => [table.unique, table.indexes, table.other_indexes];
  const earlierOf = ({ name, formerNames = [] }: DatabaseTable["columns"][number]) =>
    columnOf(before, name) ?? before.columns.find((each) => formerNames.includes(each.name));
  const typeOf = (column: object) => ({ ...column, name: "", formerNames: undefined, missingValue: undefined });
  const kept = after.columns.flatMap((now) => {
    const earlier = earlierOf(now);
    return earlier === undefined ? [] : { now, earlier };
  });
  const added = namesOf(after).filter((name) => !kept.some(({ now }) => now.name === name));
  const lost = namesOf(before).filter((name) => !kept.some(({ earlier }) => earlier.name === name));
  const renamed = kept.flatMap(({ now, earlier }) =>
    now.name === earlier.name ? [] : `${earlier.name} to ${now.name}`,
  );
  const retyped = kept.flatMap(({ now, earlier }) => (isEqual(typeOf(now), typeOf(earlier)) ? [] : now.name));
  const changes = [
    ...listOf("renamed the column", renamed),
    ...listOf("the new column", added),
    ...listOf("lost the column", lost),
    ...listOf("another type in the column", retyped),
    ...(isEqual(before.key, after.key) ? [] : ["another key"]),
    ...(isEqual(indexesOf(before), indexesOf(after)) ? [] : ["other indexes"]),
  ];
  if (changes.length > 0) return changes.join(" and ");
  return isEqual({ ...before, id: 0 }, { ...after, id: 0 }) ? "" : "another definition";
}

function listOf(noun: string, names: readonly string[] = []): string[] {
  if (names.length === 0) return [];
  return [`${noun}${names.length === 1 ? "" : "s"} ${formatCommaList(names, listedMax)}`];
}
