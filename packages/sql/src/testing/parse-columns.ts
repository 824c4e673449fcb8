/** For tests: parses columns, for example `id INT, tags ARRAY<STRING>`. */

import { resolveType } from "../common/values/resolve-type.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import type { FormatColumn } from "../storage/formats/row-format.ts";

export function parseFormatColumns(text: string): FormatColumn[] {
  const [statement] = parseStatements(`CREATE STREAM s (${text}) WITH (KAFKA_TOPIC = 's');`);
  if (statement?.type !== "create source") throw new Error(`no columns: ${text}`);
  return statement.columns.map(({ name, dataType }) => ({ name: name.name, type: resolveType(dataType, new Map()) }));
}
