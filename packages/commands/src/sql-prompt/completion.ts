/** Tab completion: keywords of the language, and names that exist on the server. */
import { printUnquotedJson } from "@samsa/values";
import { getJsonField, type SqlRestClient, type SqlSessionState } from "./sql-service.ts";

const firstWords =
  `ALTER ASSERT CREATE DEFINE DESCRIBE DROP EXPLAIN INSERT LIST PAUSE PRINT RESUME RUN SELECT SET SHOW SPOOL
  TERMINATE UNDEFINE UNSET exit help`.split(/\s+/);
const laterWords =
  `ADD ADVANCE AND ARRAY AS BEGINNING BETWEEN BIGINT BOOLEAN BY BYTES CASE CAST CHANGES COLUMN DATE DAYS
  DECIMAL DELETE DISTINCT DOUBLE ELSE EMIT END EXISTS EXTENDED FINAL FROM FULL FUNCTION FUNCTIONS GRACE GROUP HAVING
  HEADERS HOPPING HOURS IF IN INNER INT INTERVAL INTO IS JOIN KEY LEFT LIKE LIMIT MAP MILLISECONDS MINUTES NOT NULL ON OR
  ORDER OUTER PARTITION PERIOD PRIMARY PROPERTIES QUERIES REPLACE RETENTION RIGHT SCRIPT SECONDS SESSION SIZE SOURCE
  STREAM STREAMS STRUCT SYSTEM TABLE TABLES THEN TIME TIMESTAMP TOPIC TOPICS TUMBLING TYPE TYPES VALUES VARCHAR VARIABLES
  WHEN WHERE WINDOW WITH WITHIN MATERIALIZED VIEW VIEWS WATERMARK UNION INTERSECT EXCEPT OVER FILTER USING`.split(
    /\s+/,
  );

export const sqlKeywords: readonly string[] = [...firstWords, ...laterWords].filter((word) => /^[A-Z]/.test(word));

type Kind = "sources" | "columns" | "functions" | "topics" | "queries";

/** The kind of name that follows each of these keywords. */
const kindsBehind: ReadonlyMap<string, Kind> = new Map([
  ...["FROM", "JOIN", "INTO", "DESCRIBE", "STREAM", "TABLE", "VIEW"].map((word) => [word, "sources"] as const),
  ...["PRINT", "TOPIC"].map((word) => [word, "topics"] as const),
  ...["TERMINATE", "PAUSE", "RESUME", "EXPLAIN"].map((word) => [word, "queries"] as const),
  ["FUNCTION", "functions"],
]);

/** The statements that return the names, and their fields in the results. */
const lookups = [
  { ksql: "SHOW TOPICS;", list: "topics", kind: "topics", name: "name" },
  { ksql: "SHOW FUNCTIONS;", list: "functions", kind: "functions", name: "name" },
  { ksql: "SHOW QUERIES;", list: "queries", kind: "queries", name: "id" },
  { ksql: "DESCRIBE STREAMS;", list: "sourceDescriptions", kind: "sources", name: "name" },
  { ksql: "DESCRIBE TABLES;", list: "sourceDescriptions", kind: "sources", name: "name" },
] as const;

/** The maximum delay of a completion. */
const timeoutMs = 1000;

export type SqlCompletionNames = Readonly<Record<Kind, ReadonlySet<string>>>;

/** Names that the server does not return in time are missing. */
export async function fetchCompletionNames(
  service: SqlRestClient,
  state: SqlSessionState,
): Promise<SqlCompletionNames> {
  const names = {
    sources: new Set(""),
    columns: new Set(""),
    functions: new Set(""),
    topics: new Set(""),
    queries: new Set(""),
  };
  const send = async ({ ksql, list, kind, name }: (typeof lookups)[number]) => {
    for (const entity of await service.execute(ksql, state, AbortSignal.timeout(timeoutMs)))
      for (const each of itemsOf(entity, list)) {
        names[kind].add(printUnquotedJson(getJsonField(each, name) ?? ""));
        for (const field of itemsOf(each, "fields"))
          names.columns.add(printUnquotedJson(getJsonField(field, "name") ?? ""));
      }
  };
  await Promise.allSettled(lookups.map(send));
  return names;
}

function itemsOf(value: unknown, list: string): readonly unknown[] {
  const items = getJsonField(value, list);
  return Array.isArray(items) ? items : [];
}

/** `typed`: the text before the cursor. Returns the completions of the last word, and that word. */
export function completeSqlInput(typed: string, names: SqlCompletionNames): [readonly string[], string] {
  const before = typed.slice(typed.lastIndexOf(";") + 1);
  const [, last = "", word = ""] = /(?:([A-Za-z]+)\s+)?([\w.`'-]*)$/.exec(before) ?? [];
  const kind = kindsBehind.get(last.toUpperCase());
  const candidates =
    kind === undefined ? wordsAt(before, word, names) : [...names[kind]].map((name) => written(name, kind));
  if (last.toUpperCase() === "EXPLAIN") candidates.push("SELECT", "CREATE");
  const isLower = word !== "" && word === word.toLowerCase();
  const hits = candidates
    .filter((each) => each.toUpperCase().startsWith(word.toUpperCase()))
    .map((each) => (isLower && /^\w+$/.test(each) && kind !== "topics" ? each.toLowerCase() : each));
  const different = [...new Set(hits)].sort();
  // A single match is followed by a space, as in shells.
  return [different.length === 1 ? [`${different[0]} `] : different, word];
}

function wordsAt(before: string, word: string, names: SqlCompletionNames): string[] {
  if (before.trim() === word) return [...firstWords];
  // Without a first letter there would be too many completions.
  if (word === "") return [];
  const columns = [...names.columns].map((name) => written(name, "columns"));
  return [
    ...laterWords,
    "SELECT",
    ...columns,
    ...names.functions,
    ...[...names.sources].map((name) => written(name, "sources")),
  ];
}

/** Quotes names that are case-sensitive; topic names always are. */
function written(name: string, kind: Kind): string {
  if (kind === "topics") return /^\w+$/.test(name) ? name : `'${name}'`;
  return /^[A-Z_][A-Z0-9_]*$/.test(name) ? name : `\`${name}\``;
}
