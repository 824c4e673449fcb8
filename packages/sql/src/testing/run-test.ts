/** Runs one test of a test file: its statements in order, without a broker. */

import { messageOf } from "@samsa/env";
import type { ColumnDefinition } from "../common/parser/columns.ts";
import { printExpression } from "../common/parser/print-expression.ts";
import { StatementError, withSqlErrors } from "../common/statement-error.ts";
import { isSameValue } from "../common/values/comparing.ts";
import { bigintType, formatSqlType } from "../common/values/sql-type.ts";
import type { SqlValue } from "../common/values/sql-value.ts";
import { formatSqlValue } from "../common/values/value-text.ts";
import { findSource } from "../engine/catalogue/catalogue.ts";
import { createRowReader, serializedKeyType } from "../engine/records/row-reader.ts";
import type { FunctionRegistry } from "../language/expressions/calls/registry.ts";
import { windowColumnNames } from "../language/planning/read-source.ts";
import { matchingName } from "../language/postgresql/binding/scope.ts";
import { dialectSetting } from "../language/settings/settings.ts";
import { syntaxOf } from "../language/settings/statement-version.ts";
import { columnsWithRole, type DataSource, isGeneratedKey, type SourceColumn } from "../language/sources/source.ts";
import { readSourceProperties } from "../language/sources/source-properties.ts";
import type { AssertSourceStatement, AssertValuesStatement } from "../language/statements/assert-content.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import type { Statement } from "../language/statements/statement.ts";
import { evaluateForColumn, rowTimeColumn } from "../serving/writes/insert-values.ts";
import { formatHasSchema } from "../storage/formats/create-format.ts";
import type { SqlTest } from "./test-file.ts";
import { TestService, type TestTopicRecord } from "./test-service.ts";

export interface SqlTestOutcome {
  readonly name: string;
  /** Undefined if the test has passed. */
  readonly failure: string | undefined;
  /** The actual error message, if the test expects one in ksqlDB's wording. */
  readonly otherMessage?: string;
}

/** The number of asserted records, by the records of a topic. A recreated topic has other ones. */
type ReadCounts = Map<readonly TestTopicRecord[], number>;

/** Nesting of RUN SCRIPT, since scripts may run themselves. */
const scriptDepthMax = 10;

/** `readScript` returns the text of the file that RUN SCRIPT names. */
export async function runSqlTest(
  test: SqlTest,
  functions: FunctionRegistry,
  readScript: (path: string) => string,
  dialect?: string,
): Promise<SqlTestOutcome> {
  const { name, text, failure: expected } = test;
  const service = new TestService(functions);
  if (dialect !== undefined) service.set(dialectSetting, dialect);
  const read: ReadCounts = new Map();
  const runOne = async (statement: Statement, depth: number): Promise<void> => {
    if (statement.type === "assert values") assertValues(statement, service, read);
    else if (statement.type === "assert source") assertSource(statement, service);
    else if (statement.type !== "run script") await service.execute(statement);
    else if (depth < scriptDepthMax) await runAll(readScript(statement.path.value), depth + 1);
    else throw new StatementError(statement, `Scripts are nested more than ${scriptDepthMax} deep.`);
  };
  const runAll = async (script: string, depth: number): Promise<void> => {
    for (const statement of parseStatements(script, syntaxOf(service)))
      await runOne(statement, depth).catch((error: unknown) =>
        withSqlErrors(script, () => {
          throw error;
        }),
      );
  };
  const failure = await runAll(text, 0).then(() => undefined, messageOf);
  await service.close();
  const reports = new Set(service.problems.map(({ doing, reason }) => `While ${doing}: ${reason}`));
  if (expected === undefined) return { name, failure: failure && [failure, ...reports].join("\n") };
  if (failure === undefined) return { name, failure: "The test expects an error, but there was none." };
  const { error, message } = expected;
  if (message === undefined || failure.includes(message)) return { name, failure: undefined };
  // ksqlDB's own messages are not compared.
  if (error !== undefined && /^(?:io\.confluent|java)\./.test(error))
    return { name, failure: undefined, otherMessage: failure };
  return {
    name,
    failure: `The test expects an error with the text\n  ${message}\nbut the error is\n  ${failure}`,
  };
}

/** Throws StatementError unless the next record of the topic has these values. */
function assertValues(statement: AssertValuesStatement, service: TestService, read: ReadCounts): void {
  const source = findSource(statement.source, service.catalogue);
  const records = service.records(source.topic);
  const position = read.get(records) ?? 0;
  const record = records[position];
  if (record === undefined)
    throw new StatementError(statement, `${source.name} has only ${position} records, but another one was expected.`);
  read.set(records, position + 1);
  const { isDeletion, values } = statement;
  const columns = columnsOfAssertion(statement, source);
  if (columns.length !== values.length)
    throw new StatementError(statement, `There are ${columns.length} columns, but ${values.length} values.`);
  if ((record.value === null) !== isDeletion)
    throw new StatementError(
      statement,
      `Record ${position + 1} of ${source.name} ${isDeletion ? "is no deletion" : "has no value"}.`,
    );
  let row: Map<string, SqlValue>;
  try {
    row = valuesOf(record, source);
  } catch (error) {
    throw new StatementError(statement, `Record ${position + 1} of ${source.name} cannot be read: ${messageOf(error)}`);
  }
  const context = service.context;
  for (const [index, column] of columns.entries()) {
    const expression = values[index];
    if (expression === undefined) continue;
    const losses = new Set<string>();
    const expected = evaluateForColumn(expression, column, context, losses);
    const [unknownField] = /^.* has no field [^,]*/m.exec([...losses].join("\n")) ?? [];
    if (unknownField !== undefined) throw new StatementError(expression, `${unknownField}.`);
    const actual = row.get(column.name) ?? null;
    if (isSameValue(expected, actual)) continue;
    const shown = actual === null ? "NULL" : formatSqlValue(actual, column.type);
    throw new StatementError(
      expression,
      `${column.name} of record ${position + 1} of ${source.name} is ${shown}, not ${printExpression(expression)}.`,
    );
  }
}

/** Columns that can be named besides those of the source. */
const furtherColumns: readonly SourceColumn[] = [
  rowTimeColumn,
  ...windowColumnNames.map((name) => ({ name, type: bigintType, role: "key" as const })),
];

function columnsOfAssertion({ columns, isDeletion }: AssertValuesStatement, source: DataSource): SourceColumn[] {
  if (columns.length === 0)
    return isDeletion
      ? columnsWithRole(source, "key")
      : source.columns.filter(({ name }) => !isGeneratedKey(source, name));
  return columns.map((name) => {
    const all = [...source.columns, ...furtherColumns];
    const column = name.token === undefined ? all.find((each) => each.name === name.name) : matchingName(all, name)[0];
    if (column === undefined) throw new StatementError(name, `${source.name} has no column ${name.name}.`);
    return column;
  });
}

function valuesOf({ key, value, timestamp, headers = [] }: TestTopicRecord, source: DataSource): Map<string, SqlValue> {
  const reader = createRowReader(source);
  const keyOfRow = key === null ? null : serializedKeyType(source.window).decode(Buffer.from(key));
  const row = reader.read(keyOfRow, value ?? undefined, headers);
  reader.complete(row, { timestamp, headers }, { partition: 0, offset: undefined });
  const named = [
    ...columnsWithRole(source, "value"),
    ...source.columns.filter(({ role }) => role !== "key" && role !== "value"),
  ].map(({ name }) => name);
  const names = [
    ...named,
    "ROWTIME",
    "ROWPARTITION",
    "ROWOFFSET",
    ...columnsWithRole(source, "key").map(({ name }) => name),
  ];
  return new Map([...names, ...windowColumnNames].map((name, index) => [name, row[index] ?? null]));
}

/** Throws StatementError unless the stream or table has these columns and properties. */
function assertSource(statement: AssertSourceStatement, service: TestService): void {
  const { kind, name, columns, properties } = statement;
  const source = findSource(name, service.catalogue);
  if (source.kind !== kind) throw new StatementError(statement, `${source.name} is a ${source.kind.toLowerCase()}.`);
  const { resolveType } = service.context;
  const isKey = ({ role }: ColumnDefinition): boolean => role === "KEY" || role === "PRIMARY KEY";
  const inOrder = source.declaration
    ? columns
    : [...columns.filter(isKey), ...columns.filter((column) => !isKey(column))];
  const expected = inOrder.map(({ name: column, dataType, role }) => {
    return `${column.name} ${formatSqlType(resolveType(dataType))}${role === undefined ? "" : " KEY"}`;
  });
  const actual = source.columns.map(({ name: column, type, role }) => {
    return `${column} ${formatSqlType(type)}${role === "value" ? "" : " KEY"}`;
  });
  if (columns.length > 0 && expected.join(", ") !== actual.join(", "))
    throw new StatementError(
      statement,
      `${source.name} has the columns ${actual.join(", ")}, not ${expected.join(", ")}.`,
    );
  const given = readSourceProperties(properties);
  const { topic = source.topic, keyFormat = source.keyFormat.name, valueFormat = source.valueFormat.name } = given;
  const { timestampColumn, timestampFormat, isWrapped } = given;
  const isWrappedHere =
    source.valueFormat.isWrapped ?? (source.valueFormat.name === "JSON" || formatHasSchema(source.valueFormat.name));
  if (isWrapped !== undefined && isWrapped !== isWrappedHere)
    throw new StatementError(statement, `WRAP_SINGLE_VALUE of ${source.name} is ${isWrappedHere}.`);
  if (topic !== source.topic)
    throw new StatementError(statement, `The topic of ${source.name} is ${source.topic}, not ${topic}.`);
  if (timestampColumn !== undefined || timestampFormat !== undefined) {
    const { column, format } = source.timestamp ?? {};
    if (column !== timestampColumn || format !== timestampFormat)
      throw new StatementError(
        statement,
        `The timestamps of ${source.name} come from ${column ?? "its records"}, or have another format.`,
      );
  }
  if (keyFormat !== source.keyFormat.name || valueFormat !== source.valueFormat.name)
    throw new StatementError(
      statement,
      `${source.name} has the formats ${source.keyFormat.name} and ${source.valueFormat.name}, not ${keyFormat} and ${valueFormat}.`,
    );
}
