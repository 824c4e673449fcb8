/** Finds broken constraints in plain rows. It imports nothing, so it shares no code with the product. */

export type PlainRow = Readonly<Record<string, unknown>>;
export type PlainTables = Readonly<Record<string, readonly PlainRow[]>>;

export interface PlainRules {
  readonly uniques: readonly (readonly [table: string, column: string])[];
  readonly references: readonly (readonly [table: string, column: string, parent: string, parentColumn: string])[];
  readonly checks: readonly (readonly [table: string, holds: (row: PlainRow) => boolean])[];
}

/** Only the rules whose tables are all given count. */
export function findViolations(tables: PlainTables, { uniques, references, checks }: PlainRules): string[] {
  const valuesOf = (table: string, column: string): unknown[] =>
    (tables[table] ?? []).map((row) => row[column]).filter((value) => value !== null && value !== undefined);
  return [
    ...uniques.flatMap(([table, column]) =>
      valuesOf(table, column)
        .filter((value, at, all) => all.indexOf(value) !== at)
        .map((value) => `${table} has the ${column} ${value} twice`),
    ),
    ...references.flatMap(([table, column, parent, parentColumn]) =>
      valuesOf(table, column)
        .filter((value) => parent in tables && !valuesOf(parent, parentColumn).includes(value))
        .map((value) => `${table} has the ${column} ${value}, which is not in ${parent}`),
    ),
    ...checks.flatMap(([table, holds]) =>
      (tables[table] ?? []).filter((row) => !holds(row)).map((row) => `${table} has the row ${JSON.stringify(row)}`),
    ),
  ];
}

/** Replays the committed records of one table. Returns its last rows, and what was broken after any record. */
export function replayTable(
  table: string,
  records: readonly { readonly key: string; readonly value: string | null }[],
  rules: PlainRules,
): { readonly rows: PlainRow[]; readonly violations: string[] } {
  const rows = new Map<string, PlainRow>();
  const violations = new Set<string>();
  for (const { key, value } of records) {
    if (value === null) rows.delete(key);
    else rows.set(key, JSON.parse(value));
    for (const violation of findViolations({ [table]: [...rows.values()] }, rules)) violations.add(violation);
  }
  return { rows: [...rows.values()], violations: [...violations] };
}
