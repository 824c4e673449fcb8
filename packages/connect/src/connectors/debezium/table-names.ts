/** Debezium's lists of regular expressions for tables and columns. */
import { RE2JS } from "re2js";

/** The whole name must match, in any case. Throws if an expression is invalid. */
export function tableNameMatcher(include: readonly string[], exclude: readonly string[]): (name: string) => boolean {
  const matches = (expressions: readonly string[]) => {
    const patterns = expressions.map((expression) => RE2JS.compile(expression, RE2JS.CASE_INSENSITIVE));
    return (name: string) => patterns.some((pattern) => pattern.matches(name));
  };
  const [isIncluded, isExcluded] = [matches(include), matches(exclude)];
  return (name) => (include.length === 0 || isIncluded(name)) && !isExcluded(name);
}

/** `message.key.columns`: "schema.table:a,b;other.table:c", where the tables are regular expressions. */
export function parseMessageKeyColumns(text: string): (table: string) => readonly string[] | undefined {
  const entries = text.split(";").flatMap((entry) => {
    const [table, columns] = entry.trim().split(":");
    if (!table || !columns) return [];
    return [{ isMeant: tableNameMatcher([table], []), columns: columns.split(",").map((column) => column.trim()) }];
  });
  return (table) => entries.find(({ isMeant }) => isMeant(table))?.columns;
}
