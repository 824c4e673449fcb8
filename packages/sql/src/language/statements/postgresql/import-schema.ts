/**
 * Parses the statement that declares a table for each table that a connector copies from a database:
 *
 *     IMPORT FOREIGN SCHEMA schema | ALL [LIMIT TO | EXCEPT (tables)] FROM SERVER connector [INTO schema] [OPTIONS (option '…', …)]
 */
import { readIdentifierOrText, readTextLiteral } from "../../../common/parser/names.ts";
import { quotedName } from "../../../common/parser/qualified-names.ts";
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
  /** The schema of the tables here. Undefined if each keeps that of its database. */
  readonly into: string | undefined;
  /** Whether a parent has the rows of the tables that inherit from it. */
  readonly inherits: boolean;
  /** Whether existing tables get KEEP_SCALES too. */
  readonly keepsScales: boolean;
  /** The text before the name of each table. */
  readonly prefix: string;
  /** Each table gets these, such as STORED. */
  readonly properties?: readonly WithClauseProperty[];
  /** A list of `[schema.]table.column`. */
  readonly omitted?: ImportOption;
  /** The tables to import although they have row security: `true`, `false`, or a list of `[schema.]table`. */
  readonly withoutPolicies?: ImportOption;
}

export function readImportSchema(reader: TokenReader): WithoutTextRange<ImportSchema> {
  const readTables = (): Identifier[] => reader.inParentheses(() => reader.list(() => readTableName(reader)));
  const [clauses, text] = reader.withText(() => {
    reader.expectWord("IMPORT", "FOREIGN", "SCHEMA");
    const schema = reader.takeWord("ALL") ? undefined : reader.readName();
    const only = reader.takeWord("LIMIT", "TO") ? readTables() : undefined;
    const except = only === undefined && reader.takeWord("EXCEPT") ? readTables() : [];
    reader.expectWord("FROM", "SERVER");
    const connector = readIdentifierOrText(reader);
    const target = reader.takeWord("INTO") ? reader.readName() : undefined;
    if (target !== undefined && /^(?:pg_|information_schema$)|\./i.test(target.name))
      reader.refuse(`${target.written} cannot be a schema of imported tables. Choose another name`, target.at.start);
    const options = reader.takeWord("OPTIONS") ? reader.inParentheses(() => reader.list(() => readOption(reader))) : [];
    const optionNamed = (word: string): ImportOption | undefined => options.findLast(({ name }) => name.name === word);
    const [omitted, kept, inheritance] = ["OMIT_COLUMNS", "KEEP_SCHEMAS", "INHERITANCE"].map(optionNamed);
    const withoutPolicies = optionNamed("IGNORE_ROW_SECURITY");
    const into = target === undefined || target.name === "PUBLIC" ? "public" : target.written;
    const keepsSchemas = kept !== undefined && isTrue(reader, kept);
    if (keepsSchemas && into !== "public")
      reader.refuse(`keep_schemas and INTO ${into} exclude each other`, kept.at.start);
    const properties = options.filter(({ name }) => name.name.startsWith("STORED"));
    return {
      schema,
      only,
      except,
      connector,
      into: keepsSchemas ? undefined : into,
      inherits: inheritance === undefined || isTrue(reader, inheritance),
      keepsScales: keepsSchemas || into !== "public",
      prefix: optionNamed("PREFIX")?.value.value ?? "",
      ...(properties.length > 0 && { properties }),
      ...(omitted && { omitted }),
      ...(withoutPolicies && { withoutPolicies }),
    };
  });
  return { type: "import schema", text, ...clauses };
}

/** The name keeps `public.` too, which tells it from a namesake in another schema. */
function readTableName(reader: TokenReader): Identifier {
  const { start } = reader.next;
  const first = reader.readName();
  if (!reader.takeSymbol(".")) return first;
  return quotedName(`${first.written}.${reader.readLabel().written}`, reader.since(start));
}

function isTrue(reader: TokenReader, { name, value }: ImportOption): boolean {
  const word = value.value.trim().toLowerCase();
  if (word !== "true" && word !== "false") reader.refuse(`${name.name} must be true or false`, value.at.start);
  return word === "true";
}

const optionNames = [
  "PREFIX",
  "STORED",
  "STORED_SET",
  "OMIT_COLUMNS",
  "KEEP_SCHEMAS",
  "INHERITANCE",
  "IGNORE_ROW_SECURITY",
];

function readOption(reader: TokenReader): ImportOption {
  const { start } = reader.next;
  const name = optionNames.find((word) => reader.takeWord(word)) ?? reader.fail();
  return { name: { name, at: reader.since(start) }, value: readTextLiteral(reader), at: reader.since(start) };
}
