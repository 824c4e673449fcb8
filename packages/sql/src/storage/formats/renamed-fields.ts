/**
 * Finds renamed fields in JSON without a schema. Any field may be optional there, so the rule is narrow. A rename is
 * reported if an object lacks a column that an earlier object had, and has an *unread* field (a field without a column)
 * that was unknown at that time. With the columns `id` and `name`, `{ id, name }` followed by `{ id, full_name }` is
 * reported. Each case is reported once.
 */
import type { FormatColumn, FormatReadOptions } from "./row-format.ts";
import { fieldMismatchReport, isFieldIgnored } from "./typed/unread-fields.ts";

/** Gets the field names of an object. Objects with the same names as the one before can be left out. */
export type FieldRenameDetector = (names: readonly string[]) => void;

/** Fields without a column that are remembered. Objects that are used as maps have any number. */
const unreadNamesMax = 1_000;

/** Undefined if a schema or the check of each object finds renamed fields, or if nobody gets reports. */
export function createFieldRenameDetector(
  columns: readonly FormatColumn[],
  columnPath: string,
  { check, written, report }: FormatReadOptions,
): FieldRenameDetector | undefined {
  if (check?.part !== "value" || report === undefined || written?.kind === "struct") return undefined;
  if (check.hasAllFields === true && columnPath === "") return undefined;
  const columnNames = new Set(columns.map(({ name }) => name.toUpperCase()));
  /** Numbers the unread fields in the order in which they first appeared. */
  const unreadNumbers = new Map<string, number>();
  /** For each column, the number of unread fields when it first appeared or was last reported. */
  const knownCounts = new Map<string, number>();
  return (names) => {
    const present = new Set(names.map((name) => name.toUpperCase()));
    const others = names.filter(
      (name) => !columnNames.has(name.toUpperCase()) && !isFieldIgnored(check, columnPath, name),
    );
    for (const name of others)
      if (!unreadNumbers.has(name) && unreadNumbers.size < unreadNamesMax) unreadNumbers.set(name, unreadNumbers.size);
    for (const column of columnNames) {
      const knownCount = knownCounts.get(column);
      if (present.has(column)) knownCounts.set(column, knownCount ?? unreadNumbers.size);
      if (present.has(column) || knownCount === undefined || knownCount === unreadNumbers.size) continue;
      const unread = others.filter((name) => (unreadNumbers.get(name) ?? -1) >= knownCount);
      const missing = columns.map(({ name }) => name).filter((name) => name.toUpperCase() === column);
      const loss = fieldMismatchReport(check, columnPath, { missing, unread });
      if (loss === undefined) continue;
      knownCounts.set(column, unreadNumbers.size);
      report(loss);
    }
  };
}
