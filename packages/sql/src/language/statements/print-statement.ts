/**
 * Prints a statement as SQL, on one line and without the semicolon: for messages, EXPLAIN and the log of statements.
 */

import { printIdentifier, printTextLiteral } from "../../common/parser/names.ts";
import { printSelect } from "../ksqldb/parser/select.ts";
import { printAssertSource, printAssertValues } from "./assert-content.ts";
import { printAssertSchema, printAssertTopic } from "./assert-existence.ts";
import { printAlterSource, printDropSource } from "./change-source.ts";
import { printCreateConnector, printDropConnector } from "./connectors.ts";
import { printCreateSource } from "./create-source.ts";
import { printCreateType, printDropType } from "./custom-types.ts";
import { printDescribe, printDescribeFunctionOrConnector } from "./describe.ts";
import { printSpool } from "./files.ts";
import { printInsertSelect, printInsertValues } from "./insert.ts";
import { formatPrintStatement } from "./print-topic.ts";
import { printQueryControl } from "./running-queries.ts";
import { printDefineVariable, printSetProperty } from "./settings.ts";
import { printShowStatement } from "./show.ts";
import type { ExplainStatement, Statement } from "./statement.ts";
import { printCreatePlainView, printCreateView, printRefreshView, printStandardSelect } from "./views.ts";

type Printers = {
  readonly [Type in Statement["type"]]: (statement: Extract<Statement, { readonly type: Type }>) => string;
};

const printers: Printers = {
  select: printSelect,
  "standard select": printStandardSelect,
  "create view": printCreateView,
  "create plain view": printCreatePlainView,
  "refresh view": printRefreshView,
  "create source": printCreateSource,
  "alter source": printAlterSource,
  "alter table": ({ text }) => text,
  "create index": ({ text }) => text,
  "drop index": ({ text }) => text,
  "alter index": ({ text }) => text,
  "alter type": ({ text }) => text,
  "import schema": ({ text }) => text,
  "session control": ({ text }) => text,
  "show setting": ({ name }) => `SHOW ${name.value}`,
  "write rows": ({ text }) => text,
  copy: ({ text }) => text,
  "without effect": ({ text }) => text,
  "drop source": printDropSource,
  "create type": printCreateType,
  "drop type": printDropType,
  "create connector": printCreateConnector,
  "drop connector": printDropConnector,
  "insert select": printInsertSelect,
  "insert values": printInsertValues,
  show: printShowStatement,
  describe: printDescribe,
  "describe other": printDescribeFunctionOrConnector,
  explain: printExplain,
  "print topic": formatPrintStatement,
  "control query": printQueryControl,
  set: printSetProperty,
  unset: ({ name }) => `UNSET ${printTextLiteral(name.value)}`,
  define: printDefineVariable,
  undefine: ({ name }) => `UNDEFINE ${printIdentifier(name)}`,
  "assert topic": printAssertTopic,
  "assert schema": printAssertSchema,
  "assert values": printAssertValues,
  "assert source": printAssertSource,
  "run script": ({ path }) => `RUN SCRIPT ${printTextLiteral(path.value)}`,
  spool: printSpool,
};

export function printStatement(statement: Statement): string {
  // The table has the printer of each statement type, which TypeScript cannot infer from the index.
  const print = printers[statement.type] as (statement: Statement) => string;
  return print(statement);
}

function printExplain({ what }: ExplainStatement): string {
  return `EXPLAIN ${what.type === "query id" ? printIdentifier(what.id) : printStatement(what)}`;
}
