/**
 * Turns a relational plan into a dataflow, the tree of nodes that runs it. The nodes are built from the result down, so
 * that each has only the columns that are needed above it (its `Demand`). A repartition is placed wherever rows must
 * meet in one task, and rows that are late for the watermark are dropped in the task that reads their source.
 *
 * Operators pass changes, as in DBSP (Budiu and others, 2023). A change is a row with a weight: 1 inserts the row, and
 * -1 retracts it. The general operators with state are `aggregate.ts`, `join.ts` and `ordered.ts`. DISTINCT and set
 * operations are aggregates, subqueries are joins, and LIMIT and sessions are ordered partitions. `combine.ts`,
 * `first-rows.ts` and `sessions.ts` only save work.
 *
 * - State is stored in pages, since a changelog record and a write to disk cost far more than an entry. Operators
 *   process their groups in the order of their keys, so each page is read once in a commit.
 * - An operator yields after a few results, not after a few inputs. In a consistent view, an operator with many results
 *   leaves the rest to the next transaction (`storage/stores/backlog.ts`).
 */

import type { StandardPlan } from "../../language/postgresql/plan-query.ts";
import { areFixedByKey, followsClock } from "../../language/postgresql/relations/facts.ts";
import type { Relation } from "../../language/postgresql/relations/relation.ts";
import { type Column, distinctColumns } from "../../language/postgresql/relations/scalar.ts";
import { nodesMax, tooManyNodesError } from "../../language/postgresql/relations/traverse.ts";
import { aggregateFlow } from "./aggregate-flow.ts";
import { clockExtendFlow, clockFilterFlow } from "./clock-flow.ts";
import { timeSignature } from "./fingerprint.ts";
import { type Demand, type Flow, type FlowContext, indexIn, namesOf, timeIndex } from "./flow.ts";
import { joinFlow } from "./join-flow.ts";
import { withLookups } from "./lookup-plan.ts";
import type { RepartitionNode } from "./nodes.ts";
import { finalRowsOperator } from "./operators/final-rows.ts";
import { type ResultKey, resultRowsOperator } from "./operators/result-rows.ts";
import { orderedFlow } from "./ordered-flow.ts";
import { expandFlow, extendFlow, filterFlow, renameFlow, scanFlow, unionFlow } from "./row-flows.ts";
import { SharedFlows } from "./shared-flows.ts";

export interface ViewDataflow {
  /** The node for the view's topic. A row has the fields, their scales, and then the remaining columns of the key. */
  readonly root: RepartitionNode;
  readonly key: readonly number[];
  /** Undefined if the rows are only in the topic. */
  readonly storedBy: ResultKey | undefined;
}

/**
 * Builds the nodes of a query that runs in one process and returns `columns`. Fills `flows` with each relation's flow.
 */
export function buildQueryDataflow(
  plan: StandardPlan,
  columns: readonly Column[],
  flows?: Map<Relation, Flow>,
): RepartitionNode {
  return resultNode(buildFlow(plan, { columns, times: [] }, 1, flows).flow.project(columns));
}

/** A view whose rows only accumulate needs no store, unless they can be looked up by a key and no window bounds them. */
export function storesResult({ isAppendOnly, isStored, final, fields }: StandardPlan): boolean {
  return isStored === true || !isAppendOnly || (final === undefined && fields.some(({ isKey }) => isKey));
}

export function buildViewDataflow(plan: StandardPlan, partitions: number): ViewDataflow {
  const { relation, fields, key, final } = plan;
  const times = final === undefined ? [] : [final];
  const outputs = [...fields.map(({ column }) => column), ...fields.flatMap(({ scale }) => scale ?? [])];
  const layout = [...outputs, ...distinctColumns(key, times).filter((column) => !outputs.includes(column))];
  const indexOf = indexIn({ layout });
  const { context, flow: rows } = buildFlow(plan, { columns: layout, times }, partitions);
  let flow = rows.project(layout);
  let storedBy: ResultKey | undefined;
  if (final !== undefined && !relation.isAppendOnly) {
    const closing = timeIndex(flow, relation, final);
    if (flow.partitionedBy.length === 0) flow = flow.together(key, context);
    flow = flow.withOperator(layout, {
      text: "EMIT FINAL",
      state: { kind: "final", keeps: "all rows until their window closes" },
      signature: timeSignature(closing),
      create: (own) => finalRowsOperator(closing, own),
    });
  }
  if (storesResult(plan)) {
    // A lookup finds the task by the key. Without lookups it is enough that the rows of a key stay in one task.
    const stays =
      !fields.some(({ isKey }) => isKey) && flow.partitionedBy.some((by) => areFixedByKey(by, key, relation));
    if (!stays) flow = flow.together(key, context);
    const [by = []] = stays ? [] : flow.partitionedBy;
    const resultKey = {
      partitionBy: by.map(indexOf),
      others: key.filter((column) => !by.includes(column)).map(indexOf),
    };
    storedBy = resultKey;
    flow = flow.withOperator(layout, {
      text: key.length === 0 ? "RESULT" : `RESULT BY ${namesOf(key)}`,
      state: { kind: "result", keeps: "the view's rows" },
      signature: [resultKey.partitionBy, resultKey.others],
      storedBy: [...resultKey.partitionBy, ...resultKey.others],
      create: (own) => resultRowsOperator(resultKey, own, { reportsDuplicates: plan.keyNeedsConstraint }),
    });
  }
  const root = resultNode(flow);
  return { root: plan.isShared ? withLookups(root) : root, key: key.map(indexOf), storedBy };
}

function resultNode({ branches }: Flow): RepartitionNode {
  return { type: "repartition", text: "", inputs: branches, partitions: 1, groupOf: () => "" };
}

function buildFlow(
  plan: StandardPlan,
  demand: Demand,
  partitions: number,
  flows?: Map<Relation, Flow>,
): { readonly context: FlowContext; readonly flow: Flow } {
  const shared = plan.isOneTask ? new SharedFlows(plan.twins) : undefined;
  if (shared !== undefined) {
    createContext(plan, 1, shared).flowOf(plan.relation, demand);
    shared.forgetNodes();
  }
  const context = createContext(plan, shared ? 1 : partitions, shared, flows);
  return { context, flow: context.flowOf(plan.relation, demand) };
}

function createContext(
  plan: StandardPlan,
  partitions: number,
  shared: SharedFlows | undefined,
  flows?: Map<Relation, Flow>,
): FlowContext {
  let count = 0;
  const ownDemand = (relation: Relation, { columns, times }: Demand): Demand => {
    if (++count > nodesMax) throw tooManyNodesError(plan);
    return {
      columns: distinctColumns(columns).filter((column) => relation.columns.includes(column)),
      times: distinctColumns(times).filter((column) => relation.times.has(column)),
    };
  };
  const belowLateRows: FlowContext = {
    partitions,
    sharesNodes: false,
    flowOf: (relation, demand) => flowOf(relation, ownDemand(relation, demand), belowLateRows),
  };
  const context: FlowContext = {
    partitions,
    sharesNodes: shared !== undefined,
    flowOf(relation, given) {
      const { columns, times } = ownDemand(relation, given);
      if (times.length === 0 || !runsWithSource(relation)) {
        const build = (demand: Demand): Flow => flowOf(relation, demand, context);
        const own = shared?.flowOf(relation, { columns, times }, build) ?? build({ columns, times });
        flows?.set(relation, own);
        return own;
      }
      // Only the source's task knows the time of a row's own partition, which is the same in every replay.
      const flow = belowLateRows.flowOf(relation, { columns: [...columns, ...times], times });
      return flow.withoutLateRows(
        times.map((column) => timeIndex(flow, relation, column)),
        `DROP LATE ROWS BY ${namesOf(times)}`,
      );
    },
  };
  return context;
}

function runsWithSource(relation: Relation): boolean {
  const { type } = relation;
  return (
    type === "scan" || ((type === "extend" || type === "filter" || type === "expand") && runsWithSource(relation.input))
  );
}

function flowOf(relation: Relation, demand: Demand, context: FlowContext): Flow {
  switch (relation.type) {
    case "scan":
      return scanFlow(relation, demand, context);
    case "extend":
      return (followsClock(relation) ? clockExtendFlow : extendFlow)(relation, demand, context);
    case "rename":
      return renameFlow(relation, demand, context);
    case "filter":
      return (followsClock(relation) ? clockFilterFlow : filterFlow)(relation, demand, context);
    case "expand":
      return expandFlow(relation, demand, context);
    case "union":
      return unionFlow(relation, demand, context);
    case "aggregate":
      return aggregateFlow(relation, demand, context);
    case "join":
      return (followsClock(relation) ? clockFilterFlow : joinFlow)(relation, demand, context);
    case "ordered":
      return orderedFlow(relation, demand, context);
  }
}
