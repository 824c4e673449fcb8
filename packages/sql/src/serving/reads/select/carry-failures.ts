/**
 * Rewrites the plan of a SELECT so that it fails only for errors that its result needs. Operators also compute values
 * that the result does not need. For example, a subquery with `1 / n` is computed for all groups, although the outer
 * query may never use the group where `n` is 0. So errors become values, called *failures*, which later nodes can drop.
 *
 * A row whose condition has failed is kept, with the failure in an added column, the row's *taint*. Whatever depends on
 * a tainted row gets that failure too.
 *
 * Invariant: a result without any failure is the same whatever the failed values would have been.
 */

import { booleanType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type Accumulator, foldOf } from "../../../language/postgresql/functions/accumulator.ts";
import { extend, rename, withColumns } from "../../../language/postgresql/relations/build.ts";
import { isUniqueKey } from "../../../language/postgresql/relations/dependencies.ts";
import { withFacts } from "../../../language/postgresql/relations/facts.ts";
import type {
  Aggregate,
  AggregateCall,
  Expand,
  Join,
  Ordered,
  Relation,
  SortColumn,
  Union,
  WindowCall,
} from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  columnComparison,
  columnScalar,
  computedScalar,
  constantScalar,
  type IndexOf,
  isEquality,
  type Scalar,
} from "../../../language/postgresql/relations/scalar.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { compileOverFailures, errorOfFailure, firstFailureIn, isFailure, orFailure } from "./failures.ts";
import { leastRank, withFailures } from "./window-failures.ts";

export interface Carried {
  readonly relation: Relation;
  /** A failure in one of these columns means that the row may not exist. */
  readonly taints: readonly Column[];
}

/** An error in a node with this text is certainly needed. */
export const neededFailureText = "a needed value";

/** Aggregates to the smallest text, so "" wins over all failures. */
const leastText: Accumulator = { kind: "first", keyOf: String };
const textColumn = (name: string): Column => ({ name, type: varcharType });
const present = constantScalar(booleanType, true);

const ofColumns = (type: Scalar["type"], columns: readonly Column[], compute: (values: Row) => SqlValue): Scalar =>
  computedScalar("failure", type, columns.map(columnScalar), compute);
const failureAmong = (columns: readonly Column[]): Scalar => ofColumns(varcharType, columns, firstFailureIn);

export class FailureCarrier {
  readonly #hasFailed: (text: string) => boolean;
  /** The columns that can have a failure. */
  readonly #marked = new Set<Column>();
  readonly #known = new Map<Relation, Carried>();

  /** `hasFailed` gets the text of an expression, or the name of a call's column. Other errors stay errors. */
  constructor(hasFailed: (text: string) => boolean) {
    this.#hasFailed = hasFailed;
  }

  carry(node: Relation): Carried {
    const carried = this.#known.getOrInsertComputed(node, () => this.#carryAnew(node));
    return carried;
  }

  /** A row whose sort key has failed might belong before all other rows, so it comes first, and is tainted. */
  sort(input: Carried, order: readonly SortColumn[]): Carried & { readonly order: readonly SortColumn[] } {
    const failing = this.#markedAmong(order.map(({ column }) => column));
    if (failing.length === 0) return { ...input, order };
    const [relation, column] = this.#extend(input.relation, failureAmong(failing));
    const first = { column, ...ascending, areNullsFirst: false };
    return { relation, taints: [...input.taints, column], order: [first, ...order] };
  }

  #carryAnew(node: Relation): Carried {
    if (node.type === "scan") return { relation: node, taints: [] };
    if (node.type === "union") return this.#union(node);
    if (node.type === "join") return this.#join(node, this.carry(node.left), this.carry(node.right));
    const input = this.carry(node.input);
    switch (node.type) {
      case "extend": {
        if (this.#canFail(node.definition)) this.#marked.add(node.column);
        const definition = this.#caught(node.definition);
        return { ...input, relation: withFacts({ ...node, input: input.relation, definition }) };
      }
      case "rename": {
        // Both uses of a WITH query can meet in a join, so each needs its own added columns too.
        const added = input.relation.columns.filter((column) => !node.input.columns.includes(column));
        const renamed = new Map([...node.renamed, ...added.map((column) => [column, { ...column }] as const)]);
        for (const [from, to] of renamed) if (this.#marked.has(from)) this.#marked.add(to);
        return {
          relation: rename(input.relation, renamed),
          taints: input.taints.map((each) => renamed.get(each) ?? each),
        };
      }
      case "filter": {
        const conditions = node.conditions.map((each) => this.#unlessRefuted(each));
        const relation = withFacts({ ...node, input: input.relation, conditions });
        return this.#withTaintOf(node.conditions, { ...input, relation });
      }
      case "expand":
        return this.#expand(node, input);
      case "aggregate":
        return this.#aggregate(node, input);
      case "ordered":
        return this.#ordered(node, input);
    }
  }

  #markedAmong(columns: readonly Column[]): Column[] {
    return columns.filter((column) => this.#marked.has(column));
  }

  #canFail({ text, inputs, column }: Scalar): boolean {
    return (column === undefined && this.#hasFailed(text)) || this.#markedAmong(inputs).length > 0;
  }

  /**
   * The returned scalar yields a failure instead of throwing. It has none of the facts by which rules could move it.
   */
  #caught(scalar: Scalar): Scalar {
    if (!this.#canFail(scalar)) return scalar;
    const { text, type, inputs } = scalar;
    const marked = this.#markedAmong(inputs);
    return {
      text,
      type,
      inputs,
      compile: (indexOf) => ({ type, evaluate: orFailure(compileOverFailures(scalar, marked, indexOf)) }),
    };
  }

  #unlessRefuted(condition: Scalar): Scalar {
    if (!this.#canFail(condition)) return condition;
    const holds = ([value]: Row): boolean => value === true || isFailure(value);
    const bounds = this.#markedAmong(condition.inputs).length === 0 ? condition.bounds : undefined;
    return { ...computedScalar(condition.text, booleanType, [this.#caught(condition)], holds), bounds };
  }

  #extend(input: Relation, definition: Scalar): readonly [Relation, Column] {
    const extended = extend(input, definition);
    this.#marked.add(extended[1]);
    return extended;
  }

  /** The rows of an outer join count only if none of the columns `matched` is padding. */
  #withTaintOf(conditions: readonly Scalar[], input: Carried, matched: readonly Column[] = []): Carried {
    const failing = conditions.filter((each) => this.#canFail(each)).map((each) => this.#caught(each));
    if (failing.length === 0) return input;
    const taintOf = (values: Row): SqlValue =>
      values.slice(0, matched.length).includes(null) ? null : firstFailureIn(values);
    const parts = [...matched.map(columnScalar), ...failing];
    const [relation, taint] = this.#extend(input.relation, computedScalar("failure", varcharType, parts, taintOf));
    return { relation, taints: [...input.taints, taint] };
  }

  /** Replaces the values of these columns where one of `causes` has a failure. */
  #overwrite(input: Relation, columns: readonly Column[], causes: (column: Column) => readonly Column[]): Relation {
    const renamed = new Map(columns.map((column) => [column, { ...column }]));
    let relation = rename(input, renamed);
    for (const [column, own] of renamed) {
      const all = [own, ...causes(column).map((each) => renamed.get(each) ?? each)];
      const definition = ofColumns(column.type, all, (values) => firstFailureIn(values) ?? values[0] ?? null);
      relation = withFacts({ type: "extend", input: relation, column, definition });
      this.#marked.add(column).add(own);
    }
    return relation;
  }

  /** Adds a copy of each marked column with NULL for a failure, for operators that compute with its values. */
  #withNulls(input: Relation, columns: readonly Column[]): readonly [Relation, ReadonlyMap<Column, Column>] {
    const marked = this.#markedAmong(columns);
    const withNull = ([value = null]: Row): SqlValue => (isFailure(value) ? null : value);
    const added = withColumns(
      input,
      marked.map((column) => ofColumns(column.type, [column], withNull)),
    );
    return [added.input, new Map(marked.map((column, at) => [column, added.columns[at] as Column]))];
  }

  /** For a node that any failure in these columns affects as a whole. */
  #require(input: Relation, columns: readonly Column[]): Relation {
    const marked = this.#markedAmong(columns);
    if (marked.length === 0) return input;
    const condition = computedScalar(neededFailureText, booleanType, marked.map(columnScalar), (values) => {
      const failure = firstFailureIn(values);
      if (failure !== null) throw errorOfFailure(failure);
      return true;
    });
    return withFacts({ type: "filter", input, conditions: [condition] });
  }

  #union(node: Union): Carried {
    const inputs = node.branches.map(({ input }) => this.carry(input));
    const taints = inputs.some(({ taints }) => taints.length > 0) ? [textColumn("failure")] : [];
    const withTaint = (columns: readonly Column[], own: readonly Column[]): Column[] =>
      columns.toSpliced(-1, 0, ...own);
    const branches = node.branches.map(({ columns }, at) => {
      const { relation, taints: own } = inputs[at] as Carried;
      const [input, ...taint] = taints.length > 0 ? this.#extend(relation, failureAmong(own)) : [relation];
      return { input, columns: withTaint(columns, taint) };
    });
    const columns = withTaint(node.columns, taints);
    for (const [at, column] of columns.entries())
      if (branches.some((branch) => this.#marked.has(branch.columns[at] as Column))) this.#marked.add(column);
    return { relation: withFacts({ type: "union", branches, columns }), taints };
  }

  #expand(node: Expand, input: Carried): Carried {
    const { tuples: given, added, window } = node;
    if (window !== undefined || !this.#canFail(given))
      return { ...input, relation: withFacts({ ...node, input: this.#require(input.relation, given.inputs) }) };
    const taint = textColumn("failure");
    const tuples = computedScalar(given.text, given.type, [this.#caught(given)], ([list]) =>
      isFailure(list)
        ? [Array.from({ length: added.length + 1 }, () => list)]
        : ((list ?? []) as readonly Row[]).map((tuple) => [...tuple, null]),
    );
    for (const column of [...added, taint]) this.#marked.add(column);
    const relation = withFacts({ ...node, input: input.relation, tuples, added: [...added, taint] });
    return { relation, taints: [...input.taints, taint] };
  }

  /**
   * A row whose key has failed may belong to any group. It forms a tainted group of its own, without a known result.
   */
  #aggregate(node: Aggregate, { relation: input, taints }: Carried): Carried {
    if (node.mergesSessions) {
      const read = [...taints, ...node.calls.flatMap(({ value }) => value.inputs)];
      const sessions = input as Ordered & Relation;
      const checked = withFacts({ ...sessions, input: this.#require(sessions.input, read) });
      return { relation: withFacts({ ...node, input: checked }), taints: [] };
    }
    const causes = [...taints, ...this.#markedAmong(node.groupBy)];
    const failures = new Map<Column, Column>();
    const calls = node.calls.flatMap((given): AggregateCall[] => {
      // A group's taint can end, so its row is retracted where it was only inserted before.
      const accumulator = (!input.isAppendOnly && given.withRetractions) || given.accumulator;
      const call = this.#withCaughtResult({ ...given, accumulator });
      if (causes.length === 0 && !this.#canFail(call.value)) return [call];
      const parts = [this.#caught(call.value), ...causes.map(columnScalar)];
      const known = (values: Row): SqlValue => (firstFailureIn(values) === null ? (values[0] ?? null) : null);
      const column = textColumn("failure");
      failures.set(call.column, column);
      return [
        { ...call, firstBy: undefined, value: computedScalar(call.value.text, call.value.type, parts, known) },
        { column, accumulator: leastText, value: computedScalar("failure", varcharType, parts, firstFailureIn) },
      ];
    });
    // A group exists if any of its rows does.
    const own = causes.length > 0 && node.groupBy.length > 0 ? [textColumn("failure")] : [];
    const value = ofColumns(varcharType, causes, (values) => firstFailureIn(values) ?? "");
    for (const column of own) {
      calls.push({ column, accumulator: leastText, value });
      this.#marked.add(column);
    }
    const groups = withFacts({ ...node, input, calls });
    const causesOf = (column: Column): Column[] => [failures.get(column) as Column];
    return {
      relation: failures.size > 0 ? this.#overwrite(groups, [...failures.keys()], causesOf) : groups,
      taints: own,
    };
  }

  #withCaughtResult(call: AggregateCall): AggregateCall {
    const { accumulator: own, column } = call;
    if (own.kind === "first" || !this.#hasFailed(column.name)) return call;
    this.#marked.add(column);
    if (own.kind === "list") return { ...call, accumulator: { ...own, result: orFailure(own.result) } };
    const fold = { ...foldOf(own), result: orFailure(foldOf(own).result) };
    return { ...call, accumulator: own.kind === "fold" ? fold : { ...own, fold } };
  }

  #ordered(node: Ordered, given: Carried): Carried {
    const { partitionBy, session } = node;
    const whole = session ? [...partitionBy, session.time, ...given.taints] : partitionBy;
    const required = { relation: this.#require(given.relation, whole), taints: session ? [] : given.taints };
    const { relation: sorted, taints, order } = this.sort(required, node.order);
    const read = [...node.order.map(({ column }) => column), ...node.calls.flatMap(({ inputs }) => inputs)];
    const [input, plain] = this.#withNulls(sorted, read);
    const over =
      (indexOf: IndexOf): IndexOf =>
      (column) =>
        indexOf(plain.get(column) ?? column);
    const calls = node.calls.map((call): WindowCall => {
      const failing = [...taints, ...this.#markedAmong(call.inputs)];
      if (failing.length === 0 && !this.#hasFailed(call.column.name)) return call;
      this.#marked.add(call.column);
      return {
        column: call.column,
        inputs: [...call.inputs, ...plain.values(), ...failing],
        create: (indexOf) => withFailures(call.create(over(indexOf)), taints.map(indexOf), failing.map(indexOf)),
      };
    });
    // A tainted row must not take the place of another row, and the rows after it may be beyond the limit.
    const limited = node.calls.filter(({ limit }) => limit !== undefined && taints.length > 0);
    const least = limited.map(
      ({ column, create }): WindowCall => ({
        column: { ...column },
        inputs: [...plain.values(), ...taints],
        create: (indexOf) => leastRank(create(over(indexOf)), taints.map(indexOf)),
      }),
    );
    const ranked = withFacts({ ...node, input, order, calls: [...calls, ...least] });
    if (limited.length === 0) return { relation: ranked, taints };
    const isWithin = (ranks: Row): boolean => limited.every(({ limit = 0 }, at) => (ranks[at] as number) <= limit);
    const leastRanks = least.map(({ column }) => column);
    const conditions = [ofColumns(booleanType, leastRanks, isWithin)];
    return {
      relation: withFacts({ type: "filter", input: ranked, conditions }),
      taints: limited.map(({ column }) => column),
    };
  }

  #join(node: Join, left: Carried, right: Carried): Carried {
    const isMarked = (each: Join["comparisons"][number]): boolean =>
      this.#markedAmong([each.left, each.right]).length > 0;
    // Without another equality, a failed key may match any row, and a test of all pairs would take quadratic time.
    const hasKey = node.comparisons.some((each) => isEquality(each) && !isMarked(each));
    const comparisons = node.comparisons.filter((each) => !(hasKey && isMarked(each)));
    const conditions = [
      ...node.comparisons.filter((each) => !comparisons.includes(each)).map(columnComparison),
      ...node.conditions,
    ];
    const [leftKeys, rightKeys] = [comparisons.map((each) => each.left), comparisons.map((each) => each.right)];
    // These kinds keep a left row without a match, so its failed key can stay with it.
    const keepsLeft = node.kind === "left" || node.kind === "mark";
    const [withKeys, plain] = this.#withNulls(left.relation, keepsLeft ? leftKeys : []);
    const failedKeys = [...plain.keys()];
    const sides = {
      left: keepsLeft ? withKeys : this.#require(left.relation, leftKeys),
      right: this.#require(right.relation, rightKeys),
    };
    const join: Join = {
      ...node,
      ...sides,
      comparisons: comparisons.map((each) => ({ ...each, left: plain.get(each.left) ?? each.left })),
      conditions: conditions.map((each) => this.#unlessRefuted(each)),
    };
    const isCertain = failedKeys.length + right.taints.length === 0 && !conditions.some((each) => this.#canFail(each));
    if (node.kind === "inner" || (keepsLeft && isCertain))
      return this.#withTaintOf(conditions, { relation: withFacts(join), taints: [...left.taints, ...right.taints] });
    if (node.kind === "full") return this.#fullJoin(join, conditions, left, right);
    const [withMatch, matched] = extend(sides.right, present);
    const pairs = this.#withTaintOf(
      conditions,
      {
        relation: withFacts({ ...join, kind: "left", right: withMatch, mark: undefined }),
        taints: [...failedKeys, ...right.taints],
      },
      [matched],
    );
    if (node.kind === "mark")
      return { relation: this.#mark(node.mark as Column, sides.left, pairs, matched), taints: left.taints };
    // A tainted match may really be padding. If it is the only match, the row exists either way.
    const [joined, taint] = this.#extend(pairs.relation, failureAmong(pairs.taints));
    const isSingle = isUniqueKey(
      comparisons.filter(isEquality).map((each) => each.right),
      sides.right,
    );
    const relation = this.#overwrite(joined, node.right.columns, () => [taint]);
    return { relation, taints: isSingle ? left.taints : [...left.taints, taint] };
  }

  /** Either side of a tainted pair may be padded instead, so all its values are unknown. */
  #fullJoin(join: Join, conditions: readonly Scalar[], left: Carried, right: Carried): Carried {
    const taints = [...left.taints, ...right.taints];
    if (taints.length === 0 && !conditions.some((each) => this.#canFail(each)))
      return { relation: withFacts(join), taints };
    const [withMatch, matched] = extend(join.right, present);
    const pairs = this.#withTaintOf(conditions, { relation: withFacts({ ...join, right: withMatch }), taints }, [
      join.mark as Column,
      matched,
    ]);
    const [joined, taint] = this.#extend(pairs.relation, failureAmong(pairs.taints));
    return {
      relation: this.#overwrite(joined, [...join.left.columns, ...join.right.columns], () => [taint]),
      taints: [taint],
    };
  }

  /** One certain match makes the mark true. Otherwise the mark is the failure of a tainted match, if there is one. */
  #mark(mark: Column, left: Relation, { relation, taints }: Carried, matched: Column): Relation {
    const [input, constant] = extend(relation, present);
    const best = textColumn("match");
    const value = ofColumns(varcharType, [matched, ...taints], (all) => firstFailureIn(all) ?? (all[0] ? "" : null));
    const groups = withFacts({
      type: "aggregate",
      input,
      groupBy: [constant, ...left.columns],
      dependent: left.columns.filter((column) => !left.keys[0].includes(column)),
      calls: [{ column: best, accumulator: leastText, value }],
    });
    this.#marked.add(mark);
    const definition = ofColumns(booleanType, [best], ([found]) => (isFailure(found) ? found : found !== null));
    return withFacts({ type: "extend", input: groups, column: mark, definition });
  }
}
