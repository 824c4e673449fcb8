/** Number literals: without a point they are INT or BIGINT, with a point DECIMAL, with an exponent DOUBLE. */

import { normalizeInteger } from "@samsa/values";
import type { Literal, NumberLiteral } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { parseDecimal, typeOfDecimal } from "../../common/values/decimals.ts";
import { booleanType, doubleType, varcharType } from "../../common/values/sql-type.ts";
import { typeOfIntegerLiteral } from "./coerce.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";

export function compileLiteral(node: Literal): CompiledExpression {
  switch (node.type) {
    case "null":
      return compiledLiteral(null, null);
    case "boolean":
      return compiledLiteral(booleanType, node.value);
    case "text":
      return compiledLiteral(varcharType, node.value);
    case "number":
      return compileNumber(node, "");
  }
}

/** The sign is part of the number, since the lowest BIGINT has no positive counterpart. */
export function compileNumber(node: NumberLiteral, sign: "-" | ""): CompiledExpression {
  const text = `${sign}${node.digits}`;
  if (/e/i.test(text)) {
    const value = Number(text);
    if (!Number.isFinite(value)) throw new StatementError(node, `${text} is too large for DOUBLE.`);
    return compiledLiteral(doubleType, value);
  }
  const decimal = parseDecimal(text);
  if (decimal === undefined) throw new StatementError(node, "This number has too many digits.");
  if (text.includes(".")) return compiledLiteral(typeOfDecimal(decimal), decimal.digits);
  const type = typeOfIntegerLiteral(decimal.digits);
  if (type.kind === "DECIMAL")
    throw new StatementError(node, `${text} is too large for BIGINT. For a DECIMAL add a point: ${text}.0`);
  return compiledLiteral(type, normalizeInteger(decimal.digits));
}
