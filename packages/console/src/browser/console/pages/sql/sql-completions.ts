/** Completes the word before the caret with streams, tables, columns, functions and keywords. */
import type { SqlCompletionNames } from "../../../../server/sql-server.ts";

interface EditorCompletions {
  /** The offset of the word that an option replaces. */
  readonly from: number;
  readonly options: readonly { readonly text: string; readonly detail: string }[];
}

const optionsMax = 8;
const beforeSources = /\b(?:FROM|JOIN|INTO|DESCRIBE|DROP\s+(?:STREAM|TABLE|MATERIALIZED\s+VIEW))\s+$/i;
/** Strings and comments, also without their end. */
const notCode = /'[^']*(?:'|$)|--.*|\/\*[\s\S]*?(?:\*\/|$)/g;

/** Names without quotes are converted to upper case. */
export function quoteSqlIdentifier(name: string, keywords: readonly string[]): string {
  return /^[A-Z_][A-Z0-9_]*$/.test(name) && !keywords.includes(name) ? name : `\`${name.replaceAll("`", "``")}\``;
}

export function sqlCompletions(
  names: SqlCompletionNames,
  text: string,
  caret: number,
  isRequested: boolean,
): EditorCompletions {
  const code = text.replace(notCode, (found) => "'".repeat(found.length));
  const start = code.lastIndexOf(";", caret - 1) + 1;
  const before = code.slice(Math.max(start, caret - 200), caret);
  const [word = ""] = /`?\w*$/.exec(before) ?? [];
  const from = caret - word.length;
  const isSource = beforeSources.test(code.slice(Math.max(start, from - 200), from));
  const isAfterQuote = before.endsWith("'") || (word === "`" && before.split("`").length % 2 === 1);
  if (isAfterQuote || (word === "" && !isRequested && !isSource)) return { from, options: [] };
  const quoted = (name: string) => quoteSqlIdentifier(name, names.keywords);
  const sources = names.sources.map(({ name, kind }) => ({ text: quoted(name), detail: kind }));
  const words = new Set(
    code
      .slice(start)
      .split(";")[0]
      ?.toUpperCase()
      .match(/`[^`]*`|\w+/g),
  );
  const used = names.sources.filter(({ name }) => words.has(quoted(name).toUpperCase()));
  const candidates = isSource
    ? sources
    : [
        ...(used.length > 0 ? used : names.sources).flatMap(({ columns }) =>
          columns.map(({ name, type }) => ({ text: quoted(name), detail: type })),
        ),
        ...names.keywords.map((keyword) => ({ text: keyword, detail: "keyword" })),
        ...names.functions.map((name) => ({ text: `${name}(`, detail: "function" })),
        ...sources,
      ];
  const plain = (name: string) => name.replace(/^`/, "").toUpperCase();
  const matches = candidates.filter((candidate) => plain(candidate.text).startsWith(plain(word)));
  const options = [...Map.groupBy(matches, (option) => option.text).values()].flatMap((same) => same.slice(0, 1));
  // A word that is complete needs no list, which would take the next Tab.
  const isComplete = !isRequested && options.some((option) => option.text === word.toUpperCase());
  return { from, options: isComplete ? [] : options.slice(0, optionsMax) };
}

/** The statements that show the records of a topic as they arrive. */
export function buildTopicQuery({ sources, keywords }: SqlCompletionNames, topic: string): string {
  const known = sources.filter((source) => source.topic === topic);
  const source = known.find(({ kind }) => kind === "stream") ?? known[0];
  if (source !== undefined) return `SELECT * FROM ${quoteSqlIdentifier(source.name, keywords)} EMIT CHANGES;`;
  let name = topic.toUpperCase().replaceAll(/\W/g, "_");
  while (sources.some((each) => each.name === name)) name += "_STREAM";
  const stream = quoteSqlIdentifier(name, keywords);
  const kafkaTopic = topic.replaceAll("'", "''");
  return `CREATE STREAM IF NOT EXISTS ${stream} WITH (KAFKA_TOPIC = '${kafkaTopic}');\nSELECT * FROM ${stream} EMIT CHANGES;`;
}

/** The statement that imports all tables of a database's connector, each into the schema that it has there. */
export function buildImportStatement(connector: string): string {
  return `IMPORT FOREIGN SCHEMA ALL FROM SERVER "${connector.replaceAll('"', '""')}" OPTIONS (keep_schemas 'true');`;
}
