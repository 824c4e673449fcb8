/**
 * The union of all statements. Each family has one file in this folder, with its syntax in the first comment, its nodes,
 * its parser and its printer. `postgresql/` has the declarations and writes of that dialect. A parser asks
 * `reader.dialect`, which follows each SET in a text.
 */

import type { Identifier, SyntaxNode } from "../../common/parser/tree.ts";
import type { SelectStatement } from "../ksqldb/parser/select.ts";
import type { CreatePlainView } from "../planning/plain-view.ts";
import type { AssertSourceStatement, AssertValuesStatement } from "./assert-content.ts";
import type { AssertSchema, AssertTopic } from "./assert-existence.ts";
import type { AlterSource, DropSource } from "./change-source.ts";
import type { CreateConnector, DropConnector } from "./connectors.ts";
import type { CreateSource } from "./create-source.ts";
import type { AlterType, CreateType, DropType } from "./custom-types.ts";
import type { DescribeFunctionOrConnector, DescribeStatement } from "./describe.ts";
import type { RunScriptStatement, SpoolStatement } from "./files.ts";
import type { InsertSelect, InsertValues } from "./insert.ts";
import type { AlterTable } from "./postgresql/alter-table.ts";
import type { CopyStatement } from "./postgresql/copy.ts";
import type { ImportSchema } from "./postgresql/import-schema.ts";
import type { CreateIndex, DropIndex, RenameIndex } from "./postgresql/indexes.ts";
import type { SessionControl, ShowSetting } from "./postgresql/session-control.ts";
import type { StatementWithoutEffect } from "./postgresql/without-effect.ts";
import type { WriteRows } from "./postgresql/write-rows.ts";
import type { PrintStatement } from "./print-topic.ts";
import type { QueryControlStatement } from "./running-queries.ts";
import type { DefineVariable, SetProperty, UndefineVariable, UnsetProperty } from "./settings.ts";
import type { ShowStatement } from "./show.ts";
import type { CreateView, RefreshView, StandardSelect } from "./views.ts";

export type Statement =
  | SelectStatement
  | StandardSelect
  | CreateView
  | CreatePlainView
  | RefreshView
  | CreateSource
  | AlterSource
  | AlterTable
  | AlterType
  | CreateIndex
  | DropIndex
  | RenameIndex
  | ImportSchema
  | WriteRows
  | CopyStatement
  | SessionControl
  | ShowSetting
  | StatementWithoutEffect
  | DropSource
  | CreateType
  | DropType
  | CreateConnector
  | DropConnector
  | InsertSelect
  | InsertValues
  | ShowStatement
  | DescribeStatement
  | DescribeFunctionOrConnector
  | ExplainStatement
  | PrintStatement
  | QueryControlStatement
  | SetProperty
  | UnsetProperty
  | DefineVariable
  | UndefineVariable
  | AssertTopic
  | AssertSchema
  | AssertValuesStatement
  | AssertSourceStatement
  | RunScriptStatement
  | SpoolStatement;

/** `EXPLAIN statement`, or the id of a running query. */
export interface ExplainStatement extends SyntaxNode {
  readonly type: "explain";
  readonly what: Statement | (SyntaxNode & { readonly type: "query id"; readonly id: Identifier });
}

/** Whether the statement returns rows or lines. */
export function isQueryStatement({ type }: Statement): boolean {
  return type === "select" || type === "standard select" || type === "print topic";
}
