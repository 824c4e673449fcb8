/**
 * A query over the imported tables of a database should have that database's results. Some of its settings, such as
 * `datestyle`, are not followed here. So an expression is refused if such a setting has an unusual value, and would
 * change the expression's result. Each test gets one compiled node, with its operands and the type of its result.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { isInterval, mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { nameOfNode } from "../parser/nodes.ts";
import { constantOf } from "./evaluation.ts";
import { usesZone } from "./stored-zone.ts";
import { hasDate, typeName, types } from "./types.ts";

interface Use {
  readonly node: Expression;
  readonly name: string;
  readonly operands: readonly CompiledExpression[];
  readonly result: SqlType | null;
}

type Test = (use: Use) => boolean;

const hasTypeOf = ({ operands, result }: Use, test: (type: SqlType | null) => boolean): boolean =>
  test(result) || operands.some(({ type }) => test(type));
const hasConstant = ({ operands }: Use, pattern: RegExp): boolean =>
  operands.map(constantOf).some((each) => typeof each === "string" && pattern.test(each));

/** Whether it makes a text of such a value. */
function printing(test: (type: SqlType) => boolean, { isInJson = true } = {}): Test {
  const has = (type: SqlType): boolean => mapScalarSqlTypes(type, (each) => (test(each) ? types.text : each)) !== type;
  return ({ name, operands, result }) =>
    result?.kind === "VARCHAR" &&
    (typeName(result) === "json" ? isInJson : /^(?:cast|\|\||CONCAT.*|FORMAT|ARRAY_TO_STRING|QUOTE_.*)$/.test(name)) &&
    operands.some(({ type }) => type !== null && has(type));
}

/** Whether it formats a number or a time with one of these patterns. One that is no constant can have any. */
function formatting(pattern: RegExp, kinds: RegExp): Test {
  return ({ name, operands: [value, format] }) =>
    (name === "TO_NUMBER" ? kinds.test("DECIMAL") : name === "TO_CHAR" && kinds.test(value?.type?.kind ?? "")) &&
    pattern.test(String((format && constantOf(format)) ?? "LDGTM"));
}

const numberKinds = /INT|DECIMAL|DOUBLE/;
const likeEnglish = /^(?:C|POSIX|en[_-]US)(?:\.[\w-]+)?$/;

/** The name of a setting, the values that change nothing, and what the others change. */
const settings: readonly (readonly [name: string, supported: RegExp, isAffected: Test])[] = [
  ["datestyle", /^ISO, \w+$/, printing(hasDate, { isInJson: false })],
  ["datestyle", /^\w+, MDY$/, (use) => hasTypeOf(use, hasDate) && hasConstant(use, /^ *\d\d?[-/.]\d\d?[-/.]\d/)],
  ["intervalstyle", /^postgres$/, printing(isInterval)],
  ["extra_float_digits", /^[123]$/, printing(({ kind }) => kind === "DOUBLE")],
  ["bytea_output", /^hex$/, printing(({ kind }) => kind === "BYTES")],
  ["lc_numeric", likeEnglish, formatting(/[DG]/i, numberKinds)],
  ["lc_monetary", /^(?:C|POSIX)(?:\.[\w-]+)?$/, formatting(/(?<!P)L/i, numberKinds)],
  ["lc_time", likeEnglish, formatting(/TM/i, /DATE|TIME/)],
  [
    "timezone_abbreviations",
    /^Default$/,
    (use) => hasTypeOf(use, hasDate) && hasConstant(use, /(?:^|[\d ])(?!UTC)[A-Z]{2,3}T$/),
  ],
  [
    "transform_null_equals",
    /^off$/,
    ({ node }) => node.type === "infix" && node.operator === "=" && [node.left.type, node.right.type].includes("null"),
  ],
  [
    "array_nulls",
    /^on$/,
    (use) => hasTypeOf(use, (type) => type?.kind === "ARRAY") && hasConstant(use, /^ *\{.*\bnull\b/is),
  ],
  ["standard_conforming_strings", /^on$/, ({ node }) => node.type === "text" && node.value.includes("\\")],
  [
    "quote_all_identifiers",
    /^off$/,
    (use) => use.name === "QUOTE_IDENT" || (use.name === "FORMAT" && hasConstant(use, /%[^%]*I/)),
  ],
];

export function requireSupportedSettings(
  node: Expression,
  operands: readonly CompiledExpression[],
  result: SqlType | null,
  { database = {}, lacksZone }: Pick<CompilerContext, "database" | "lacksZone">,
): void {
  if (lacksZone && usesZone(node, operands, result))
    throw conditionError(
      "feature_not_supported",
      `This depends on the database's time zone, which is ${database.timezone}. Choose one with SET TIME ZONE or AT TIME ZONE.`,
    );
  for (const [name, supported, isAffected] of settings) {
    const value = database[name];
    if (value !== undefined && !supported.test(value) && isAffected({ node, name: nameOfNode(node), operands, result }))
      throw conditionError(
        "feature_not_supported",
        `This depends on the database's setting ${name}, whose value '${value}' is not supported.`,
      );
  }
}
