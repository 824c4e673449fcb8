/**
 * Declares the tables of a database connector:
 *
 *     IMPORT FOREIGN SCHEMA schema | ALL [LIMIT TO | EXCEPT (tables)] FROM SERVER connector [INTO public] [OPTIONS (option '…', …)]
 *
 * The options are prefix, stored, stored_set and omit_columns.
 */
import { readIdentifierOrText, readTextLiteral } from "../../../common/parser/names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../../common/parser/tree.ts";

type ImportOption = WithClauseProperty & { readonly value: { readonly value: string } };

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
  /** Each table gets these, such as STORED. */
  readonly properties?: readonly WithClauseProperty[];
  /** A list of `table.column`. */
  readonly omitted?: ImportOption;
}

export function readImportSchema(reader: TokenReader): WithoutTextRange<ImportSchema> {
  const readTables = (): Identifier[] => reader.inParentheses(() => reader.list(() => reader.readName()));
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
    const options = reader.takeWord("OPTIONS") ? reader.inParentheses(() => reader.list(() => readOption(reader))) : [];
    const [prefix, omitted] = ["PREFIX", "OMIT_COLUMNS"].map((word) =>
      options.findLast(({ name }) => name.name === word),
    );
    const properties = options.filter(({ name }) => name.name.startsWith("STORED"));
    return {
      schema,
      only,
      except,
      connector,
      prefix: prefix?.value.value ?? "",
      ...(properties.length > 0 && { properties }),
      ...(omitted && { omitted }),
    };
  });
  return { type: "import schema", text, ...clauses };
}

function readOption(reader: TokenReader): ImportOption {
  const { start } = reader.next;
  const name =
    ["PREFIX", "STORED", "STORED_SET", "OMIT_COLUMNS"].find((word) => reader.takeWord(word)) ?? reader.fail();
  return { name: { name, at: reader.since(start) }, value: readTextLiteral(reader), at: reader.since(start) };
}
