/**
 * Lets statements use a stored table right after ADD COLUMN. The table's next copy, which has the new column, takes
 * time to build. Meanwhile, statements read the former copy, and this file *extends* each row with the new columns'
 * defaults.
 *
 * For example, after `ADD COLUMN n int DEFAULT 5`, the stored row (1, 'a') is read as (1, 'a', 5). That is wrong if an
 * UPDATE has set `n` since, because the former copy drops that field. So the caller (`current-copy.ts`) must also read
 * the table's topic from the ADD COLUMN on, and prefer these records.
 */

import { missingScalesOf } from "../../engine/records/record-scales.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { sameColumnIn } from "../../language/sources/record-fields.ts";
import { type DataSource, scaledColumnsOf } from "../../language/sources/source.ts";
import { valueOfJson } from "../../storage/formats/json.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import type { StoreReader } from "../reads/access/store-reader.ts";
import { TableColumns } from "../reads/views/table-columns.ts";

export interface CopyColumns {
  /** The table's columns that the former copy contains. */
  readonly table: TableColumns;
  complete(store: StoreReader): StoreReader;
}

export function extendedColumnsOf(source: DataSource, copy: DataSource): CopyColumns {
  const names = rowLayoutOf(source);
  const added = source.columns.filter((column) => sameColumnIn(copy, column) === undefined);
  const defaults = added.map((column) => {
    const json = source.missingFields?.get(fieldNameOf(column)) ?? "null";
    return [names.indexOf(column.name), valueOfJson(json, column)] as const;
  });
  const scales = missingScalesOf(source);
  for (const [at, column] of scaledColumnsOf(source).entries())
    if (added.includes(column)) defaults.push([names.length + at, scales[at] ?? null]);
  return {
    table: new TableColumns(source, new Set(names.filter((name) => !added.some((column) => column.name === name)))),
    complete: (store) => ({
      ...store,
      rowReaderOf: undefined,
      rowOf(entry) {
        const row = [...store.rowOf(entry)];
        for (const [at, value] of defaults) row[at] = value;
        return row;
      },
    }),
  };
}
