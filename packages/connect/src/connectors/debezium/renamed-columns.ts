/**
 * Lets SQL continue when a column is renamed. Older records keep the former name, and newer ones list it in their header,
 * so SQL reads all of them under either name. Other readers go by the name, so the source writes the rows again in the
 * background.
 *
 * Invariant: each name of a column with former names has belonged to no other column of its table. When a migration
 * breaks that, as a swap does, the column loses its former names, and the table gets a snapshot.
 */
import { hasSkippedSnapshot } from "../../compat/skipped-snapshots.ts";
import { memoize } from "../../connector/memoize.ts";

/** Each record of a table has all former names of its columns. */
const formerNamesMax = 8;

/** The names that a column had before, the oldest first. */
export type FormerNames = readonly [position: number, names: readonly string[]];

export interface NamedColumn {
  readonly name: string;
  /** It survives a rename, and no other column of the table ever gets it. */
  readonly position: number;
}

export interface RenamedTable {
  readonly name: string;
  readonly id: number;
  readonly columns: readonly NamedColumn[];
  /** Whether records have the column outside their key. */
  isValue(column: NamedColumn): boolean;
}

/** What a source has stored about a table. */
export interface StoredColumns {
  readonly id: number;
  /** Also those that were dropped. */
  readonly columns: readonly (readonly [position: number, name: string, ...unknown[]])[];
  /** The positions of the key's columns. */
  readonly key: readonly number[];
  /** The positions of the columns that records do not have. */
  readonly omitted?: readonly number[];
  readonly formerNames?: readonly FormerNames[];
}

/** A dropped column keeps its entry, so that a new column with one of its names is noticed. */
export function findFormerNames(
  earlier: StoredColumns | undefined,
  { id, columns, isValue }: RenamedTable,
): FormerNames[] {
  if (earlier?.id !== id || earlier.key.length === 0) return [];
  const [before, now] = [new Map(earlier.formerNames), new Map(columns.map((each) => [each.position, each]))];
  if (before.size === 0 && earlier.columns.every(([position, name]) => (now.get(position)?.name ?? name) === name))
    return [];
  const uses = [
    ...[...before].flatMap(([position, names]) => names.map((name) => ({ position, name }))),
    ...earlier.columns.map(([position, name]) => ({ position, name })),
    ...columns,
  ];
  // SQL finds a field in any case.
  const usesOfName = Map.groupBy(uses, ({ name }) => name.toUpperCase());
  return earlier.columns.flatMap(([position, earlierName]): FormerNames[] => {
    const column = now.get(position);
    const current = column?.name ?? earlierName;
    const names = [...new Set([...(before.get(position) ?? []), earlierName])].filter((name) => name !== current);
    const isShared = (name: string): boolean =>
      usesOfName.get(name.toUpperCase())?.some((each) => each.position !== position) === true;
    // Another name in the key gives each row other key bytes.
    const wasValue = !earlier.key.includes(position) && !earlier.omitted?.includes(position);
    const staysValue = column === undefined || isValue(column);
    const isFollowed = wasValue && staysValue && names.length <= formerNamesMax && ![current, ...names].some(isShared);
    return isFollowed && names.length > 0 ? [[position, names]] : [];
  });
}

export interface SurveyedRenames {
  readonly formerNames: readonly FormerNames[];
  /** Why the table needs a snapshot, and the columns for which SQL must wait until that has ended. */
  readonly cause: { readonly reason: string; readonly columns: readonly string[] } | undefined;
}

/** The former names of the tables' columns, for their records. */
export class FormerColumnNames {
  /** By table, all names of each renamed column, with the current one last. */
  readonly #tables = new Map<string, readonly (readonly string[])[]>();

  set({ name, columns }: RenamedTable, formerNames: readonly FormerNames[]): void {
    const all = formerNames.flatMap(([position, names]) =>
      columns.filter((each) => each.position === position).map((each) => [...names, each.name]),
    );
    if (all.length > 0) this.#tables.set(name, all);
    else this.#tables.delete(name);
  }

  /** A change that is older than the catalog has one of the former names itself. */
  formerNamesOf(table: string, column: string): readonly string[] {
    const names = this.allNamesOf(table, column);
    return names.slice(0, names.indexOf(column));
  }

  allNamesOf(table: string, column: string): readonly string[] {
    return this.#tables.get(table)?.find((names) => names.includes(column)) ?? [column];
  }
}

export class RenamedColumns extends FormerColumnNames {
  readonly #isEnabled: boolean;
  /** By table, the names that have got into records since its last survey. */
  readonly #mapped = new Map<string, Set<string>>();

  /** `isEnabled`: whether the header of the records can have former names. */
  constructor(isEnabled: boolean) {
    super();
    this.#isEnabled = isEnabled;
  }

  override formerNamesOf(table: string, column: string): readonly string[] {
    memoize(this.#mapped, table, () => new Set<string>()).add(column);
    return super.formerNamesOf(table, column);
  }

  survey(table: RenamedTable, known: StoredColumns | undefined): SurveyedRenames {
    const earlier = known?.id === table.id ? known : undefined;
    const formerNames = this.#isEnabled ? findFormerNames(earlier, table) : [];
    this.set(table, formerNames);
    const [before, now] = [new Map(earlier?.formerNames), new Map(formerNames)];
    const lost = [...before.keys()].filter((position) => !now.has(position));
    const renamed = table.columns.filter(
      ({ position }) => now.has(position) && String(before.get(position)) !== String(now.get(position)),
    );
    const wasMappedEarly = renamed.some(({ name }) => this.#mapped.get(table.name)?.has(name));
    this.#mapped.delete(table.name);
    const because = (reason: string, positions: readonly number[]): SurveyedRenames => {
      const current = table.columns.filter(({ position }) => positions.includes(position)).map(({ name }) => name);
      const columns = [...current, ...lost.flatMap((position) => before.get(position) ?? [])];
      return { formerNames, cause: { reason, columns } };
    };
    if (lost.length > 0) return because("a former name of a column no longer applies", [...lost, ...now.keys()]);
    if (wasMappedEarly) return because("rows were read before a rename was known", [...now.keys()]);
    if (renamed.length > 0) return because("a column was renamed", []);
    if (this.#isEnabled && hasSkippedSnapshot(earlier)) return because("older records lack a column", []);
    return { formerNames, cause: undefined };
  }
}
