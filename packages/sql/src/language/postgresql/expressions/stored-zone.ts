/**
 * Handles time zones in the views and computed columns that a session outside UTC creates. They compute in UTC. Only
 * their casts use the zone, so anything else that depends on the zone is refused.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { partsOf } from "../../../common/values/intervals.ts";
import { isInstant, postgresqlTypes } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import { nameOfNode } from "../parser/nodes.ts";
import { cast, isUntyped } from "./conversions.ts";
import { constantOf, strict } from "./evaluation.ts";
import { findZone, instantOf, localTimeOf } from "./times.ts";
import { isLocal, types } from "./types.ts";

/** Whether the type is a `timestamptz`, or an array of them. */
export const hasInstants = (type: SqlType | null): boolean =>
  type?.kind === "ARRAY" ? hasInstants(type.items) : isInstant(type);
/** Whether the value is the text of a time without a zone, such as `2026-03-17 08:00`. */
export const lacksZone = (text: SqlValue | undefined): boolean =>
  typeof text === "string" && /^ *\d{4}[-/\d]+(?:[T ]+[\d:.]+(?: ?[ap]m)?)? *$/i.test(text);

/** Moves a value between an instant and the zone's local time, if a cast to that type needs it. */
export function shiftedFor(value: CompiledExpression, to: SqlType, zoneName: string | undefined): CompiledExpression {
  if (zoneName === undefined || to.kind === "ARRAY") return value;
  const zone = findZone(zoneName);
  const { timestamp, timestamptz } = postgresqlTypes;
  if (hasInstants(value.type) && isLocal(to)) return strict(timestamp, [value], (ms: number) => localTimeOf(ms, zone));
  if (!hasInstants(to) || !(isLocal(value.type) || value.type?.kind === "VARCHAR")) return value;
  return strict(timestamptz, [cast(value, timestamptz), value], (ms: number, given: SqlValue) =>
    value.type?.kind === "VARCHAR" && !lacksZone(given as string) ? ms : instantOf(ms, zone),
  );
}

const localClocks = ["CURRENT_DATE", "CURRENT_TIME", "LOCALTIME", "LOCALTIMESTAMP"];
const calendarFunctions = ["DATE_TRUNC", "EXTRACT", "DATE_PART", "TO_CHAR", "AGE", "DATE"];

export function requireZoneIndependence(
  node: Expression,
  operands: readonly CompiledExpression[],
  result: SqlType | null,
  zone: string,
): void {
  if (!dependsOnZone(node, operands, result)) return;
  throw conditionError(
    "feature_not_supported",
    `This depends on the session's TimeZone ${zone}, but views and computed columns are in UTC. Write (value AT TIME ZONE '${zone}') for the local time of a timestamptz, or SET TIME ZONE 'UTC'.`,
  );
}

/** Must never find more cases than today: stored statements are planned again, and would then be refused. */
function dependsOnZone(node: Expression, operands: readonly CompiledExpression[], result: SqlType | null): boolean {
  const name = nameOfNode(node);
  const readsInstants = operands.some(({ type }) => hasInstants(type));
  if (localClocks.includes(name)) return true;
  if (/^(?:cast|struct|JSON.*|CONCAT.*)$/.test(name) || (!readsInstants && !hasInstants(result))) return false;
  if (name === "TIMEZONE") return false;
  if (name === "MAKE_TIMESTAMPTZ" && result?.variant === "timestamptz" && operands.length === 6) return true;
  if (name === "TO_TIMESTAMP") return operands.length > 1;
  if (operands.some((each) => isLocal(each.type) || lacksZone(constantOf(each)))) return true;
  if (calendarFunctions.includes(name)) return operands.length < 3 && constantOf(operands[0]) !== "epoch";
  if (!/^[+-]$|GENERATE_SERIES/.test(name) || !hasInstants(result)) return false;
  // A day has 23 or 25 hours when the clocks change.
  return operands.some((each) => {
    const interval = hasInstants(each.type) ? null : constantOf(cast(each, types.interval));
    return (
      interval === undefined || (interval !== null && (partsOf(interval).days !== 0 || partsOf(interval).months !== 0))
    );
  });
}

/** Unlike `dependsOnZone`, it also finds casts. */
export function usesZone(node: Expression, values: readonly CompiledExpression[], result: SqlType | null): boolean {
  if (dependsOnZone(node, values, result)) return true;
  const name = nameOfNode(node);
  if (name === "TIMEZONE") return values[1]?.type?.kind === "DATE";
  if (values.some(({ type }) => hasInstants(type)))
    return (
      (name === "cast" && isLocal(result)) ||
      (result?.kind === "VARCHAR" && /^(?:cast|\|\||CONCAT.*|.*JSON.*)$/.test(name))
    );
  const isLocalValue = (value: CompiledExpression): boolean =>
    isLocal(value.type) || (isUntyped(value) && lacksZone(constantOf(value)));
  return name === "cast" && hasInstants(result) && values.some(isLocalValue);
}
