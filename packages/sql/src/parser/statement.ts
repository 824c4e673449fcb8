/** The union of all statements. Each family has its nodes, its parser and its printer in one file of `statements/`. */
import type { SelectStatement } from "./select.ts";
import type { AssertSourceStatement, AssertValuesStatement } from "./statements/assert-content.ts";
import type { AssertSchema, AssertTopic } from "./statements/assert-existence.ts";
import type { AlterSource, DropSource } from "./statements/change-source.ts";
import type { CreateConnector, DropConnector } from "./statements/connectors.ts";
import type { CreateSource } from "./statements/create-source.ts";
import type { CreateType, DropType } from "./statements/custom-types.ts";
import type { DescribeFunctionOrConnector, DescribeStatement } from "./statements/describe.ts";
import type { RunScriptStatement, SpoolStatement } from "./statements/files.ts";
import type { InsertSelect, InsertValues } from "./statements/insert.ts";
import type { PrintStatement } from "./statements/print-topic.ts";
import type { QueryControlStatement } from "./statements/running-queries.ts";
import type { DefineVariable, SetProperty, UndefineVariable, UnsetProperty } from "./statements/settings.ts";
import type { ShowStatement } from "./statements/show.ts";
import type { CreateView, StandardSelect } from "./statements/views.ts";
import type { Identifier, SyntaxNode } from "./tree.ts";

export type Statement =
  | SelectStatement
  | StandardSelect
  | CreateView
  | CreateSource
  | AlterSource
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
  readonly what: Statement | QueryId;
}

export interface QueryId extends SyntaxNode {
  readonly type: "query id";
  readonly id: Identifier;
}

/** Whether the statement returns rows or lines. */
export function isQueryStatement({ type }: Statement): boolean {
  return type === "select" || type === "standard select" || type === "print topic";
}
