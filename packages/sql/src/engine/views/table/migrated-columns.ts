/**
 * Tells whether a migration explains the *bad values* in a stored table's copy. A bad value did not fit its column, and
 * is stored as NULL. If the column has changed in the database or was widened by ALTER, a view that reads it stops.
 * With any other bad value, such as the numeric NaN, the view only leaves out the row.
 */

import { columnNameIn } from "../../../language/sources/record-fields.ts";
import { asInCopy, type DataSource } from "../../../language/sources/source.ts";
import { columnNamesOf } from "../../dataflow/lookup-plan.ts";
import type { ScanNode } from "../../dataflow/nodes.ts";
import { type RetypedColumn, retypedColumnsOf } from "../../records/retyped-columns.ts";
import type { BadValues } from "../task/barriers.ts";

/** A view has met a value that its column could not have when the view was planned. A restart would meet it again. */
export class WiderValueError extends Error {}

/**
 * Returns the bad values of the columns that the scans read. They have the copy's names, which can be from before a
 * rename.
 */
export function badColumnsReadBy(scans: readonly ScanNode[], copy: DataSource, badValues: BadValues = []): BadValues {
  const isRead = (name: string): boolean =>
    scans.some(
      (scan) =>
        scan.source.stored?.id === copy.stored?.id &&
        columnNamesOf(scan).includes(columnNameIn(scan.source, name, asInCopy(copy)) ?? name),
    );
  return badValues.filter(([name]) => isRead(name));
}

/** `current` is the table as the catalogue has it now. Only a database's column has no `retyped`. */
export function findMigratedColumn(
  badValues: BadValues,
  copy: DataSource,
  current: DataSource | undefined,
): { readonly name: string; readonly retyped?: RetypedColumn } | undefined {
  const bad = badValues.flatMap(([name, rows, unsupported = 0]) => (rows > unsupported ? name : []));
  const [name] = bad;
  if (name === undefined) return undefined;
  if (copy.envelope === "DEBEZIUM") return { name };
  const retyped = retypedColumnsOf(copy, current).find(({ column }) => bad.includes(column.name));
  return retyped && { name: retyped.column.name, retyped };
}
