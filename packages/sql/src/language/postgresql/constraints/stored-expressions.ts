/**
 * Parses, compiles and edits the expressions of constraints, such as `price > 0` in a CHECK, which the catalogue stores
 * as texts. They are compiled over *fields*, which name the positions of a table's row.
 */

import { postgresqlDialect } from "../../../common/dialects.ts";
import type { ColumnReference, Expression } from "../../../common/parser/expression-tree.ts";
import { readTokens } from "../../../common/parser/lexer.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { TokenReader } from "../../../common/parser/token-reader.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { booleanType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { postgresqlVersion } from "../../settings/statement-version.ts";
import type { Constraint } from "../../sources/constraints.ts";
import { type DataSource, isGeneratedKey } from "../../sources/source.ts";
import { asAssigned, compileOverRow, fieldsOfRow } from "../binding/row-expressions.ts";
import { type Field, matchingName } from "../binding/scope.ts";
import { readStandardExpression, standardGrammar } from "../parser/expressions.ts";
import { allNodes } from "../parser/nodes.ts";
import { quoteName } from "../parser/words.ts";

const parsed = new Map<string, Expression>();
const parsedMax = 10_000;

function readStart(text: string, isWhole: boolean): readonly [Expression, string] {
  const read = (own: TokenReader) => {
    const found = own.withText(() => readStandardExpression(own));
    return isWhole && own.next.kind !== "end" ? own.fail() : found;
  };
  const reader = new TokenReader(text, readTokens(text, postgresqlDialect), postgresqlDialect);
  return reader.firstOf({ grammar: standardGrammar, read });
}

/** Throws SqlError. */
export function parseExpression(text: string): Expression {
  const expression = parsed.get(text) ?? readStart(text, true)[0];
  if (parsed.size === parsedMax) parsed.clear();
  parsed.set(text, expression);
  return expression;
}

/** An item of an index without its operator class and its order. */
export const leadingExpressionOf = (text: string): string => readStart(text, false)[1];

const referencesIn = (text: string): ColumnReference[] =>
  allNodes(parseExpression(text)).filter((node) => node.type === "column");

/** The names of those of the columns that it uses. */
export function columnsIn(text: string, columns: readonly { readonly name: string }[]): string[] {
  return [...new Set(referencesIn(text).flatMap(({ name }) => matchingName(columns, name)[0]?.name ?? []))];
}

export function withRenamedColumn(
  text: string,
  columns: readonly { name: string }[],
  from: string,
  to: string,
): string {
  return referencesIn(text)
    .filter(({ name }) => matchingName(columns, name)[0]?.name === from)
    .sort((one, other) => other.at.start - one.at.start)
    .reduce(
      (rest, { name: { at } }) => rest.slice(0, at.start) + quoteName(defaultSpelling(to)) + rest.slice(at.end),
      text,
    );
}

const spellingKeys: ReadonlySet<string> = new Set(["at", "token", "written", "source"]);

/** Equal for expressions over one table that differ only in their layout, their quotes and the table's name. */
export const shapeOf = (expression: Expression): string =>
  JSON.stringify(expression, (key, value: unknown) => (spellingKeys.has(key) ? undefined : value));

/** The pseudocolumns are left out, because a row gets their values only when it is stored. */
export function declaredFieldsOf(source: DataSource): (Field | undefined)[] {
  const isDeclared = ({ name }: Field): boolean =>
    !isGeneratedKey(source, name) && source.columns.some((column) => column.name === name);
  return fieldsOfRow(source).map((field) => (isDeclared(field) ? field : undefined));
}

/** It has the same value in all sessions, whatever their dialect and their time zone. */
export function compileStored(
  text: string,
  { timeZone }: Pick<Constraint, "timeZone">,
  fields: readonly (Field | undefined)[],
  context: PlanContext,
): CompiledExpression {
  const own = { ...context, version: postgresqlVersion, timeZone, castZone: undefined, keepsFunctions: false };
  return compileOverRow(parseExpression(text), fields, own);
}

export function compileCondition(...given: Parameters<typeof compileStored>): CompiledExpression {
  const [text, , , context] = given;
  const [node, value] = [parseExpression(text), compileStored(...given)];
  if (value.type === null || value.type.kind === "BOOLEAN") return asAssigned(node, value, booleanType, context);
  throw new StatementError(node, `${text} is no condition.`, "datatype_mismatch");
}
