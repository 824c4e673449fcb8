/**
 * Runs the statements of the console's SQL editor. SET and DEFINE apply to the statements after them. Unlike at the
 * prompt, no statement reads or writes a file, because that would be on the console's machine.
 */
import { StartError } from "@samsa/commands/calling";
import {
  formatKsqlEntityOrJson,
  getJsonField,
  parseQueryStreamRow,
  parseResultColumns,
  type SqlRestClient,
  SqlStatementSplitter,
  throwIfQueryStreamError,
} from "@samsa/commands/sql-service";
import type { SqlOutput, SqlRunOptions } from "@samsa/console/server";
import { dialectNameOf, dialectSetting, sessionDialectOf } from "@samsa/sql/settings";
import { parseStatements } from "@samsa/sql/statements";
import { substituteVariables } from "@samsa/sql/variables";
import { printResultValue } from "./result-values.ts";

type Statement = ReturnType<typeof parseStatements>[number];
type SessionState = Parameters<SqlRestClient["execute"]>[1];

interface Step {
  /** Begins with spaces instead of the statements before it, so that errors have their positions in the editor. */
  readonly text: string;
  readonly statement: Statement;
  readonly properties: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
}

const statementsMax = 100;
const queryTypes: ReadonlySet<Statement["type"]> = new Set(["select", "standard select", "print topic"]);
const readingTypes = new Set([...queryTypes, "show", "describe", "describe other", "explain"]);

/** ALTER SYSTEM has the type `set`, too. */
function changesSession(statement: Statement): boolean {
  if (statement.type === "set") return statement.scope === "session";
  return statement.type === "unset" || statement.type === "define" || statement.type === "undefine";
}

/** Nothing runs if a statement has a syntax error, or is refused here. */
export async function* runSqlStatements(
  service: SqlRestClient,
  statements: string,
  options: SqlRunOptions,
): AsyncGenerator<SqlOutput> {
  const ending = new AbortController();
  const signal = AbortSignal.any([options.signal, ending.signal]);
  let commandSequenceNumber = -1;
  // A read-only console must parse the text as the server does, whatever the default of that is.
  const dialect = (await service.hasPostgresqlDialect()) ? (options.dialect ?? "auto") : undefined;
  try {
    for (const { text, statement, properties, variables } of stepsOf(statements, { ...options, dialect })) {
      signal.throwIfAborted();
      const state = { properties, variables, commandSequenceNumber };
      if (statement.type === "set") await service.checkProperty(statement.name.value, signal);
      if (changesSession(statement)) yield { kind: "text", text: `${text.trim()} applies to the statements after it.` };
      else if (statement.type === "select" || statement.type === "standard select")
        yield* select(service, text, state, signal, statement.emit !== undefined);
      else if (statement.type === "print topic") yield* print(service, text, state, signal);
      else
        for (const entity of await service.execute(text, state, signal)) {
          commandSequenceNumber = Math.max(
            commandSequenceNumber,
            Number(getJsonField(entity, "commandSequenceNumber") ?? -1),
          );
          yield { kind: "text", text: formatKsqlEntityOrJson(entity, Number.POSITIVE_INFINITY).trimEnd() };
          for (const warning of [getJsonField(entity, "warnings") ?? []].flat())
            yield { kind: "warning", text: String(getJsonField(warning, "message")) };
        }
    }
  } finally {
    // The caller may have stopped reading.
    ending.abort();
  }
}

function stepsOf(statements: string, { fromBeginning, isReadOnly, dialect }: SqlRunOptions): Step[] {
  const properties = new Map<string, string>([["auto.offset.reset", fromBeginning ? "earliest" : "latest"]]);
  if (dialect !== undefined) properties.set(dialectSetting, dialect);
  const variables = new Map<string, string>();
  const inputs = new SqlStatementSplitter(() => sessionDialectOf(properties)).split(statements);
  let refusalOfMore: StartError | undefined;
  return Array.from(inputs, ({ margin, text: written }, index) => {
    if (index === statementsMax)
      throw new StartError(
        `The console runs at most ${statementsMax} statements at once. Use samsa sql --file for more.`,
      );
    if (refusalOfMore !== undefined) throw refusalOfMore;
    const lines = margin.split("\n");
    const refusal = (reason: string) =>
      new StartError(`Line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${reason}`);
    // ksqlDB requires the semicolon. The line feed ends a comment.
    const text = `${margin}${written}${written.endsWith(";") ? "" : "\n;"}`;
    const syntax = { dialect: dialectNameOf(properties) };
    const [statement, ...others] = parseStatements(substituteVariables(text, variables, syntax), syntax);
    if (statement === undefined || others.length > 0)
      throw refusal("The value of a variable must not end the statement or add another one.");
    const { type } = statement;
    if (type === "run script" || type === "spool") throw refusal("RUN SCRIPT and SPOOL only work in samsa sql.");
    if (isReadOnly && !readingTypes.has(type) && !changesSession(statement))
      throw refusal("This console is read-only.");
    if (queryTypes.has(type))
      refusalOfMore = refusal("SELECT and PRINT must be the last statement. Select a statement to run it alone.");
    if (type === "set" && statement.scope === "session") properties.set(statement.name.value, statement.value.value);
    if (type === "unset") properties.delete(statement.name.value);
    if (type === "define") variables.set(statement.name.name.toUpperCase(), statement.value.value);
    if (type === "undefine") variables.delete(statement.name.name.toUpperCase());
    if (dialect !== undefined && dialectNameOf(properties) === undefined) properties.set(dialectSetting, dialect);
    return { text, statement, properties: new Map(properties), variables: new Map(variables) };
  });
}

async function* select(
  service: SqlRestClient,
  text: string,
  state: SessionState,
  signal: AbortSignal,
  isPush: boolean,
): AsyncGenerator<SqlOutput> {
  let postgresqlTypes: readonly string[] = [];
  for await (const messages of service.query(text, state, signal)) {
    const rows = messages.flatMap((message) => parseQueryStreamRow(message) ?? []);
    const header = getJsonField(messages[0], "header");
    const [schema, types] = [getJsonField(header, "schema"), getJsonField(header, "postgresqlTypes")];
    if (Array.isArray(types)) postgresqlTypes = types.map(String);
    if (typeof schema === "string")
      yield { kind: "columns", names: parseResultColumns(schema).map(({ title }) => title), isPush };
    if (rows.length > 0)
      yield {
        kind: "rows",
        rows: rows.map(({ values, isDeletion }) => ({
          values: values.map((value, column) => printResultValue(value, postgresqlTypes[column])),
          isDeletion,
        })),
      };
    for (const message of messages) {
      const warning = getJsonField(message, "warning");
      if (typeof warning === "string") yield { kind: "warning", text: warning };
      throwIfQueryStreamError(message);
    }
  }
}

async function* print(
  service: SqlRestClient,
  text: string,
  state: SessionState,
  signal: AbortSignal,
): AsyncGenerator<SqlOutput> {
  yield { kind: "columns", names: ["LINE"], isPush: true };
  for await (const line of service.print(text, state, signal))
    yield { kind: "rows", rows: [{ values: [JSON.stringify(line)], isDeletion: false }] };
}
