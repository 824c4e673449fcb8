/**
 * Parses the statements with which drivers control a session, and tells what any statement means for a transaction:
 *
 *     BEGIN | START TRANSACTION | SET TRANSACTION [ISOLATION LEVEL level] [READ ONLY | READ WRITE]
 *     COMMIT      ROLLBACK      SAVEPOINT name      RELEASE name      ROLLBACK TO name
 *     RESET ALL      DISCARD ALL      SHOW name
 */

import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { present, type SyntaxNode, type TextLiteral, type WithoutTextRange } from "../../../common/parser/tree.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import { postgresqlSettings } from "../../settings/postgresql-settings.ts";
import { readSettingName } from "../settings.ts";
import type { Statement } from "../statement.ts";
import { inOwnDialect, isAtStatementEnd } from "./parts.ts";

export interface SessionControl extends SyntaxNode {
  readonly type: "session control";
  readonly command: (typeof commandsWithModes | typeof otherCommands)[number];
  readonly savepoint?: string;
  readonly isReadOnly?: boolean;
  readonly isolation?: "read committed" | "repeatable read";
  readonly text: string;
}

export interface ShowSetting extends SyntaxNode {
  readonly type: "show setting";
  readonly name: TextLiteral;
}

const commandsWithModes = ["BEGIN", "START TRANSACTION", "SET TRANSACTION", "SET SESSION CHARACTERISTICS"] as const;
const otherCommands = [
  "COMMIT",
  "END",
  "ROLLBACK",
  "ABORT",
  "SAVEPOINT",
  "RELEASE",
  "RESET ALL",
  "DISCARD ALL",
  "DISCARD PLANS",
  "DISCARD TEMP",
  "DISCARD SEQUENCES",
  "CLOSE ALL",
  "UNLISTEN",
] as const;
const commands = [...commandsWithModes, ...otherCommands];

export function tryReadSessionControl(reader: TokenReader): WithoutTextRange<SessionControl | ShowSetting> | undefined {
  if (reader.wordAhead(0) === "SHOW" && isSettingAhead(reader) && reader.advance())
    return { type: "show setting", name: readSettingName(reader) };
  const [parts, text] = reader.withText(() => {
    const command = commands.find((phrase) => reader.takePhrase(phrase));
    return command && { command, ...readClauses(reader, command) };
  });
  return parts && { type: "session control", ...parts, text };
}

/** Whether SHOW names a setting. Any other word is taken for a list, as in SHOW TABLES. */
function isSettingAhead(reader: TokenReader): boolean {
  const word = reader.peek(1).value.toLowerCase();
  return postgresqlSettings.has(word) || /_|^time$|^transaction$/.test(word) || reader.symbolAhead(2) === ".";
}

function readClauses(
  reader: TokenReader,
  command: SessionControl["command"],
): Pick<SessionControl, "savepoint" | "isReadOnly" | "isolation"> {
  if (command === "UNLISTEN") reader.expectSymbol("*");
  if (command !== "SAVEPOINT" && command !== "RELEASE") {
    ["WORK", "TRANSACTION", "AS TRANSACTION"].some((phrase) => reader.takePhrase(phrase));
    refuseUnsupported(reader, ["AND CHAIN", "PREPARED", "SNAPSHOT"]);
    if (commandsWithModes.some((each) => each === command)) return readModes(reader);
    if (command !== "ROLLBACK" || !reader.takePhrase("TO")) return {};
  }
  reader.takePhrase("SAVEPOINT");
  return { savepoint: inOwnDialect(reader, (own) => own.readLabel()).name };
}

function readModes(reader: TokenReader): Pick<SessionControl, "isReadOnly" | "isolation"> {
  let isolation: SessionControl["isolation"];
  let isReadOnly: boolean | undefined;
  for (; !isAtStatementEnd(reader); reader.takeSymbol(",")) {
    refuseUnsupported(reader, ["ISOLATION LEVEL SERIALIZABLE"]);
    if (reader.takePhrase("ISOLATION LEVEL REPEATABLE READ")) isolation = "repeatable read";
    else if (reader.takeWord("ISOLATION", "LEVEL", "READ")) {
      isolation = "read committed";
      if (!reader.takePhrase("UNCOMMITTED")) reader.expectWord("COMMITTED");
    } else if (reader.takeWord("READ")) {
      isReadOnly = reader.takeWord("ONLY");
      if (!isReadOnly) reader.expectWord("WRITE");
    } else if (!reader.takePhrase("DEFERRABLE") && !reader.takePhrase("NOT DEFERRABLE")) reader.expectSymbol(";");
  }
  return { ...present("isReadOnly", isReadOnly), ...present("isolation", isolation) };
}

/** COMMIT or ROLLBACK, also to a savepoint. */
export function isTransactionEnd(statement: Statement): boolean {
  return statement.type === "session control" && ["COMMIT", "END", "ROLLBACK", "ABORT"].includes(statement.command);
}

/** Whether a text without BEGIN needs an implicit transaction from this statement on, so that it can be undone. */
export function needsTransaction(statement: Statement): boolean {
  if (statement.type === "set" || statement.type === "unset") return statement.scope === "local";
  if (statement.type === "insert select") return statement.asWrite !== undefined;
  if (statement.type === "copy") return statement.rows.direction === "in";
  if (statement.type === "create source") return statement.query === undefined;
  return statement.type === "write rows" || isDestructive(statement) || additions.includes(statement.type);
}

const additions: readonly Statement["type"][] = [
  "alter table",
  "create index",
  "create plain view",
  "create type",
  "create view",
];

/** Whether each object that exists before and after the statement at most gains columns, indexes and constraints. */
export function onlyAdds(statement: Statement): boolean {
  if ("isReplacing" in statement && statement.isReplacing) return false;
  if (statement.type !== "alter table") return /^(?:create|drop) /.test(statement.type);
  const { changes, constraints = [], properties, isRefresh } = statement;
  return (
    (properties ?? isRefresh) === undefined &&
    constraints.every(({ type }) => type === "add") &&
    changes.every(
      (each) =>
        each.type === "add" ||
        (each.type === "change" && /^(?:isNotNull|isAlways)$/.test(String(Object.keys(each.to)))),
    )
  );
}

/** Whether the statement removes something, such as a column's name or default, or can change stored values. */
export function isDestructive(statement: Statement): boolean {
  if (statement.type !== "alter table")
    return ["drop source", "drop type", "drop index", "alter index"].includes(statement.type);
  return [...statement.changes, ...(statement.constraints ?? [])].some(
    (each) => each.type === "drop" || each.type === "rename" || (each.type === "change" && replacesPart(each.to)),
  );
}

/** Serial numbers are outside of transactions, as in PostgreSQL. */
const replacesPart = (to: Partial<ColumnDefinition>): boolean =>
  (to.dataType ?? to.name) !== undefined ||
  ("default" in to && to.default !== "identity") ||
  to.isNotNull === false ||
  to.isAlways === false;

export const isTransactionBegin = (statement: Statement | undefined): boolean =>
  statement?.type === "session control" && (statement.command === "BEGIN" || statement.command === "START TRANSACTION");

/** COMMIT or ROLLBACK, but not to a savepoint. */
export const endsWholeTransaction = (statement: Statement): boolean =>
  isTransactionEnd(statement) && !("savepoint" in statement);
