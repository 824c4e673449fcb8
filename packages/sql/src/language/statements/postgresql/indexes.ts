/**
 * Parses the statements for indexes:
 *
 *     CREATE [UNIQUE] INDEX [CONCURRENTLY] [[IF NOT EXISTS] name] ON view [USING btree] (column [DESC] [NULLS LAST], …)
 *     CREATE INDEX … ON view USING gin (expression [gin_trgm_ops], …)
 *     DROP INDEX [CONCURRENTLY] [IF EXISTS] name, …
 *     ALTER INDEX [IF EXISTS] name RENAME TO name
 */

import { nameInSchema } from "../../../common/parser/qualified-names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../../common/parser/tree.ts";
import { takeNullsNotDistinct } from "./constraints.ts";
import { isAtStatementEnd, readCatalogueName, readNewName, skipParentheses, takeCascade } from "./parts.ts";
import { skipStatement } from "./without-effect.ts";

export interface CreateIndex extends SyntaxNode {
  readonly type: "create index";
  readonly name: Identifier | undefined;
  readonly on: Identifier;
  readonly isUnique: boolean;
  readonly ifNotExists: boolean;
  readonly isPartial: boolean;
  /** Undefined if the index has an expression, or a method other than btree and hash. */
  readonly columns: readonly IndexedColumn[] | undefined;
  /** Set for the methods gin and gist: the text of each item. */
  readonly searched?: readonly string[] | undefined;
  /** Set if it `isUnique`: the texts of its items and of its WHERE. */
  readonly unique?: { readonly items: readonly string[]; readonly areNullsEqual: boolean; readonly condition: string };
  /** Set if IMPORT FOREIGN SCHEMA creates the index. A later import then expects that it exists. */
  readonly isImported?: true;
  readonly text: string;
}

interface IndexedColumn {
  readonly name: Identifier;
  readonly isDescending: boolean;
  readonly areNullsFirst: boolean;
}

export interface DropIndex extends SyntaxNode {
  readonly type: "drop index";
  readonly names: readonly Identifier[];
  readonly isIfExists?: boolean;
  readonly isCascading?: boolean;
  readonly text: string;
}

export interface RenameIndex extends SyntaxNode {
  readonly type: "alter index";
  readonly name: Identifier;
  readonly isIfExists: boolean;
  /** It has the schema of `name`. */
  readonly to: Identifier;
  readonly text: string;
}

export function tryReadIndexStatement(
  reader: TokenReader,
): WithoutTextRange<CreateIndex | DropIndex | RenameIndex> | undefined {
  const [parts, text] = reader.withText(() => {
    if (reader.takePhrase("DROP INDEX")) return readDrop(reader);
    if (isRenameAhead(reader) && reader.takePhrase("ALTER INDEX")) return readRename(reader);
    const isUnique = reader.takePhrase("CREATE UNIQUE INDEX");
    return isUnique || reader.takePhrase("CREATE INDEX") ? readCreate(reader, isUnique) : undefined;
  });
  return parts && { ...parts, text };
}

function readDrop(reader: TokenReader): Omit<DropIndex, "text" | "at"> {
  reader.takePhrase("CONCURRENTLY");
  const isIfExists = reader.takePhrase("IF EXISTS");
  const names = reader.list(() => readCatalogueName(reader));
  return { type: "drop index", names, isIfExists, isCascading: takeCascade(reader) };
}

/** The longest beginning is `ALTER INDEX IF EXISTS schema . name`. */
const isRenameAhead = (reader: TokenReader): boolean =>
  reader.wordAhead(0) === "ALTER" &&
  [3, 5, 7].some((ahead) => reader.wordAhead(ahead) === "RENAME" && reader.wordAhead(ahead + 1) === "TO");

function readRename(reader: TokenReader): Omit<RenameIndex, "text" | "at"> {
  const isIfExists = reader.takePhrase("IF EXISTS");
  const name = readCatalogueName(reader);
  reader.expectWord("RENAME", "TO");
  const given = readNewName(reader);
  const to = name.schema ? nameInSchema(name.schema, given.written ?? given.name, given.at) : given;
  return { type: "alter index", name, isIfExists, to };
}

function readCreate(reader: TokenReader, isUnique: boolean): Omit<CreateIndex, "text" | "at"> {
  reader.takePhrase("CONCURRENTLY");
  const ifNotExists = reader.takePhrase("IF NOT EXISTS");
  const given = reader.wordAhead(0) === "ON" ? undefined : readNewName(reader);
  reader.expectWord("ON");
  reader.takePhrase("ONLY");
  const on = readCatalogueName(reader);
  // An index is in the schema of its table.
  const name = given && on.schema ? nameInSchema(on.schema, given.written ?? given.name, given.at) : given;
  const method = reader.takePhrase("USING") ? readCatalogueName(reader).name : "BTREE";
  const written = reader.inParentheses(() => reader.list(() => reader.withText(() => readColumn(reader))));
  const items = written.map(([item]) => item);
  if (reader.takePhrase("INCLUDE")) skipParentheses(reader);
  const areNullsEqual = takeNullsNotDistinct(reader);
  if (reader.takePhrase("WITH")) skipParentheses(reader);
  if (reader.takePhrase("TABLESPACE")) readCatalogueName(reader);
  const isPartial = reader.takePhrase("WHERE");
  const [, rest] = reader.withText(() => skipStatement(reader));
  const unique = { items: written.map(([, text]) => text), areNullsEqual, condition: isPartial ? rest : "" };
  const columns = ["BTREE", "HASH"].includes(method) && items.every((item) => item !== undefined) ? items : undefined;
  const searched = ["GIN", "GIST"].includes(method) ? written.map(([, text]) => text) : undefined;
  const parts = { ...(searched && { searched }), ...(isUnique && { unique }) };
  return { type: "create index", name, on, isUnique, ifNotExists, isPartial, columns, ...parts };
}

/** Returns undefined for an expression, and skips it. */
function readColumn(reader: TokenReader): IndexedColumn | undefined {
  const isAtEnd = (): boolean => isAtStatementEnd(reader) || [",", ")"].includes(reader.symbolAhead(0) ?? "");
  const name = reader.symbolAhead(0) === "(" ? undefined : readNewName(reader, "a column");
  if (reader.wordAhead(0).endsWith("_OPS")) reader.advance();
  const isDescending = !reader.takePhrase("ASC") && reader.takePhrase("DESC");
  const areNullsFirst = !reader.takePhrase("NULLS LAST") && (reader.takePhrase("NULLS FIRST") || isDescending);
  if (name !== undefined && isAtEnd()) return { name, isDescending, areNullsFirst };
  while (!isAtEnd())
    if (reader.symbolAhead(0) === "(") skipParentheses(reader);
    else reader.advance();
  return undefined;
}
