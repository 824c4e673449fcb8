/**
 * Finds the bad columns of a record that is no change event. Its format refuses the whole record for one bad value. So
 * the record is read again for each column, with all other columns hidden under names that no field has.
 */

import { BoundedMap, messageOf } from "@samsa/env";
import { varcharType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { columnsWithRole, type DataSource, type SourceColumn } from "../../language/sources/source.ts";

interface SalvagedRow {
  /** Begins with the value columns. */
  readonly row: Row;
  /** The positions of the columns that are bad, or that were not tried because nobody needs them. */
  readonly failed: readonly number[];
  /** Why the needed columns are bad. */
  readonly reasons: readonly string[];
}

/**
 * `needed` has the positions of the columns that matter; all by default. The function returns undefined if the record
 * is invalid even without any value column.
 */
export function createSalvage<Record>(
  source: DataSource,
  needed: readonly number[] | undefined,
  readerOf: (source: DataSource) => (record: Record) => Row,
): (record: Record) => SalvagedRow | undefined {
  const values = columnsWithRole(source, "value");
  const all = [...values.keys()];
  const candidates = all.filter((at) => needed?.includes(at) ?? true);
  const readers = new BoundedMap<string, (record: Record) => Row>(2 * all.length + 2);
  const hide = (column: SourceColumn, at: number): SourceColumn => ({
    name: `__SAMSA_UNREAD_${at}`,
    role: "value",
    // A line has its values by position, and each value is a valid text.
    type: source.valueFormat.name === "DELIMITED" ? varcharType : column.type,
  });
  /** Returns the reason if the record is refused. */
  const readOnly = (shown: readonly number[], record: Record): Row | string => {
    const id = shown.join();
    let read = readers.get(id);
    if (read === undefined) {
      const own = values.map((column, at) => (shown.includes(at) ? column : hide(column, at)));
      read = readerOf({ ...source, columns: [...own, ...columnsWithRole(source, "key")] });
      readers.set(id, read);
    }
    try {
      return read(record);
    } catch (error) {
      return messageOf(error);
    }
  };
  const salvage = (good: readonly number[], reasons: readonly string[], record: Record): SalvagedRow | undefined => {
    const row = readOnly(good, record);
    return typeof row === "string" ? undefined : { row, failed: all.filter((at) => !good.includes(at)), reasons };
  };
  return (record) => {
    const whole = candidates.length < all.length ? salvage(candidates, [], record) : undefined;
    if (whole !== undefined || typeof readOnly([], record) === "string") return whole;
    const results = candidates.map((at) => readOnly([at], record));
    const good = candidates.filter((_, at) => typeof results[at] !== "string");
    const reasons = results.filter((result) => typeof result === "string");
    return salvage(good, reasons, record);
  };
}
