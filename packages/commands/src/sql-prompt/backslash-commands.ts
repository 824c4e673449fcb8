/** The commands of PostgreSQL's prompt that exist here. */
import type { SourceInfo, SourcesEntity } from "@samsa/sql/entities";
import { defaultSpelling } from "@samsa/sql/names";
import { StartError } from "../calling/start-error.ts";
import { formatResultTable } from "./results/table.ts";
import type { SqlPromptScreen } from "./screen.ts";

export const psqlHelp: string = String.raw`Statements end with a semicolon and may span several lines:

  CREATE TABLE orders (id int PRIMARY KEY, price numeric(10,2) NOT NULL);
  CREATE MATERIALIZED VIEW name AS SELECT ...;  keeps the result up to date
  SELECT * FROM name EMIT CHANGES;              follows its changes, until Ctrl-C

  \d               all tables, streams and views
  \d[+] name       its columns; with + also its topic, queries and errors
  \dt, \dm [a*]    tables, materialized views
  \df [name], \dT  functions, types
  \copy orders FROM 'orders.csv' (FORMAT csv, HEADER)   loads a file; TO writes one
  \i file          runs the statements in a file
  \q               leaves the prompt
`;

interface ListCommand {
  readonly type: "list";
  /** All by default. */
  readonly kind: string | undefined;
  readonly pattern: string;
}

type BackslashCommand =
  | ListCommand
  | { readonly type: "quit" }
  | { readonly type: "help" }
  | { readonly type: "nothing" }
  | { readonly type: "file"; readonly path: string }
  | { readonly type: "statement"; readonly text: string };

const viewKind = "materialized view";
const listedKinds = new Map([
  ["d", undefined],
  ["dt", "table"],
  ["dm", viewKind],
  ["dv", viewKind],
]);

export function parseBackslashCommand(line: string): BackslashCommand {
  const [, name = "", plus, rest = ""] = /^\\([^\s+;]*)(\+?)(.*)/.exec(line) ?? [];
  const argument = rest.replace(/;$/, "").trim();
  if (name === "q" || name === "quit") return { type: "quit" };
  // A dump has these to keep psql from running commands in its data, and no command here runs a program.
  if (name === "restrict" || name === "unrestrict") return { type: "nothing" };
  if (name === "?" || name === "h") return { type: "help" };
  if (name === "i" && argument === "") throw new StartError("\\i needs a file.");
  if (name === "i") return { type: "file", path: argument.replace(/^'(.*)'$/, "$1") };
  if (name === "dT") return { type: "statement", text: "SHOW TYPES" };
  if (name === "df") return { type: "statement", text: argument ? `DESCRIBE FUNCTION ${argument}` : "SHOW FUNCTIONS" };
  // With its schema, a table that is called `streams` is no keyword.
  const pattern = argument.replace(/^"?public"?\./, "");
  if (name === "d" && /^[^*]+$/.test(pattern))
    return { type: "statement", text: `DESCRIBE public.${pattern}${plus && " EXTENDED"}` };
  if (listedKinds.has(name)) return { type: "list", kind: listedKinds.get(name), pattern: pattern || "*" };
  throw new StartError(`\\${name} is not supported. \\? lists the commands.`);
}

export const relationsStatements = "SHOW STREAMS; SHOW TABLES; SHOW VIEWS";

/** `entities` are the results of `relationsStatements`. */
export function showRelations(
  { kind, pattern }: ListCommand,
  entities: readonly unknown[],
  screen: SqlPromptScreen,
): void {
  const lists = (entities as readonly SourcesEntity[]).map(
    ({ streams, tables }): readonly SourceInfo[] => streams ?? tables ?? [],
  );
  const [streams = [], tables = [], views = []] = lists;
  const parts = pattern.replaceAll('"', "").split("*");
  const matcher = new RegExp(`^${parts.map((part) => RegExp.escape(part)).join(".*")}$`, "i");
  const rows = [...tables, ...streams]
    .map(({ name, type, topic }) => ({
      name: defaultSpelling(name),
      type: views.some((view) => view.name === name) ? viewKind : type.toLowerCase(),
      topic,
    }))
    .filter(({ name, type }) => type === (kind ?? type) && matcher.test(name));
  if (screen.isJson) screen.write(rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  else
    screen.write(
      rows.length === 0
        ? "None.\n"
        : formatResultTable(["NAME", "TYPE", "TOPIC"], rows.map(Object.values), screen.width),
    );
}
