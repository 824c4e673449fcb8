/** For tests: calls an aggregate function as a query does. */

import { resolveType } from "../common/values/resolve-type.ts";
import type { SqlType } from "../common/values/sql-type.ts";
import type { Row, SqlValue } from "../common/values/sql-value.ts";
import { FunctionRegistry } from "../language/expressions/calls/registry.ts";
import { builtInFunctions } from "../language/functions/built-in.ts";
import type { Aggregator } from "../language/functions/sql-function.ts";
import { planAggregateCall as plannedCall } from "../language/planning/plan-calls.ts";
import type { PlanContext } from "../language/planning/plan-context.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { rowValueType } from "../storage/formats/row-bytes.ts";
import { parseFormatColumns } from "./parse-columns.ts";

let nowMs = 1_000;
const clock = { nowMs: () => nowMs++ } as Parameters<typeof builtInFunctions>[0]["clock"];
const random = {} as Parameters<typeof builtInFunctions>[0]["random"];
const functions = new FunctionRegistry(builtInFunctions({ clock, random }));

export interface TestAggregate {
  readonly type: SqlType;
  readonly canSubtract: boolean;
  /** Serializes the state after each step, as stores do. */
  readonly add: (rows: readonly Row[], state?: SqlValue) => SqlValue;
  readonly subtract: (rows: readonly Row[], state: SqlValue) => SqlValue;
  readonly merge: (one: SqlValue, other: SqlValue) => SqlValue;
  readonly result: (state: SqlValue) => SqlValue;
}

/** For example `SUM(v)` over the columns `v INT`. */
export function compileTestAggregate(text: string, columns: string): TestAggregate {
  const slots = parseFormatColumns(columns);
  const [statement] = parseStatements(`SELECT ${text} FROM s;`);
  const item = statement?.type === "select" ? statement.items[0] : undefined;
  if (item?.type !== "value" || item.value.type !== "call") throw new Error(`no call: ${text}`);
  const scope: Parameters<typeof plannedCall>[1] = {
    column({ name }) {
      const index = slots.findIndex((slot) => slot.name === name.name);
      return { index, type: slots[index]?.type ?? { kind: "INT" } };
    },
    known: () => undefined,
  };
  const context: PlanContext = {
    functions,
    version: 3,
    resolveType: (type) => resolveType(type, new Map()),
    source: () => fail("no source is read"),
  };
  const { type, arguments: values, aggregator } = plannedCall(item.value, scope, context);
  const changed = (state: SqlValue, rows: readonly Row[], change: Aggregator<SqlValue, SqlValue[]>["add"]) =>
    rows.reduce<SqlValue>((before, row) => {
      const after = change(before, ...values.map(({ evaluate }) => evaluate(row)));
      return rowValueType.decode(Buffer.from(rowValueType.encode([after])))[0] ?? null;
    }, state);
  const { add, subtract, merge, result } = aggregator;
  return {
    type,
    canSubtract: subtract !== undefined,
    add: (rows, state = aggregator.initial()) => changed(state, rows, add),
    subtract: (rows, state) => changed(state, rows, subtract ?? (() => fail(`${text} cannot take rows back`))),
    merge,
    result,
  };
}

function fail(reason: string): never {
  throw new Error(reason);
}
