/** Parsing helpers that the statements of the dialect `postgresql` share: names, expressions and skipped parts. */
import type { WrittenExpression } from "../../../common/parser/columns.ts";
import { readQualifiedName } from "../../../common/parser/qualified-names.ts";
import type { Grammar, TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { readStandardExpression, standardGrammar } from "../../postgresql/parser/expressions.ts";
import { takeSchema } from "../../postgresql/parser/words.ts";

/** Outside of expressions no word is reserved, because stored statements have inferred columns without quotes. */
const declarationGrammar: Grammar = {
  reservedWords: new Set(),
  readExpression: (reader) => reader.firstOf({ grammar: standardGrammar, read: readStandardExpression }),
};

/** Calls `read`. In the dialect `postgresql`, it reads names and expressions by PostgreSQL's rules. */
export function inOwnDialect<Result>(reader: TokenReader, read: (reader: TokenReader) => Result): Result {
  return reader.dialect.hasStandardDdl ? reader.firstOf({ grammar: declarationGrammar, read }) : read(reader);
}

/** The name of a stream, table, view or type, in any dialect. */
export function readCatalogueName(reader: TokenReader, what?: string): Identifier {
  takeSchema(reader);
  return inOwnDialect(reader, (own) => readQualifiedName(own, what));
}

/** The name of something new that can only be in `public`. */
export function readNewName(reader: TokenReader, what?: string): Identifier {
  takeSchema(reader);
  if (reader.dialect.hasSchemas && reader.symbolAhead(1) === ".")
    reader.refuse("a schema other than public is not supported here. Only tables and views can be in one");
  return readCatalogueName(reader, what);
}

export function readNewTableName(reader: TokenReader): Identifier {
  const isSystem = /^(?:pg_temp|information_schema)$/i.test(reader.next.value);
  return isSystem ? readNewName(reader) : readCatalogueName(reader);
}

export function readWrittenExpression(reader: TokenReader, precedenceMin = 0): WrittenExpression {
  const read = (own: TokenReader) => own.withText(() => readStandardExpression(own, precedenceMin));
  const [expression, text] = reader.firstOf({ grammar: standardGrammar, read });
  return { expression, text };
}

export function isAtStatementEnd(reader: TokenReader): boolean {
  return reader.next.kind === "end" || reader.symbolAhead(0) === ";";
}

/** Reads `[CASCADE | RESTRICT]`, and returns whether it was CASCADE. */
export const takeCascade = (reader: TokenReader): boolean =>
  !reader.takePhrase("RESTRICT") && reader.takePhrase("CASCADE");

/** Skips whatever is in the next parentheses. */
export function skipParentheses(reader: TokenReader): void {
  reader.expectSymbol("(");
  for (let depth = 1; depth > 0; reader.advance()) {
    if (isAtStatementEnd(reader)) reader.fail("')'");
    if (reader.symbolAhead(0) === "(") depth++;
    if (reader.symbolAhead(0) === ")") depth--;
  }
}
