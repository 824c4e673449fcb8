/** Finds the operands that an expression turns into text or JSON, and gives them the texts that PostgreSQL has. */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { postgresqlTypes } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { directOperandsOf, nameOfNode, resultsOfCase } from "../parser/nodes.ts";
import { hasDate, typeName, types } from "./types.ts";

type Compile = (operand: Expression) => CompiledExpression;

const jsonBuilders = /^(?:JSONB?_BUILD_(?:ARRAY|OBJECT)|TO_JSONB?)$/;
const textBuilders: readonly string[] = ["CONCAT", "CONCAT_WS", "FORMAT"];
const moneyOperations: readonly string[] = ["+", "-", "*", "case", "COALESCE", "NULLIF", "GREATEST", "LEAST"];

/** Returns text or JSON if the node prints its operands. */
export function printedTypeOf(node: Expression, compile: Compile): SqlType | undefined {
  if (node.type === "call" && jsonBuilders.test(node.name.name)) return postgresqlTypes.json;
  const isText =
    (node.type === "call" && textBuilders.includes(node.name.name)) ||
    (node.type === "cast" && node.to.type === "postgresql" && /^(?:text|(?:var|bp)?char)$/.test(node.to.name)) ||
    (node.type === "cast" && node.to.type === "VARCHAR") ||
    (node.type === "infix" &&
      node.operator === "||" &&
      directOperandsOf(node).some((operand) => typeName(compile(operand).type) === "text"));
  return isText ? types.text : undefined;
}

/** Returns the printed operands whose text depends on `isPrinted`, with that flag. */
export function flaggedOperandsOf(
  node: Expression,
  compile: Compile,
  { database }: CompilerContext,
): (readonly [Expression, CompiledExpression])[] {
  if (printedTypeOf(node, compile) === undefined) return [];
  return directOperandsOf(node).flatMap((operand) => {
    const value = compile(operand);
    const item = value.type?.kind === "ARRAY" ? value.type.items : value.type;
    if (item === null || !(item.databaseType !== undefined || hasDate(item))) return [];
    if (item.databaseType === "money" && !/^(?:C|en_US)\b/.test(database?.lc_monetary ?? "C"))
      throw conditionError(
        "feature_not_supported",
        "The text of money is not supported with the database's lc_monetary. Cast the value to numeric first.",
      );
    const printed: SqlType = { ...item, isPrinted: true };
    const type: SqlType = value.type?.kind === "ARRAY" ? { ...value.type, items: printed } : printed;
    return [[operand, { ...value, type }] as const];
  });
}

/** A sum, a multiple or a choice of `money` is `money`. A result with more decimals stays a number. */
export function keepingMoney(node: Expression, result: CompiledExpression, compile: Compile): CompiledExpression {
  const { type } = result;
  if (type?.kind !== "DECIMAL" || type.scale !== 2 || !moneyOperations.includes(nameOfNode(node))) return result;
  const operands = node.type === "case" ? resultsOfCase(node) : directOperandsOf(node);
  const isMoney = operands.some((operand) => compile(operand).type?.databaseType === "money");
  return isMoney ? { ...result, type: { ...type, databaseType: "money" } } : result;
}
