/**
 * Declares the tables of a database connector:
 *
 *     IMPORT FOREIGN SCHEMA schema | ALL [LIMIT TO | EXCEPT (tables)] FROM SERVER connector [INTO public] [OPTIONS (prefix '…')]
 */
import { readIdentifierOrText, readTextLiteral } from "../../parser/names.ts";
import type { TokenReader } from "../../parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../parser/tree.ts";

export interface ImportSchema extends SyntaxNode {
  readonly type: "import schema";
  readonly text: string;
  /** Undefined for all. */
  readonly schema: Identifier | undefined;
  readonly only: readonly Identifier[] | undefined;
  readonly except: readonly Identifier[];
  readonly connector: Identifier;
  /** It precedes the name of each table. */
  readonly prefix: string;
}

export function readImportSchema(reader: TokenReader): WithoutTextRange<ImportSchema> {
  const readTables = (): Identifier[] => reader.inParentheses(() => reader.list(() => reader.readName()));
  const readPrefix = (): string => {
    reader.expectWord("PREFIX");
    return readTextLiteral(reader).value;
  };
  const [clauses, text] = reader.withText(() => {
    for (const word of ["IMPORT", "FOREIGN", "SCHEMA"]) reader.expectWord(word);
    const schema = reader.takeWord("ALL") ? undefined : reader.readName();
    const only = reader.takeWord("LIMIT", "TO") ? readTables() : undefined;
    const except = only === undefined && reader.takeWord("EXCEPT") ? readTables() : [];
    for (const word of ["FROM", "SERVER"]) reader.expectWord(word);
    const connector = readIdentifierOrText(reader);
    const target = reader.takeWord("INTO") ? reader.readName() : undefined;
    if (target !== undefined && target.name !== "PUBLIC")
      reader.refuse("a schema other than public is not supported. Use OPTIONS (prefix '…')", target.at.start);
    const prefix = reader.takeWord("OPTIONS") ? reader.inParentheses(readPrefix) : "";
    return { schema, only, except, connector, prefix };
  });
  return { type: "import schema", text, ...clauses };
}
