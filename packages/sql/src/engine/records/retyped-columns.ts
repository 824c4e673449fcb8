/**
 * Finds the columns that ALTER has widened since a view or a table's copy was planned, such as from integer to bigint.
 * The view still reads the earlier type, which is right as long as each value fits. So a record can be decoded with
 * both types, and `keepsValue` tells whether the results agree.
 */

import { isSameValue } from "../../common/values/comparing.ts";
import { printPostgresqlType } from "../../common/values/postgresql-types.ts";
import { bigintType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { wideningConversion } from "../../common/values/widening.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { sameColumnIn } from "../../language/sources/record-fields.ts";
import type { DataSource, SourceColumn } from "../../language/sources/source.ts";

export interface RetypedColumn {
  readonly column: SourceColumn;
  readonly type: SqlType;
  /** The column's position in a decoded row. */
  readonly at: number;
}

/**
 * `source` is the planned definition, and `current` today's. For a database's table, only an integer key is returned,
 * because the database can widen it before any import. Its other columns have their own check.
 */
export function retypedColumnsOf(source: DataSource, current: DataSource | undefined): RetypedColumn[] {
  const names = rowLayoutOf(source);
  const typeNow = (column: SourceColumn): SqlType | undefined => {
    if (source.envelope !== undefined)
      return column.role === "key" && column.type.kind === "INT" ? bigintType : undefined;
    return source.ownsTopic && current && column.role !== "computed" ? sameColumnIn(current, column)?.type : undefined;
  };
  return source.columns.flatMap((column) => {
    const type = typeNow(column) ?? column.type;
    const isSame = printPostgresqlType(type) === printPostgresqlType(column.type);
    return isSame ? [] : { column, type, at: names.indexOf(column.name) };
  });
}

export function withTypes(source: DataSource, retyped: readonly RetypedColumn[]): DataSource {
  const typeOf = (own: SourceColumn): SqlType => retyped.find(({ column }) => column === own)?.type ?? own.type;
  return { ...source, columns: source.columns.map((column) => ({ ...column, type: typeOf(column) })) };
}

/** Whether a record has the same value in the earlier and in the wider type. */
export function keepsValue({ column, type, at }: RetypedColumn, earlier: Row, wider: Row): boolean {
  const [own = null, other = null] = [earlier[at], wider[at]];
  if (own === null || other === null) return own === other;
  if (type.kind === "VARCHAR") return String(own) === other;
  return isSameValue(wideningConversion(column.type, type)?.(own) ?? own, other);
}
