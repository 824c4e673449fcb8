/**
 * Prints a statement as SQL, on one line and without the semicolon: for messages, EXPLAIN and the log of statements.
 */
import { printName, printText } from "./names.ts";
import { printSelect } from "./select.ts";
import type { Explain, Statement } from "./statement.ts";
import { printAssertSource, printAssertValues } from "./statements/assert-content.ts";
import { printAssertSchema, printAssertTopic } from "./statements/assert-existence.ts";
import { printAlterSource, printDropSource } from "./statements/change-source.ts";
import { printCreateConnector, printDropConnector } from "./statements/connectors.ts";
import { printCreateSource } from "./statements/create-source.ts";
import { printCreateType, printDropType } from "./statements/custom-types.ts";
import { printDescribe, printDescribeFunctionOrConnector } from "./statements/describe.ts";
import { printSpool } from "./statements/files.ts";
import { printInsertSelect, printInsertValues } from "./statements/insert.ts";
import { printPrintTopic } from "./statements/print-topic.ts";
import { printControlQuery } from "./statements/running-queries.ts";
import { printDefine, printSet } from "./statements/settings.ts";
import { printShow } from "./statements/show.ts";

type Printers = {
  readonly [Type in Statement["type"]]: (statement: Extract<Statement, { readonly type: Type }>) => string;
};

const printers: Printers = {
  select: printSelect,
  "create source": printCreateSource,
  "alter source": printAlterSource,
  "drop source": printDropSource,
  "create type": printCreateType,
  "drop type": printDropType,
  "create connector": printCreateConnector,
  "drop connector": printDropConnector,
  "insert select": printInsertSelect,
  "insert values": printInsertValues,
  show: printShow,
  describe: printDescribe,
  "describe other": printDescribeFunctionOrConnector,
  explain: printExplain,
  "print topic": printPrintTopic,
  "control query": printControlQuery,
  set: printSet,
  unset: ({ name }) => `UNSET ${printText(name.value)}`,
  define: printDefine,
  undefine: ({ name }) => `UNDEFINE ${printName(name)}`,
  "assert topic": printAssertTopic,
  "assert schema": printAssertSchema,
  "assert values": printAssertValues,
  "assert source": printAssertSource,
  "run script": ({ path }) => `RUN SCRIPT ${printText(path.value)}`,
  spool: printSpool,
};

export function printStatement(statement: Statement): string {
  // The table has the printer of each statement type, which TypeScript cannot infer from the index.
  const print = printers[statement.type] as (statement: Statement) => string;
  return print(statement);
}

function printExplain({ what }: Explain): string {
  return `EXPLAIN ${what.type === "query id" ? printName(what.id) : printStatement(what)}`;
}
