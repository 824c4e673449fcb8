/**
 * Parses the statements that change rows in the dialect `postgresql`:
 *
 *     INSERT INTO name [(column, …)] [OVERRIDING SYSTEM VALUE] VALUES (value | DEFAULT, …), … | DEFAULT VALUES | query
 *       [ON CONFLICT [(value, …) [WHERE condition] | ON CONSTRAINT name]
 *         DO NOTHING | DO UPDATE SET column = value, … [WHERE condition]]
 *     UPDATE name SET column = value, … [FROM tables] [WHERE condition]
 *     DELETE FROM name [USING tables] [WHERE condition]
 *     TRUNCATE [TABLE] name, … [RESTART | CONTINUE IDENTITY] [CASCADE | RESTRICT]
 *
 * The first three can begin with WITH, and end with RETURNING.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { readExpression, takeCondition } from "../../../common/parser/expressions.ts";
import type { CommonTable, FromItem, Query, QueryItem, QuerySelect } from "../../../common/parser/query-tree.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { type Identifier, present, type SyntaxNode } from "../../../common/parser/tree.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { standardGrammar } from "../../postgresql/parser/expressions.ts";
import { readColumnNames, readFrom } from "../../postgresql/parser/from.ts";
import { resolveColumnsOf } from "../../postgresql/parser/qualified-columns.ts";
import { isAtSubquery, readCommonTables, readItem, readQuery } from "../../postgresql/parser/query.ts";
import { type InsertSelect, readInsert } from "../insert.ts";
import { readConstraintName } from "./constraints.ts";
import { isAtStatementEnd, readCatalogueName, takeCascade } from "./parts.ts";

export interface WriteRows extends SyntaxNode {
  readonly type: "write rows";
  readonly into: Identifier;
  readonly alias: Identifier;
  readonly action: InsertAction | UpdateAction | DeleteAction | LockAction;
  readonly with: readonly CommonTable[];
  readonly returning: readonly QueryItem[] | undefined;
  readonly text: string;
}

export type AssignedValue = Expression | "default";

export interface InsertAction {
  readonly command: "INSERT";
  readonly columns: readonly Identifier[];
  readonly rows: readonly (readonly AssignedValue[])[] | Query;
  /** Replaces `rows` if a program or ksqlDB's INSERT has given the values. Each map is a row, by column name. */
  readonly values?: readonly ReadonlyMap<string, SqlValue>[];
  readonly overridesSystemValue?: true;
  /** DO NOTHING has no `update`. */
  readonly onConflict?: ConflictTarget & { readonly update?: UpdateAction };
}

/** With neither items nor a constraint, all unique constraints count. */
export interface ConflictTarget {
  readonly items: readonly Expression[];
  readonly condition?: Expression | undefined;
  readonly constraint?: string | undefined;
}

export interface UpdateAction {
  readonly command: "UPDATE";
  readonly assignments: readonly { readonly name: Identifier; readonly value: AssignedValue }[];
  readonly from: FromItem | undefined;
  readonly where: Expression | undefined;
}

export interface DeleteAction {
  readonly command: "DELETE" | "TRUNCATE";
  readonly from: FromItem | undefined;
  readonly where: Expression | undefined;
  /** The further tables of a TRUNCATE. */
  readonly others?: readonly Identifier[];
  readonly restartsIdentity?: boolean;
  readonly isCascading?: boolean;
}

export interface LockAction {
  readonly command: "SELECT";
  readonly query: Query & { readonly body: QuerySelect };
  /** False for FOR NO KEY UPDATE, which lets other transactions add children to the rows. */
  readonly locksKeys: boolean;
}

export function insertOfValues(into: Identifier, values: NonNullable<InsertAction["values"]>): WriteRows {
  const action = { command: "INSERT", columns: [], rows: [], values } as const;
  return { type: "write rows", into, alias: into, action, with: [], returning: undefined, text: "", at: into.at };
}

const commands = ["INSERT", "UPDATE", "DELETE", "TRUNCATE"];

export function startsWriteRows(reader: TokenReader): boolean {
  if (reader.wordAhead(0) !== "WITH") return commands.includes(reader.wordAhead(0));
  for (let ahead = 1, depth = 0; reader.peek(ahead).kind !== "end"; ahead++) {
    if (reader.symbolAhead(ahead) === "(") depth++;
    if (reader.symbolAhead(ahead) !== ")" || --depth > 0) continue;
    if (!["AS", ","].includes(reader.peek(ahead + 1).value)) return commands.includes(reader.wordAhead(ahead + 1));
  }
  return false;
}

/**
 * `INSERT INTO name SELECT` is a one-off write for a table, but ksqlDB's persistent query for a stream. Only the
 * catalogue knows which `name` is, so the result has both readings.
 */
export function readWrite(reader: TokenReader): WriteRows | InsertSelect {
  const { start } = reader.next;
  const oneOff = { grammar: standardGrammar, read: readWriteRows };
  const afterName = reader.wordAhead(reader.symbolAhead(3) === "." ? 5 : 3);
  if (reader.wordAhead(0) !== "INSERT" || !["SELECT", "WITH"].includes(afterName)) return reader.firstOf(oneOff);
  let asWrite: WriteRows | undefined;
  const remember = (own: TokenReader): never => {
    const write = readWriteRows(own);
    if (isAtStatementEnd(own)) asWrite = write;
    return own.fail();
  };
  const readPersistent = (own: TokenReader): InsertSelect => {
    own.advance();
    const insert = readInsert(own) as InsertSelect;
    return isAtStatementEnd(own) ? { ...insert, ...present("asWrite", asWrite), at: own.since(start) } : own.fail();
  };
  return reader.firstOf<WriteRows | InsertSelect>({ ...oneOff, read: remember }, { read: readPersistent }, oneOff);
}

function readWriteRows(reader: TokenReader): WriteRows {
  const { start } = reader.next;
  const [parts, text] = reader.withText(() => {
    const tables = readCommonTables(reader);
    const command = reader.readLabel().name as Exclude<WriteRows["action"], LockAction>["command"];
    if (command === "TRUNCATE") reader.takePhrase("TABLE");
    else if (command !== "UPDATE") reader.expectWord(command === "INSERT" ? "INTO" : "FROM");
    reader.takePhrase("ONLY");
    const into = readCatalogueName(reader);
    const hasAlias = reader.takePhrase("AS") || ["SET", "WHERE", "USING", "RETURNING"].includes(reader.wordAhead(1));
    const alias = hasAlias ? reader.readLabel() : into;
    const action =
      command === "INSERT"
        ? readInsertAction(reader)
        : command === "UPDATE"
          ? readUpdate(reader)
          : { command, ...readSelection(reader, "USING"), ...(command === "TRUNCATE" && readTruncation(reader)) };
    const returning = reader.takeWord("RETURNING") ? reader.list(() => readItem(reader)) : undefined;
    return { with: tables, into, alias, action, returning };
  });
  const write: WriteRows = { type: "write rows", ...parts, text, at: reader.since(start) };
  if (write.alias.schema !== undefined) resolveColumnsOf([write.alias.name], write);
  return write;
}

function readTruncation(reader: TokenReader): Pick<DeleteAction, "others" | "restartsIdentity" | "isCascading"> {
  const others: Identifier[] = [];
  while (reader.takeSymbol(",")) {
    reader.takePhrase("ONLY");
    others.push(readCatalogueName(reader));
  }
  const restartsIdentity = !reader.takePhrase("CONTINUE IDENTITY") && reader.takePhrase("RESTART IDENTITY");
  return { others, restartsIdentity, isCascading: takeCascade(reader) };
}

function readInsertedRows(reader: TokenReader): InsertAction["rows"] {
  if (reader.takePhrase("DEFAULT VALUES")) return [[]];
  if (!reader.takeWord("VALUES")) return readQuery(reader);
  return reader.longList(readRow);
}

function readRow(reader: TokenReader): AssignedValue[] {
  return reader.inParentheses(() => reader.list(() => readValue(reader)));
}

function readInsertAction(reader: TokenReader): InsertAction {
  const columns = isAtSubquery(reader) ? [] : readColumnNames(reader);
  const overriding = reader.takePhrase("OVERRIDING SYSTEM VALUE") && { overridesSystemValue: true as const };
  const insert: InsertAction = { command: "INSERT", columns, ...overriding, rows: readInsertedRows(reader) };
  if (!reader.takeWord("ON", "CONFLICT")) return insert;
  const target = readConflictTarget(reader);
  reader.expectWord("DO");
  const update = reader.takeWord("UPDATE") ? readUpdate(reader) : undefined;
  if (update === undefined) reader.expectWord("NOTHING");
  return { ...insert, onConflict: { ...target, ...(update && { update }) } };
}

function readConflictTarget(reader: TokenReader): ConflictTarget {
  if (reader.takePhrase("ON CONSTRAINT")) return { items: [], constraint: readConstraintName(reader) };
  if (!reader.isSymbol("(")) return { items: [] };
  const items = reader.inParentheses(() => reader.list(() => readExpression(reader)));
  return { items, condition: takeCondition(reader, "WHERE") };
}

function readUpdate(reader: TokenReader): UpdateAction {
  reader.expectWord("SET");
  const assignments = reader.list(() => {
    if (reader.symbolAhead(0) === "(")
      reader.refuse(
        "SET (a, b) = … is not supported. Assign each column by itself",
        undefined,
        "feature_not_supported",
      );
    const name = reader.readLabel();
    reader.expectSymbol("=");
    return { name, value: readValue(reader) };
  });
  return { ...readSelection(reader, "FROM"), command: "UPDATE", assignments };
}

function readSelection(reader: TokenReader, word: "FROM" | "USING"): Omit<DeleteAction, "command"> {
  return {
    from: reader.takeWord(word) ? readFrom(reader) : undefined,
    where: takeCondition(reader, "WHERE"),
  };
}

function readValue(reader: TokenReader): AssignedValue {
  return reader.takePhrase("DEFAULT") ? "default" : readExpression(reader);
}
