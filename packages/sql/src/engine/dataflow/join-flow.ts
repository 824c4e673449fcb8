/**
 * Builds the dataflow node of a join, and tells `JoinOperator` how to store the rows of each side. The equalities are
 * the join's key, which chooses the task. The first inequality gives the order of a key's stored rows, so that a change
 * scans only a range. For example, `a.id = b.id AND b.t BETWEEN a.t - 1 AND a.t + 1` stores b by `id`, then `t`.
 *
 * A side's *release* says when the watermark has passed a row for good, so that the row can be deleted. A *mark* join
 * returns each left row once, with a boolean that says whether the row has a match.
 */

import {
  completeSides,
  type JoinRelease,
  type JoinSide,
  releaseOf,
  sidesOf,
} from "../../language/postgresql/relations/join-facts.ts";
import type { Join } from "../../language/postgresql/relations/relation.ts";
import {
  type Column,
  columnComparison,
  isEquality,
  isSubset,
  labelOf,
} from "../../language/postgresql/relations/scalar.ts";
import { scalarSignature, timeSignature } from "./fingerprint.ts";
import { canFail, type Demand, evaluator, Flow, type FlowContext, indexIn, isSameList } from "./flow.ts";
import type { OperatorContext, OperatorNode, Signature } from "./nodes.ts";
import { type JoinBound, type JoinInput, JoinOperator, type JoinOptions, type ReleaseUnit } from "./operators/join.ts";
import { smallJoin } from "./operators/small-state.ts";

type Pair<Item> = readonly [Item, Item];

const exactKinds: readonly string[] = ["INT", "BIGINT", "DATE", "TIMESTAMP", "VARCHAR"];
const kindNames = { inner: "JOIN", left: "LEFT JOIN", full: "FULL JOIN", mark: "SEMI JOIN" } as const;

export function joinFlow(join: Join, demand: Demand, context: FlowContext): Flow {
  const { kind, comparisons, mark } = join;
  const sides = sidesOf(join);
  const releases = both(sides, releaseOf);
  const needed = [...demand.columns, ...join.conditions.flatMap(({ inputs }) => inputs)];
  const columns = [...needed, ...comparisons.flatMap(({ left, right }) => [left, right])];
  const times = [...demand.times, ...releases.flatMap((release) => release?.reliesOn ?? [])];
  const keys = both(sides, (side) => side.comparisons.filter(isEquality).map(({ left }) => left));
  const given = both(sides, ({ own }) => context.flowOf(own, { columns, times }).narrow(columns));
  const isSingle = context.partitions === 1 || keys[0].length === 0 || given.every((flow) => isPartitionedBy(flow, []));
  const flows = both(given, (flow, side) => {
    const by = isSingle ? [] : keys[side];
    return isPartitionedBy(flow, by) ? flow : flow.repartition(by, context);
  });
  const joined = { layout: flows.flatMap(({ layout }) => layout) };
  const conditions = [...comparisons.filter((each) => !isEquality(each)).map(columnComparison), ...join.conditions];
  const inputs = both(sides, (side, index) =>
    joinInput(side, flows[index], releases[index], kind === "inner" ? needed : columns),
  );
  const texts = [...comparisons.map(columnComparison), ...join.conditions].map(labelOf);
  const conditionsFor = (own: Pick<OperatorContext, "report">) =>
    conditions.map((each) => evaluator(each, joined, own));
  const optionsOf = (own: OperatorContext): JoinOptions => ({
    kind,
    sides: withSharedWindow(inputs),
    conditions: conditionsFor(own),
  });
  const node: OperatorNode = {
    type: "operator",
    text: `${kindNames[kind]} ON ${texts.join(" AND ") || "TRUE"}`,
    inputs: flows.flatMap(({ branches }) => branches),
    state: { kind: "join", keeps: keptRows(releases) },
    signature: [
      kind,
      withSharedWindow(inputs).map(inputSignature),
      conditions.map((each) => scalarSignature(each, indexIn(joined))),
    ],
    canFail: join.conditions.some(canFail),
    join: { kind, sides: inputs, conditionsFor },
    create: (own) => new JoinOperator(optionsOf(own), own),
    // The in-memory join of a small SELECT cannot search by an inequality. Only the stored rows are sorted.
    createSmall:
      kind !== "full" && comparisons.every(isEquality) ? (own) => smallJoin(optionsOf(own), own.emit) : undefined,
  };
  const layout = kind === "mark" ? [...flows[0].layout, mark as Column] : joined.layout;
  return new Flow([node], layout, isSingle ? [[]] : keys.slice(0, completeSides[kind]));
}

/** `needed` are the columns that matter beyond the comparisons. */
function joinInput(
  { own, comparisons }: JoinSide,
  flow: Flow,
  release: JoinRelease | undefined,
  needed: readonly Column[],
): JoinInput {
  const indexOf = indexIn(flow);
  const ranges = comparisons.filter((each) => !isEquality(each));
  const [first] = ranges;
  const boundOf = (sign: "<" | ">"): JoinBound | undefined =>
    ranges.flatMap(({ operator, left, right }) => {
      const offset = operator.startsWith(sign) ? distance(right, first?.right as Column) : undefined;
      return offset === undefined ? [] : [{ index: indexOf(left), offset }];
    })[0];
  const moving = ranges.length === 1 && !needed.includes(first?.left as Column) ? first?.left : undefined;
  const keys = comparisons.filter(isEquality).map(({ left }) => left);
  const unitOf = (bound: Column): ReleaseUnit =>
    keys.includes(bound) ? "key" : first !== undefined && distance(first.left, bound) !== undefined ? "range" : "row";
  const unique = own.isAppendOnly ? own.keys.find((key) => isSubset(key, flow.layout)) : undefined;
  // A stored row's key has these values already, so `identity` omits them. Equal values of other types can still
  // differ, as 0 and -0 do.
  const known = [...keys, first?.left].filter((column) => exactKinds.includes(column?.type.kind ?? ""));
  return {
    width: flow.layout.length,
    keys: keys.map(indexOf),
    required: comparisons
      .filter(({ operator }) => operator !== "IS NOT DISTINCT FROM")
      .map(({ left }) => indexOf(left)),
    sortedBy: first && indexOf(first.left),
    lowest: boundOf("<"),
    highest: boundOf(">"),
    besideBound: moving && flow.layout.filter((column) => column !== moving).map(indexOf),
    release: release && { index: indexOf(release.bound), lagMs: release.lagMs, unit: unitOf(release.bound) },
    identity: (unique ?? flow.layout).filter((column) => !known.includes(column)).map(indexOf),
  };
}

function inputSignature({ keys, required, sortedBy, identity, release, window }: JoinInput): Signature {
  return [keys, required, sortedBy, identity, release?.unit, timeSignature(release), timeSignature(window)];
}

function withSharedWindow(inputs: Pair<JoinInput>): Pair<JoinInput> {
  const [one, other] = both(inputs, ({ keys, release }) => keys.indexOf(release?.index ?? -1));
  if (one < 0 || one !== other) return inputs;
  const lagMs = Math.max(...inputs.map(({ release }) => release?.lagMs ?? 0));
  return both(inputs, (input) => ({
    ...input,
    release: undefined,
    window: { index: input.keys[one] as number, lagMs },
  }));
}

/** Returns `to - from` if that is a constant, as for the two ends of `BETWEEN t - 1 AND t + 1`. */
function distance(from: Column, to: Column): number | undefined {
  if (from === to) return 0;
  const [one, other] = both([from, to], (column) => column.definition?.shift ?? { column, ms: 0 });
  const isWhole = [from, to].every(({ type }) => type.kind === one.column.type.kind);
  return isWhole && one.column === other.column ? other.ms - one.ms : undefined;
}

function keptRows([left, right]: Pair<JoinRelease | undefined>): string {
  if (left !== undefined && right !== undefined) return "rows until the watermark has passed them";
  return left === right ? "all rows" : `all rows of its ${left === undefined ? "first" : "second"} input`;
}

function isPartitionedBy({ partitionedBy }: Flow, columns: readonly Column[]): boolean {
  return partitionedBy.some((each) => isSameList(each, columns));
}

function both<Item, Result>(pair: Pair<Item>, map: (item: Item, side: 0 | 1) => Result): Pair<Result> {
  return [map(pair[0], 0), map(pair[1], 1)];
}
