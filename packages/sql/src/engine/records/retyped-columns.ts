/** Finds the columns that ALTER has widened since a view or copy was planned, and the values that no longer fit. */

import { isSameValue } from "../../common/values/comparing.ts";
import { printPostgresqlType } from "../../common/values/postgresql-types.ts";
import { bigintType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { wideningConversion } from "../../common/values/widening.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { sameColumnIn } from "../../language/sources/record-fields.ts";
import type { DataSource, SourceColumn } from "../../language/sources/source.ts";

export interface RetypedColumn {
  readonly column: SourceColumn;
  readonly type: SqlType;
  /** Its position in a row that is laid out as in `ReadNode`. */
  readonly at: number;
}

/** The values of a database's table have their own check, and its key can be wider before any import. */
export function retypedColumnsOf(source: DataSource, current: DataSource | undefined): RetypedColumn[] {
  const names = relationOfSource(source, source.name).columns.map(({ name }) => name);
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
