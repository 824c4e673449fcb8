/** Converts the fields of COPY FROM, in any format, to the values of their columns. */
import { conditionError } from "../../common/parser/sql-state.ts";
import { formatPostgresqlType } from "../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { scaleOfText, withoutTrailingZeros, withTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { asAssigned } from "../../language/postgresql/binding/row-expressions.ts";
import { spellingOfColumn } from "../../language/postgresql/binding/sources.ts";
import { findStandardCast } from "../../language/postgresql/expressions/casts.ts";
import { withoutModifiers } from "../../language/postgresql/expressions/conversions.ts";
import type { SourceColumn } from "../../language/sources/source.ts";
import type { ValueFormat } from "../wire-formats/text-format.ts";
import type { WriteTarget } from "../writes/write-target.ts";
import type { CopyFormat } from "./copy-format.ts";

export interface LoadedRow {
  readonly line: number;
  /** In the order of the load's columns. */
  readonly values: Row;
}

export interface LoadPlan {
  readonly target: WriteTarget;
  readonly columns: readonly SourceColumn[];
  readonly format: CopyFormat;
}

export interface LoadedColumn {
  /** As a header spells it. */
  readonly name: string;
  /** Throws if the column does not take the value. */
  readonly parse: (bytes: Buffer | null) => SqlValue;
}

type FormatOf = (type: SqlType) => ValueFormat;

export function createLoadedColumns({ target, columns }: LoadPlan, formatOf: FormatOf): LoadedColumn[] {
  return columns.map((column) => {
    const { name, role, isNotNull = false } = column;
    const isRequired = isNotNull || (role === "key" && target.source.kind === "TABLE");
    const parseValue = parserOf(column, target, formatOf);
    return {
      name: spellingOfColumn(target.source, name),
      parse(bytes) {
        if (bytes !== null) return parseValue(bytes);
        if (isRequired) throw conditionError("not_null_violation", "The column is NOT NULL, but has no value.");
        return null;
      },
    };
  });
}

/** Converts as an INSERT does with a parameter. */
function parserOf(
  { type }: SourceColumn,
  { statement, context }: WriteTarget,
  formatOf: FormatOf,
): (bytes: Buffer) => SqlValue {
  if (findStandardCast(varcharType, withoutModifiers(type)) === undefined)
    return () => {
      throw conditionError(
        "feature_not_supported",
        `COPY cannot load a value of the type ${formatPostgresqlType(type)}.`,
      );
    };
  const { decode } = formatOf(type);
  const given = { type: withoutModifiers(type), evaluate: (row: Row) => row[0] ?? null };
  const { evaluate } = asAssigned(statement, given, type, context);
  if (type.variant !== "numeric") return (bytes) => evaluate([decode(bytes, context.timeZone)]);
  return (bytes) => {
    const value = decode(bytes);
    return withTrailingZeros(evaluate([withoutTrailingZeros(value, given.type)]), type, scaleOfText(value));
  };
}
