/** Replaces U+0000, which PostgreSQL can store neither in text nor in jsonb. */
import type { Row, RowChange, TypedColumnValue } from "../../connector/rows/row-change.ts";

export function withoutNullCharacters(
  changes: readonly RowChange[],
  replacement: string | undefined,
): readonly RowChange[] {
  if (replacement === undefined) return changes;
  const escaped = JSON.stringify(replacement).slice(1, -1);
  const replace = (value: unknown, isJson: boolean): unknown => {
    if (Array.isArray(value)) return value.map((item) => replace(item, isJson));
    if (typeof value !== "string") return value;
    if (isJson) return value.replaceAll(/\\(?:\\|u0000)/g, (found) => (found === "\\\\" ? found : escaped));
    return value.replaceAll("\0", () => replacement);
  };
  const ofColumn = (column: TypedColumnValue): TypedColumnValue => ({
    ...column,
    value: replace(column.value, column.sourceType === "jsonb"),
  });
  const ofRow = (row: Row | undefined): Row | undefined =>
    row && new Map(Array.from(row, ([name, column]) => [name, ofColumn(column)]));
  return changes.map((each) => ({ ...each, key: ofRow(each.key), row: ofRow(each.row), before: ofRow(each.before) }));
}
