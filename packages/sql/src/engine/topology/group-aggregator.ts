/**
 * Runs all aggregate functions of a query in ksqlDB's language on the rows of a group. Errors, and values that a
 * function could not compute exactly (*losses*), go to the query's processing log.
 */

import { messageOf } from "@samsa/env";
import type { Row } from "../../common/values/sql-value.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import type { AggregateCall } from "../../language/planning/plan-nodes.ts";
import { logValueLosses, type ProcessingLog } from "../records/graph-context.ts";

export const nullGroupKeyReason = "a GROUP BY value is NULL";

/** The state of a group is a row with the state of each call. */
export interface GroupAggregator {
  readonly initial: () => Row;
  readonly add: (states: Row, values: Row) => Row;
  readonly subtract: (states: Row, values: Row) => Row;
  readonly merge: (one: Row, other: Row) => Row;
  readonly results: (states: Row) => Row;
}

/** `values` has the arguments of all calls, one after the other. A call that fails keeps its state unchanged. */
export function createGroupAggregator(calls: readonly AggregateCall[], log: ProcessingLog): GroupAggregator {
  const changing =
    (what: "add" | "subtract") =>
    (states: Row, values: Row): Row => {
      let from = 0;
      return calls.map(({ text, aggregator, arguments: { length } }, index) => {
        const own = values.slice(from, from + length);
        from += length;
        const state = states[index] ?? null;
        takeValueLosses();
        try {
          const changed = aggregator[what]?.(state, ...own) ?? null;
          logValueLosses(text, log);
          return changed;
        } catch (error) {
          log({ doing: `evaluating ${text}`, reason: messageOf(error) });
          return state;
        }
      });
    };
  return {
    initial: () => calls.map(({ aggregator }) => aggregator.initial()),
    add: changing("add"),
    subtract: changing("subtract"),
    merge: (one, other) =>
      calls.map(({ aggregator, text }, index) => {
        takeValueLosses();
        const merged = aggregator.merge(one[index] ?? null, other[index] ?? null);
        logValueLosses(text, log);
        return merged;
      }),
    results: (states) =>
      calls.map(({ aggregator, text }, index) => {
        try {
          const reason = aggregator.misfit?.(states[index] ?? null);
          if (reason !== undefined) log({ doing: `evaluating ${text}`, reason });
          return aggregator.result(states[index] ?? null);
        } catch (error) {
          log({ doing: `evaluating ${text}`, reason: messageOf(error) });
          return null;
        }
      }),
  };
}
