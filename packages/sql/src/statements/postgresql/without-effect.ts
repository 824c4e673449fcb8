/** The statements of migrations that have no effect here. Each gives a notice, so that a schema can be run as it is. */
import type { TokenReader } from "../../parser/token-reader.ts";
import type { SyntaxNode } from "../../parser/tree.ts";
import { refuseUnsupported, takePhrase } from "../../postgresql/parser/words.ts";
import { isAtStatementEnd } from "./parts.ts";

export interface StatementWithoutEffect extends SyntaxNode {
  readonly type: "without effect";
  readonly text: string;
  readonly notices: readonly string[];
  /** It fails with this message when its turn comes. An import ends so, after it has changed the tables that it can. */
  readonly failure?: string;
}

/** The first words of statements, and why these have no effect. */
const reasons = Object.entries({
  "ALTER INDEX": "an index can only be created and dropped",
  "CREATE EXTENSION": "there are no extensions",
  "CREATE SCHEMA": "public is the only schema",
  "CREATE SEQUENCE,ALTER SEQUENCE,DROP SEQUENCE": "a serial column continues after its highest value",
  "COMMENT ON": "comments are not stored",
}).flatMap(([phrases, reason]) => phrases.split(",").map((phrase) => ({ phrase, reason })));

const unsupported = [
  ..."LISTEN,NOTIFY,LOCK,DECLARE,GRANT,REVOKE,MERGE,CALL,PREPARE,CREATE TEMP,CREATE TEMPORARY".split(","),
  ...["FUNCTION", "PROCEDURE", "TRIGGER", "POLICY", "DOMAIN", "ROLE", "DATABASE"].flatMap((kind) => [
    `CREATE ${kind}`,
    `CREATE OR REPLACE ${kind}`,
  ]),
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

export function tryReadWithoutEffect(reader: TokenReader): StatementWithoutEffect | undefined {
  const { start } = reader.next;
  refuseUnsupported(reader, unsupported);
  const [found, text] = reader.withText(() => {
    const match = reasons.find(({ phrase }) => takePhrase(reader, phrase));
    if (match) skipStatement(reader);
    return match;
  });
  if (found === undefined) return undefined;
  const notice = `${text.replaceAll(/\s+/g, " ")} has no effect: ${found.reason}.`;
  return { type: "without effect", text, notices: [notice], at: reader.since(start) };
}

/** After a forgotten semicolon, the next statement must not be skipped too. */
export function skipStatement(reader: TokenReader): void {
  while (!isAtStatementEnd(reader) && !statementWords.has(reader.wordAhead(0))) reader.advance();
}
