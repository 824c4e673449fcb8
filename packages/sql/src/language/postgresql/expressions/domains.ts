/** A domain is a type with constraints, from CREATE DOMAIN. A cast to a domain, or to an array of one, checks them. */

import type { DataType } from "../../../common/parser/data-types.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { lenient } from "./evaluation.ts";

/** `value` has the base type already. */
export function inDomain(value: CompiledExpression, type: DataType, context: CompilerContext): CompiledExpression {
  const check = checkOf(type, context);
  if (check === undefined || value.type === null) return value;
  return lenient(value.type, [value], ([given = null]) => {
    check(given);
    return given;
  });
}

function checkOf(type: DataType, context: CompilerContext): ((value: SqlValue) => void) | undefined {
  if (type.type === "own") return context.findDomainCheck?.(type.name);
  const ofItem = type.type === "ARRAY" ? checkOf(type.items, context) : undefined;
  return (
    ofItem &&
    ((items) => {
      for (const item of (items ?? []) as readonly SqlValue[]) ofItem(item);
    })
  );
}
