/**
 * Parses ALTER TABLE and REFRESH TABLE:
 *
 *     ALTER TABLE | STREAM [IF EXISTS] [ONLY] name change, …
 *
 *     ADD [COLUMN] [IF NOT EXISTS] column | ADD constraint | DROP [COLUMN | CONSTRAINT] [IF EXISTS] name
 *     ALTER [COLUMN] name SET | DROP DEFAULT | NOT NULL | ALTER [COLUMN] name TYPE type [USING value]
 *     ALTER [COLUMN] name SET GENERATED ALWAYS | BY DEFAULT
 *     RENAME [COLUMN | CONSTRAINT] name TO name | VALIDATE CONSTRAINT name | SET (property = value, …)
 *
 *     REFRESH TABLE name [WITH (ALLOW_HISTORY_LOSS = true)]
 */

import type { ColumnDefinition, WrittenExpression } from "../../../common/parser/columns.ts";
import { readProperties, readPropertyList } from "../../../common/parser/names.ts";
import { readPostgresqlType } from "../../../common/parser/postgresql-types.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../../common/parser/tree.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import type { Constraint } from "../../sources/constraints.ts";
import type { SourceKind } from "../../sources/declaration.ts";
import { readSourceKind } from "../create-source.ts";
import { readColumn, takeColumnOption, tryReadTableConstraint } from "./columns.ts";
import { readConstraintName } from "./constraints.ts";
import { readCatalogueName, readWrittenExpression, takeCascade } from "./parts.ts";
import { isSerialNumber, readRestartNumber } from "./sequences.ts";

export interface AlterTable extends SyntaxNode {
  readonly type: "alter table";
  readonly kind: SourceKind;
  readonly name: Identifier;
  readonly isIfExists: boolean;
  readonly changes: readonly TableChange[];
  readonly constraints?: readonly ConstraintChange[] | undefined;
  /** Set within a DO block. The statement then has no effect if one of its constraints exists. */
  readonly skipsDuplicates?: true;
  /** The properties of SET or REFRESH. */
  readonly properties?: readonly WithClauseProperty[];
  readonly isRefresh?: true;
  /** Set by the server, if DROP CONSTRAINT leaves the table without a key. Otherwise it drops only the key's name. */
  readonly keyRemoval?: "without records" | "with records" | undefined;
  readonly notices: readonly string[];
  readonly text: string;
}

export type TableChange =
  | { readonly type: "add"; readonly column: ColumnDefinition; readonly isIfNotExists: boolean }
  | { readonly type: "drop"; readonly name: Identifier; readonly isIfExists: boolean; readonly isCascading?: true }
  | ({ readonly type: "change"; readonly name: Identifier } & ColumnChange)
  | { readonly type: "key"; readonly columns: readonly Identifier[] };

export type ConstraintChange =
  | { readonly type: "add"; readonly constraint: Constraint; readonly ofNewColumn?: Identifier }
  | { readonly type: "drop"; readonly name: string; readonly isIfExists: boolean; readonly isCascading: boolean }
  | { readonly type: "rename"; readonly name: string; readonly to: string }
  | { readonly type: "validate"; readonly name: string };

interface ColumnChange {
  readonly to: Partial<ColumnDefinition>;
  readonly using?: WrittenExpression;
}

/** Parses what follows ALTER. */
export function readAlterTable(reader: TokenReader): WithoutTextRange<AlterTable> {
  const notices: string[] = [];
  const constraints: ConstraintChange[] = [];
  const properties: WithClauseProperty[] = [];
  const readItem = (): TableChange | undefined => {
    if (reader.symbolAhead(1) !== "(" || !reader.takePhrase("SET")) return readChange(reader, notices, constraints);
    return void properties.push(...readPropertyList(reader));
  };
  const [parts, text] = reader.withText(() => {
    const kind = readSourceKind(reader);
    const isIfExists = reader.takePhrase("IF EXISTS");
    reader.takePhrase("ONLY");
    const name = readCatalogueName(reader);
    return { kind, isIfExists, name, changes: reader.list(() => readItem() ?? []).flat() };
  });
  return {
    type: "alter table",
    ...parts,
    ...(properties.length > 0 && { properties }),
    ...(constraints.length > 0 && { constraints }),
    notices,
    text: `ALTER ${text}`,
  };
}

/** Parses what follows REFRESH TABLE. */
export function readRefreshTable(reader: TokenReader): WithoutTextRange<AlterTable> {
  const [parts, text] = reader.withText(() => ({
    name: readCatalogueName(reader),
    properties: readProperties(reader),
  }));
  const unchanged = { kind: "TABLE", isIfExists: false, changes: [], notices: [] } as const;
  return { type: "alter table", ...unchanged, ...parts, isRefresh: true, text: `REFRESH TABLE ${text}` };
}

/** Returns the change of a column or of the key. Adds any other change to `constraints` or `notices` instead. */
function readChange(reader: TokenReader, notices: string[], constraints: ConstraintChange[]): TableChange | undefined {
  refuseUnsupported(reader, [
    "RENAME TO",
    "ENABLE ROW LEVEL SECURITY",
    "SET SCHEMA",
    "ATTACH PARTITION",
    "ALTER CONSTRAINT",
  ]);
  if (reader.takeWord("ADD")) return readAddition(reader, constraints);
  const ofConstraint = tryReadConstraintChange(reader);
  if (ofConstraint !== undefined) return void constraints.push(ofConstraint);
  const idle = ["OWNER TO", "DISABLE ROW LEVEL SECURITY"].find((phrase) => reader.takePhrase(phrase));
  if (idle !== undefined) {
    if (reader.isName()) reader.readLabel();
    return void notices.push(`${idle} has no effect.`);
  }
  const action = ["DROP", "ALTER", "RENAME"].find((word) => reader.takeWord(word)) ?? reader.fail();
  reader.takePhrase("COLUMN");
  const isIfExists = action === "DROP" && reader.takePhrase("IF EXISTS");
  const name = reader.readLabel();
  if (action === "ALTER") return { type: "change", name, ...readColumnChange(reader) };
  if (action === "DROP") return { type: "drop", name, isIfExists, ...(takeCascade(reader) && { isCascading: true }) };
  reader.expectWord("TO");
  return { type: "change", name, to: { name: reader.readLabel() } };
}

function tryReadConstraintChange(reader: TokenReader): ConstraintChange | undefined {
  if (reader.takePhrase("VALIDATE CONSTRAINT")) return { type: "validate", name: readConstraintName(reader) };
  if (reader.takePhrase("DROP CONSTRAINT")) {
    const isIfExists = reader.takePhrase("IF EXISTS");
    return { type: "drop", isIfExists, name: readConstraintName(reader), isCascading: takeCascade(reader) };
  }
  if (!reader.takePhrase("RENAME CONSTRAINT")) return undefined;
  const name = readConstraintName(reader);
  reader.expectWord("TO");
  return { type: "rename", name, to: readConstraintName(reader) };
}

function readAddition(reader: TokenReader, constraints: ConstraintChange[]): TableChange | undefined {
  const added: Constraint[] = [];
  const columns = reader.takePhrase("COLUMN") ? undefined : tryReadTableConstraint(reader, added);
  const change: TableChange = columns
    ? { type: "key", columns }
    : { type: "add", isIfNotExists: reader.takePhrase("IF NOT EXISTS"), column: readColumn(reader, added) };
  const condition = change.type === "add" && change.isIfNotExists && { ofNewColumn: change.column.name };
  for (const constraint of added) constraints.push({ type: "add", constraint, ...condition });
  return columns?.length === 0 ? undefined : change;
}

function readColumnChange(reader: TokenReader): ColumnChange {
  if (reader.takePhrase("RESTART")) {
    const restartNumber = readRestartNumber(reader);
    return isSerialNumber(restartNumber ?? 1)
      ? { to: { restartNumber } }
      : reader.refuse("RESTART needs a number from 1 to 2^53");
  }
  if (reader.takePhrase("DROP DEFAULT")) return { to: { default: undefined } };
  if (reader.takeWord("DROP", "NOT", "NULL")) return { to: { isNotNull: false } };
  if (reader.takePhrase("SET DATA TYPE") || reader.takeWord("TYPE")) {
    const to = { dataType: readPostgresqlType(reader) };
    return reader.takeWord("USING") ? { to, using: readWrittenExpression(reader) } : { to };
  }
  if (reader.wordAhead(3) !== "AS" && reader.takePhrase("SET GENERATED ALWAYS")) return { to: { isAlways: true } };
  if (reader.wordAhead(4) !== "AS" && reader.takePhrase("SET GENERATED BY DEFAULT")) return { to: { isAlways: false } };
  if (!reader.takePhrase("ADD")) reader.expectWord("SET");
  const isOption = ["DEFAULT", "NOT", "GENERATED"].some((word) => reader.isWord(word));
  return { to: (isOption && takeColumnOption(reader)) || reader.fail() };
}
