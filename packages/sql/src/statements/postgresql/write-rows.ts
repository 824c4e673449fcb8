/**
 * Changes rows in the dialect `postgresql`:
 *
 *     INSERT INTO name [(column, …)] VALUES (value | DEFAULT, …), … | DEFAULT VALUES
 *       [ON CONFLICT [(column, …)] DO NOTHING | DO UPDATE SET column = value, … [WHERE condition]]
 *     UPDATE name SET column = value, … [WHERE condition]
 *     DELETE FROM name [WHERE condition]
 */
import type { Expression } from "../../parser/expression-tree.ts";
import { readExpression } from "../../parser/expressions.ts";
import type { TokenReader } from "../../parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../parser/tree.ts";
import { readColumnNames } from "../../postgresql/parser/from.ts";
import { refuseUnsupported, takePhrase } from "../../postgresql/parser/words.ts";
import { readCatalogueName } from "./parts.ts";

export interface WriteRows extends SyntaxNode {
  readonly type: "write rows";
  readonly into: Identifier;
  readonly alias: Identifier;
  readonly action: InsertAction | UpdateAction | DeleteAction;
  readonly text: string;
}

export type AssignedValue = Expression | "default";

export interface InsertAction {
  readonly command: "INSERT";
  readonly columns: readonly Identifier[];
  readonly rows: readonly (readonly AssignedValue[])[];
  /** DO NOTHING has no `update`. */
  readonly onConflict?: { readonly columns: readonly Identifier[]; readonly update?: UpdateAction };
}

export interface UpdateAction {
  readonly command: "UPDATE";
  readonly assignments: readonly { readonly name: Identifier; readonly value: AssignedValue }[];
  readonly where: Expression | undefined;
}

export interface DeleteAction {
  readonly command: "DELETE";
  readonly where: Expression | undefined;
}

/** INSERT INTO … SELECT is ksqlDB's persistent query. */
export function startsWriteRows(reader: TokenReader): boolean {
  if (reader.wordAhead(0) !== "INSERT") return ["UPDATE", "DELETE", "TRUNCATE"].includes(reader.wordAhead(0));
  return !["SELECT", "WITH"].includes(reader.wordAhead(reader.symbolAhead(3) === "." ? 5 : 3));
}

export function readWriteRows(reader: TokenReader): WithoutTextRange<WriteRows> {
  const [parts, text] = reader.withText(() => {
    const command = reader.readLabel().name;
    if (command === "TRUNCATE") takePhrase(reader, "TABLE");
    else if (command !== "UPDATE") reader.expectWord(command === "INSERT" ? "INTO" : "FROM");
    const into = readCatalogueName(reader);
    const hasAlias = takePhrase(reader, "AS") || ["SET", "WHERE"].includes(reader.wordAhead(1));
    const alias = hasAlias ? reader.readLabel() : into;
    const action =
      command === "INSERT" ? readInsertAction(reader) : command === "UPDATE" ? readUpdate(reader) : readDelete(reader);
    refuseUnsupported(reader, ["RETURNING", "USING", "FROM"], ` in ${command}`);
    return { into, alias, action };
  });
  return { type: "write rows", ...parts, text };
}

function readInsertAction(reader: TokenReader): InsertAction {
  const columns = readColumnNames(reader);
  refuseUnsupported(reader, ["SELECT"], " after the columns of INSERT");
  const hasValues = !takePhrase(reader, "DEFAULT");
  reader.expectWord("VALUES");
  const rows = hasValues ? reader.list(() => reader.inParentheses(() => reader.list(() => readValue(reader)))) : [[]];
  if (!reader.takeWord("ON", "CONFLICT")) return { command: "INSERT", columns, rows };
  refuseUnsupported(reader, ["ON CONSTRAINT"]);
  const key = readColumnNames(reader);
  reader.expectWord("DO");
  const update = reader.takeWord("UPDATE") ? readUpdate(reader) : undefined;
  if (update === undefined) reader.expectWord("NOTHING");
  return { command: "INSERT", columns, rows, onConflict: { columns: key, ...(update && { update }) } };
}

function readUpdate(reader: TokenReader): UpdateAction {
  reader.expectWord("SET");
  const assignments = reader.list(() => {
    const name = reader.readLabel();
    reader.expectSymbol("=");
    return { name, value: readValue(reader) };
  });
  return { ...readDelete(reader), command: "UPDATE", assignments };
}

function readDelete(reader: TokenReader): DeleteAction {
  return { command: "DELETE", where: reader.takeWord("WHERE") ? readExpression(reader) : undefined };
}

function readValue(reader: TokenReader): AssignedValue {
  return takePhrase(reader, "DEFAULT") ? "default" : readExpression(reader);
}
