/**
 * Parses ALTER TABLE and REFRESH TABLE:
 *
 *     ALTER TABLE | STREAM [IF EXISTS] [ONLY] name change, …
 *
 *     ADD [COLUMN] [IF NOT EXISTS] column | ADD constraint | DROP [COLUMN | CONSTRAINT] [IF EXISTS] name
 *     ALTER [COLUMN] name SET | DROP DEFAULT | NOT NULL | ALTER [COLUMN] name TYPE type [USING value]
 *     RENAME [COLUMN] name TO name | SET (property = value, …)
 *
 *     REFRESH TABLE name [WITH (ALLOW_HISTORY_LOSS = true)]
 */

import type { ColumnDefinition, WrittenExpression } from "../../../common/parser/columns.ts";
import { readProperties, readPropertyList } from "../../../common/parser/names.ts";
import { readPostgresqlType } from "../../../common/parser/postgresql-types.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithClauseProperty, WithoutTextRange } from "../../../common/parser/tree.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import type { ForeignKeyChange, SourceKind } from "../../sources/declaration.ts";
import { readSourceKind } from "../create-source.ts";
import {
  noticesOfUnenforced,
  readColumn,
  takeColumnOption,
  tryReadTableConstraint,
  type UnenforcedConstraints,
} from "./columns.ts";
import { readCatalogueName, readWrittenExpression } from "./parts.ts";
import { isSerialNumber, readRestartNumber } from "./sequences.ts";

export interface AlterTable extends SyntaxNode {
  readonly type: "alter table";
  readonly kind: SourceKind;
  readonly name: Identifier;
  readonly isIfExists: boolean;
  readonly changes: readonly TableChange[];
  readonly foreignKeys?: readonly ForeignKeyChange[];
  /** Those of SET or REFRESH. */
  readonly properties?: readonly WithClauseProperty[];
  readonly isRefresh?: true;
  readonly notices: readonly string[];
  readonly text: string;
}

export type TableChange =
  | { readonly type: "add"; readonly column: ColumnDefinition; readonly isIfNotExists: boolean }
  | { readonly type: "drop"; readonly name: Identifier; readonly isIfExists: boolean }
  | ({ readonly type: "change"; readonly name: Identifier } & ColumnChange)
  | { readonly type: "key"; readonly columns: readonly Identifier[] };

interface ColumnChange {
  readonly to: Partial<ColumnDefinition>;
  readonly using?: WrittenExpression;
}

/** Parses what follows ALTER. */
export function readAlterTable(reader: TokenReader): WithoutTextRange<AlterTable> {
  const notices: string[] = [];
  const foreignKeys: ForeignKeyChange[] = [];
  const properties: WithClauseProperty[] = [];
  const readItem = (): TableChange | undefined => {
    if (reader.symbolAhead(1) !== "(" || !reader.takePhrase("SET")) return readChange(reader, notices, foreignKeys);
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
    ...(foreignKeys.length > 0 && { foreignKeys }),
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

/** Returns undefined for a change without an effect. */
function readChange(reader: TokenReader, notices: string[], foreignKeys: ForeignKeyChange[]): TableChange | undefined {
  refuseUnsupported(reader, ["RENAME TO", "ENABLE ROW LEVEL SECURITY", "SET SCHEMA", "ATTACH PARTITION"]);
  if (reader.takeWord("ADD")) return readAddition(reader, notices, foreignKeys);
  const idle = ["DROP CONSTRAINT", "RENAME CONSTRAINT", "OWNER TO", "DISABLE ROW LEVEL SECURITY"].find((phrase) =>
    reader.takePhrase(phrase),
  );
  if (idle !== undefined) {
    reader.takePhrase("IF EXISTS");
    const name = reader.isName() ? reader.readLabel() : undefined;
    const to = reader.takePhrase("TO") ? reader.readLabel() : undefined;
    if (name && idle.endsWith("CONSTRAINT"))
      foreignKeys.push(to ? { type: "rename", name, to } : { type: "drop", name });
    reader.takePhrase("CASCADE");
    notices.push(`${idle} has no effect.`);
    return undefined;
  }
  const action = ["DROP", "ALTER", "RENAME"].find((word) => reader.takeWord(word)) ?? reader.fail();
  reader.takePhrase("COLUMN");
  const isIfExists = action === "DROP" && reader.takePhrase("IF EXISTS");
  const name = reader.readLabel();
  if (action === "ALTER") return { type: "change", name, ...readColumnChange(reader) };
  if (action === "DROP") {
    reader.takePhrase("CASCADE");
    return { type: "drop", name, isIfExists };
  }
  reader.expectWord("TO");
  return { type: "change", name, to: { name: reader.readLabel() } };
}

function readAddition(
  reader: TokenReader,
  notices: string[],
  foreignKeys: ForeignKeyChange[],
): TableChange | undefined {
  const unenforced: UnenforcedConstraints = { texts: [], foreignKeys };
  const columns = reader.takePhrase("COLUMN") ? undefined : tryReadTableConstraint(reader, unenforced);
  const change: TableChange = columns
    ? { type: "key", columns }
    : { type: "add", isIfNotExists: reader.takePhrase("IF NOT EXISTS"), column: readColumn(reader, unenforced) };
  notices.push(...noticesOfUnenforced(unenforced.texts));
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
  if (!reader.takePhrase("ADD")) reader.expectWord("SET");
  const isOption = ["DEFAULT", "NOT", "GENERATED"].some((word) => reader.isWord(word));
  return { to: (isOption && takeColumnOption(reader)) || reader.fail() };
}
