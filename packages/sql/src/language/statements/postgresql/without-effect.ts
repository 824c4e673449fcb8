/**
 * Parses the statements of migrations and dumps that have no effect here, such as COMMENT ON. Each gives a notice, so
 * that a schema can be run as it is. Only a statement that can never change a result belongs here, and
 * `requireNoEffect` refuses those for which that depends on the service. IMPORT FOREIGN SCHEMA creates such nodes too,
 * to report its results.
 */

import { declaredSpelling } from "../../../common/parser/names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { SyntaxNode, WithoutTextRange } from "../../../common/parser/tree.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import { inOwnDialect, isAtStatementEnd, takeCascade } from "./parts.ts";
import {
  readRestartNumber,
  readSequenceName,
  type SequenceRestart,
  sequenceReason,
  takeSequenceOption,
} from "./sequences.ts";

export interface StatementWithoutEffect extends SyntaxNode {
  readonly type: "without effect";
  readonly text: string;
  readonly notices: readonly string[];
  /** The status, if the statement stands for a part of an import; "Skipped." by default. */
  readonly status?: string;
  /** It fails with this message when its turn comes. An import ends so, after it has changed the tables that it can. */
  readonly failure?: string;
  /** Of an import: names the statements that its database needs. `samsa sql apply` then changes no table. */
  readonly unprepared?: string | undefined;
  /** Of an import: why it has left tables out. `samsa sql apply` fails with it at its end. */
  readonly missingTables?: string | undefined;
  /** The RESTART of ALTER SEQUENCE. It fails unless a serial column has the sequence. */
  readonly restart?: SequenceRestart;
  readonly droppedSequences?: readonly string[];
  /** They must be empty, because a schema is only a part of its tables' names. */
  readonly droppedSchemas?: { readonly names: readonly string[]; readonly isCascading: boolean };
  /** Set for GRANT and ALTER DEFAULT PRIVILEGES. */
  readonly isGrant?: true;
}

export const storageReason = "the rows are in a topic";

/** The first words of statements, and why these have no effect. */
const reasons = Object.entries({
  "ALTER INDEX": "an index has no storage parameters",
  "CREATE EXTENSION,DROP EXTENSION": "there are no extensions",
  "CREATE SCHEMA": "a schema exists as soon as a table or a view names it",
  "DROP SCHEMA": "a schema ends with its last table or view",
  "CREATE SEQUENCE,ALTER SEQUENCE,DROP SEQUENCE": sequenceReason,
  "GRANT,ALTER DEFAULT PRIVILEGES": "the ACLs of the topics give permissions",
  "CREATE PUBLICATION,ALTER PUBLICATION,DROP PUBLICATION,CREATE STATISTICS,ALTER STATISTICS,DROP STATISTICS":
    storageReason,
  "COMMENT ON": "comments are not stored",
}).flatMap(([phrases, reason]) => phrases.split(",").map((phrase) => ({ phrase, reason })));

const unsupported = [
  ..."LISTEN,NOTIFY,LOCK,DECLARE,REVOKE,MERGE,CALL,PREPARE,CREATE TEMP,CREATE TEMPORARY,SET CONSTRAINTS".split(","),
  ..."VIEW,FUNCTION,PROCEDURE,AGGREGATE,DOMAIN,DATABASE".split(",").map((kind) => `ALTER ${kind}`),
  "DROP DATABASE",
  ...["RECURSIVE VIEW", "AGGREGATE", "RULE", "FUNCTION", "PROCEDURE", "TRIGGER", "POLICY", "ROLE", "DATABASE"].flatMap(
    (kind) => [`CREATE ${kind}`, `CREATE OR REPLACE ${kind}`],
  ),
];

const statementWords: ReadonlySet<string> = new Set([
  "CREATE",
  "ALTER",
  "DROP",
  "INSERT",
  "UPDATE",
  "DELETE",
  "SELECT",
]);

export function tryReadWithoutEffect(reader: TokenReader): WithoutTextRange<StatementWithoutEffect> | undefined {
  let details: Details = {};
  const [reason, text] = reader.withText(() => {
    const dumped = reasonOfDumped(reader);
    const match = dumped === undefined ? reasons.find(({ phrase }) => reader.takePhrase(phrase)) : undefined;
    if (dumped !== undefined) skipWithAnyWords(reader);
    else if (match !== undefined) details = readDetails(reader, match.phrase);
    return dumped ?? match?.reason;
  });
  if (reason === undefined) {
    refuseUnsupported(reader, unsupported);
    return undefined;
  }
  const notice = `${text.replaceAll(/\s+/g, " ")} has no effect: ${reason}.`;
  return { type: "without effect", text, notices: [notice], ...details };
}

type Details = Pick<StatementWithoutEffect, "restart" | "droppedSequences" | "droppedSchemas" | "isGrant">;

/** Parses what follows the first words. */
function readDetails(reader: TokenReader, phrase: string): Details {
  if (phrase === "ALTER SEQUENCE" || phrase === "CREATE SEQUENCE") return readSequence(reader);
  if (phrase === "DROP SEQUENCE") {
    reader.takePhrase("IF EXISTS");
    const droppedSequences = reader.list(() => readSequenceName(reader));
    takeCascade(reader);
    return { droppedSequences };
  }
  if (phrase === "DROP SCHEMA" || phrase === "DROP EXTENSION") {
    reader.takePhrase("IF EXISTS");
    const names = reader.list(() => declaredSpelling(inOwnDialect(reader, (own) => own.readName())));
    // It would have to drop the columns and indexes that use the extension, and here they use built-in types.
    if (phrase === "DROP EXTENSION") refuseUnsupported(reader, ["CASCADE"], " for an extension");
    const isCascading = takeCascade(reader);
    return phrase === "DROP SCHEMA" ? { droppedSchemas: { names, isCascading } } : {};
  }
  const isGrant = /GRANT|PRIVILEGES/.test(phrase);
  if (isGrant) skipWithAnyWords(reader);
  else skipStatement(reader);
  return isGrant ? { isGrant } : {};
}

/** For a statement that can have words such as SELECT in it. */
function skipWithAnyWords(reader: TokenReader): void {
  for (; !isAtStatementEnd(reader); reader.advance()) refuseUnsupported(reader, ["REVOKE"]);
}

/** Parses what follows CREATE SEQUENCE or ALTER SEQUENCE. */
function readSequence(reader: TokenReader): Details {
  const isIfExists = !reader.takePhrase("IF NOT EXISTS") && reader.takePhrase("IF EXISTS");
  const sequence = readSequenceName(reader);
  let restart: SequenceRestart | undefined;
  for (;;)
    if (reader.takePhrase("RESTART")) restart = { sequence, restartNumber: readRestartNumber(reader), isIfExists };
    else if (!takeSequenceOption(reader)) break;
  refuseUnsupported(reader, ["RENAME TO", "SET SCHEMA"], " of a sequence");
  if (!reader.takePhrase("SET LOGGED")) reader.takePhrase("SET UNLOGGED");
  return restart ? { restart } : {};
}

/** Statements of a dump whose first words are not enough. The patterns see each quoted name or text as `x`. */
const alteration = String.raw`^ALTER (?:TABLE|(?:MATERIALIZED )?VIEW|TYPE|DOMAIN|SCHEMA) (?:ONLY )?(?:\S+ \. )?\S+`;
const dumpedForms: readonly (readonly [RegExp, string])[] = [
  [new RegExp(String.raw`${alteration} OWNER TO \S+ ;`), "objects have no owner"],
  [
    new RegExp(
      String.raw`${alteration} (?:REPLICA IDENTITY|CLUSTER ON|ALTER COLUMN \S+ SET (?:STATISTICS|STORAGE|COMPRESSION)) [^,;]*;`,
    ),
    storageReason,
  ],
];
const dumpedTokensMax = 16;

function reasonOfDumped(reader: TokenReader): string | undefined {
  if (reader.wordAhead(0) !== "ALTER") return undefined;
  const words = Array.from({ length: dumpedTokensMax }, (_, ahead) => {
    const { kind, value } = reader.peek(ahead);
    return kind === "end" ? ";" : kind === "word" || kind === "symbol" ? value : "x";
  }).join(" ");
  return dumpedForms.find(([pattern]) => pattern.test(words))?.[1];
}

/** After a forgotten semicolon, the next statement must not be skipped too. */
export function skipStatement(reader: TokenReader): void {
  while (!isAtStatementEnd(reader) && !statementWords.has(reader.wordAhead(0))) reader.advance();
}
