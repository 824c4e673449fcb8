/** The three steps of a join between two tables. */
import type { TopologyBuilder } from "../../graph/topology-builder.ts";
import {
  joinedValueGetter,
  type TableJoinSide,
  tableJoinMergeOperator,
  tableTableJoinOperator,
} from "../../operators/joins/table-table-join.ts";
import { materializedValueGetter } from "../../operators/tables/table-rows.ts";
import { keyValueStore } from "../../stores/key-value-store.ts";
import { type Materialized, withDefaultTypes } from "../options.ts";
import type { TableStep } from "../table.ts";

/** Which tables must have a row for there to be a result. */
export type JoinKind = "inner" | "left" | "outer";

export function addTableJoin<Key, Left, Right, Result>(
  topology: TopologyBuilder,
  kind: JoinKind,
  [left, right]: readonly [TableStep<Key, Left>, TableStep<Key, Right>],
  joiner: (left: Left | null, right: Right | null) => Result,
  options: Materialized<Key, Result>,
): TableStep<Key, Result> {
  const { name: given, store, key = left.key, value } = options;
  const { names } = topology;
  const name = names.step("KTABLE-MERGE-", given);
  topology.meet(name, left.name, right.name);
  if (kind !== "inner") left.enableSendingOldValues(true);
  if (kind === "outer") right.enableSendingOldValues(true);
  const leftRows = left.rows();
  const rightRows = right.rows();
  const leftName = names.step("KTABLE-JOINTHIS-", given === undefined ? undefined : `${given}-join-this`);
  const rightName = names.step("KTABLE-JOINOTHER-", given === undefined ? undefined : `${given}-join-other`);
  const leftSide: TableJoinSide<Left, Right, Result> = {
    joiner,
    needsOwn: kind !== "outer",
    needsOther: kind === "inner",
  };
  const rightSide: TableJoinSide<Right, Left, Result> = {
    joiner: (own, other) => joiner(other, own),
    needsOwn: leftSide.needsOther,
    needsOther: leftSide.needsOwn,
  };
  const old = { isSent: false };
  if (store !== undefined)
    topology.addStore(store, keyValueStore(withDefaultTypes({ key, value }, `the store ${store}`, topology)), options);
  topology.addProcessor(leftName, [left.name], tableTableJoinOperator(leftSide, rightRows, old), ...rightRows.stores);
  topology.addProcessor(rightName, [right.name], tableTableJoinOperator(rightSide, leftRows, old), ...leftRows.stores);
  topology.addProcessor(
    name,
    [leftName, rightName],
    tableJoinMergeOperator(store),
    ...(store === undefined ? [] : [store]),
  );
  return {
    name,
    key,
    value,
    enableSendingOldValues() {
      left.enableSendingOldValues(true);
      right.enableSendingOldValues(true);
      old.isSent = true;
      return true;
    },
    rows: () =>
      store === undefined ? joinedValueGetter(leftSide, leftRows, rightRows) : materializedValueGetter(store),
  };
}
