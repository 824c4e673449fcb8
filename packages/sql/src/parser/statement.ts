/** The union of all statements. Each family has its nodes, its parser and its printer in one file of `statements/`. */
import type { Select } from "./select.ts";
import type { AssertSource, AssertValues } from "./statements/assert-content.ts";
import type { AssertSchema, AssertTopic } from "./statements/assert-existence.ts";
import type { AlterSource, DropSource } from "./statements/change-source.ts";
import type { CreateConnector, DropConnector } from "./statements/connectors.ts";
import type { CreateSource } from "./statements/create-source.ts";
import type { CreateType, DropType } from "./statements/custom-types.ts";
import type { Describe, DescribeFunctionOrConnector } from "./statements/describe.ts";
import type { RunScript, Spool } from "./statements/files.ts";
import type { InsertSelect, InsertValues } from "./statements/insert.ts";
import type { PrintTopic } from "./statements/print-topic.ts";
import type { ControlQuery } from "./statements/running-queries.ts";
import type { DefineVariable, SetProperty, UndefineVariable, UnsetProperty } from "./statements/settings.ts";
import type { Show } from "./statements/show.ts";
import type { Name, Node } from "./tree.ts";

export type Statement =
  | Select
  | CreateSource
  | AlterSource
  | DropSource
  | CreateType
  | DropType
  | CreateConnector
  | DropConnector
  | InsertSelect
  | InsertValues
  | Show
  | Describe
  | DescribeFunctionOrConnector
  | Explain
  | PrintTopic
  | ControlQuery
  | SetProperty
  | UnsetProperty
  | DefineVariable
  | UndefineVariable
  | AssertTopic
  | AssertSchema
  | AssertValues
  | AssertSource
  | RunScript
  | Spool;

/** `EXPLAIN statement`, or the id of a running query. */
export interface Explain extends Node {
  readonly type: "explain";
  readonly what: Statement | QueryId;
}

export interface QueryId extends Node {
  readonly type: "query id";
  readonly id: Name;
}
