/** For tests: parses columns, for example `id INT, tags ARRAY<STRING>`. */

import type { FormatColumn } from "../formats/row-format.ts";
import { parseStatements } from "../statements/read-statements.ts";
import { resolveType } from "../values/resolve-type.ts";

export function parseFormatColumns(text: string): FormatColumn[] {
  const [statement] = parseStatements(`CREATE STREAM s (${text}) WITH (KAFKA_TOPIC = 's');`);
  if (statement?.type !== "create source") throw new Error(`no columns: ${text}`);
  return statement.columns.map(({ name, dataType }) => ({ name: name.name, type: resolveType(dataType, new Map()) }));
}
