/** The error of a read or a view that needs a bad value of a stored table. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { layoutOf } from "./row-layout.ts";

export function badValueError(source: DataSource, position: number, row: Row): Error {
  const { positions } = layoutOf(source);
  const { name, type } = source.columns[positions.indexOf(position)] as DataSource["columns"][number];
  const key = source.columns.flatMap((each, at) =>
    each.role === "key" ? `${defaultSpelling(each.name)} = ${formatSqlValue(row[at] ?? null, each.type)}` : [],
  );
  const remedy = source.envelope
    ? "Change that value in the database. If the column's type has changed, import the table again."
    : "Write that row again.";
  return conditionError(
    "data_exception",
    `The column ${defaultSpelling(source.name)}.${defaultSpelling(name)} has a value that is no ${formatPostgresqlType(type)}, in the row with ${key.join(", ")}. ${remedy}`,
  );
}
