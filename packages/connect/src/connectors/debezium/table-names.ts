/** Debezium's lists of regular expressions for tables and columns, and tables whose names give the same topic. */
import { BoundedMap, checkedRe2Pattern } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import { RE2JS } from "re2js";
import { memoize } from "../../connector/memoize.ts";
import { sanitizeTopicName } from "./envelope-schema.ts";

const namedTablesMax = 10;
/** Each survey of a database asks for all its tables and columns again. */
const rememberedNamesMax = 50_000;

/** The whole name must match, in any case. Throws if an expression is invalid. */
export function tableNameMatcher(include: readonly string[], exclude: readonly string[]): (name: string) => boolean {
  const matches = (expressions: readonly string[]) => {
    const patterns = expressions.map((expression) =>
      RE2JS.compile(checkedRe2Pattern(expression), RE2JS.CASE_INSENSITIVE),
    );
    return (name: string) => patterns.some((pattern) => pattern.matches(name));
  };
  const [isIncluded, isExcluded] = [matches(include), matches(exclude)];
  if (include.length + exclude.length === 0) return () => true;
  const known = new BoundedMap<string, boolean>(rememberedNamesMax);
  return (name) => memoize(known, name, () => (include.length === 0 || isIncluded(name)) && !isExcluded(name));
}

/** Whether an entry is that very name, and not only a pattern for it. */
export const isNamedIn = (list: readonly string[], name: string): boolean =>
  list.some((entry) => entry.replaceAll("[.]", ".").replaceAll("\\", "").toLowerCase() === name.toLowerCase());

/** `message.key.columns`: "schema.table:a,b;other.table:c", where the tables are regular expressions. */
export function parseMessageKeyColumns(text: string): (table: string) => readonly string[] | undefined {
  const entries = text.split(";").flatMap((entry) => {
    const [table, columns] = entry.trim().split(":");
    if (!table || !columns) return [];
    return [{ isMeant: tableNameMatcher([table], []), columns: columns.split(",").map((column) => column.trim()) }];
  });
  return (table) => entries.find(({ isMeant }) => isMeant(table))?.columns;
}

/** Returns a function for a table's warnings. Debezium joins all entries of `message.key.columns` that match it. */
export function ignoredKeyColumnCheck(
  text: string,
): (table: string, columns: readonly { readonly name: string }[]) => string[] {
  const all = text.split(";").map(parseMessageKeyColumns);
  return (table, columns) => {
    const entries = all.map((of) => of(table)).filter((each) => each !== undefined);
    const ignored = columns
      .map(({ name }) => name)
      .filter((name) => entries.findIndex((each) => each.includes(name)) > 0);
    if (ignored.length === 0) return [];
    return [
      `The key of ${table} lacks ${ignored.join(", ")}, because only its first entry in message.key.columns counts, so copies can merge different rows. Give it one entry.`,
    ];
  };
}

/** Names that differ only in characters that Kafka forbids, such as Chinese ones of equal length, give the same topic. */
export function sharedTopicProblems(
  prefix: string,
  tables: Iterable<string>,
  noun: "tables" | "collections" = "tables",
): Problem[] {
  return [...Map.groupBy(tables, (table) => sanitizeTopicName(`${prefix}.${table}`))]
    .filter(([, names]) => names.length > 1)
    .map(([topic, names]) => {
      const others = names.length > namedTablesMax ? ["others"] : [];
      return createProblem(
        "keys-collide",
        topic,
        `The ${noun} ${[...names.slice(0, namedTablesMax), ...others].join(" and ")} share the topic ${topic}, so the keys and truncate records of one can remove rows of another. Read them with separate connectors.`,
      );
    });
}
