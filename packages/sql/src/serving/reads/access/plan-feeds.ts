/**
 * Chooses the feeds of a one-off SELECT (`feeds.ts`). The planner walks down the plan, and tells each node its *needs*:
 * the keys that a join will supply, the order, and whether a limit stops the read. Each scan chooses an access path for
 * these needs, and the estimated costs return upwards.
 *
 * A join can be driven by either side. For `orders JOIN customers … WHERE customers.id = 7`, reading one customer and
 * looking up its orders costs less than reading all orders, so `customers` becomes the outer input.
 */

import { completeSides, type JoinSide, sidesOf } from "../../../language/postgresql/relations/join-facts.ts";
import type {
  Aggregate,
  Filter,
  Join,
  Ordered,
  Relation,
  Scan,
  SortColumn,
} from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  type Comparison,
  distinctColumns,
  isEquality,
  type Scalar,
} from "../../../language/postgresql/relations/scalar.ts";
import { inputsOf, mapInputs } from "../../../language/postgresql/relations/traverse.ts";
import { equalityOf } from "../../../language/postgresql/rules/split-disjunction.ts";
import type { DataSource, ViewIndex } from "../../../language/sources/source.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import type { JoinSearch } from "../search/plan-search.ts";
import {
  type AccessNeeds,
  type AccessPath,
  chooseAccessPaths,
  hasRowKey,
  searchedRows,
  tableRows,
  usedKeysOf,
} from "./access-path.ts";
import { type Feed, type LookupFeed, stopsForEachKey } from "./feeds.ts";

export interface FedRelation extends Pick<Choice, "feed" | "order"> {
  /** A copy in which no node is the input of two others. */
  readonly relation: Relation;
}

interface Choice {
  readonly feed: Feed;
  /** The positions of the keys that narrow what is read. */
  readonly usedKeys: readonly number[];
  readonly order: AccessPath["order"];
  /** Guesses of the rows that the feed reads (`cost`) and returns (`rows`), for one key. */
  readonly cost: number;
  readonly rows: number;
  /** False if no condition, key or limit leaves out rows of its tables. */
  readonly isNarrow: boolean;
}

/** Returns undefined for a source that can only be read completely. Such sources are read first. */
export type IndexesOf = (source: DataSource) => readonly ViewIndex[] | undefined;

/** These nodes return the same for a row, whichever other rows they get. */
const passesSearch: ReadonlySet<Relation["type"]> = new Set(["scan", "filter", "extend", "expand", "join"]);
const noNeeds: AccessNeeds = { keys: [] };
/** A guess of what a condition without an index leaves of a table. */
const filteredRows = tableRows / 100;
/** A trial prefers a scan of another table, which may be small, to a range that has proved too long. */
const triedCostFactor = 10;

export function planFeeds(given: Relation, { wide, ...needs }: AccessNeeds, indexesOf: IndexesOf): FedRelation {
  const relation = unshared(given);
  const { feed, order } = new FeedPlanner(indexesOf, wide).choose(relation, needs);
  return { relation, feed, order };
}

/** Whether each row comes from one row of one scan, without any state. */
export function isRowByRow(node: Relation): boolean {
  return (
    node.type === "scan" || (["extend", "filter", "expand"].includes(node.type) && inputsOf(node).every(isRowByRow))
  );
}

/** EXISTS needs no distinct rows. */
export function withoutDistinct(join: Join, input: Relation): Relation {
  return join.kind === "mark" && input === join.right && isDistinct(input) ? input.input : input;
}

function isDistinct(node: Relation): node is Aggregate & Relation {
  return node.type === "aggregate" && node.calls.length === 0 && !node.mergesSessions;
}

/** An index has the order of a column's keys without that column of keys. */
export function byCollatedColumn(order: SortColumn): SortColumn {
  return { ...order, ...order.column.definition?.keyOf };
}

function unshared(node: Relation): Relation {
  return { ...mapInputs(node, unshared) };
}

class FeedPlanner {
  readonly #indexesOf: IndexesOf;
  readonly #wide: AccessNeeds["wide"];
  /** The known choices by their needs. Without this cache, each join would double the work. */
  readonly #choices = new Map<Relation, Map<string, Choice>>();
  /** By the outer input. In the id of a need, a search is represented by its position in this map. */
  readonly #joinSearches = new Map<Relation, JoinSearch>();

  constructor(indexesOf: IndexesOf, wide: AccessNeeds["wide"]) {
    this.#wide = wide;
    this.#indexesOf = indexesOf;
  }

  choose(node: Relation, given: AccessNeeds): Choice {
    const isRead = (key: Column): boolean =>
      node.columns.includes(key) ||
      (passesSearch.has(node.type) && node.columns.includes(key.definition?.keyOf?.column as Column));
    const keys = given.keys.map((key) => (key && isRead(key) ? key : undefined));
    const joinSearch = passesSearch.has(node.type) ? given.joinSearch : undefined;
    const order = given.order?.map(byCollatedColumn);
    const needs = { ...given, order, keys: keys.some(Boolean) ? keys : [], joinSearch };
    const id = JSON.stringify(
      { ...needs, joinSearch: joinSearch && [...this.#joinSearches.values()].indexOf(joinSearch) },
      (_, value) => (value?.type === undefined ? value : (value.definition?.keyOf ?? node.columns.indexOf(value))),
    );
    const known = this.#choices.get(node) ?? new Map<string, Choice>();
    const choice = known.get(id) ?? this.#chooseAnew(node, needs);
    this.#choices.set(node, known.set(id, choice));
    return choice;
  }

  #chooseAnew(node: Relation, needs: AccessNeeds): Choice {
    switch (node.type) {
      case "scan":
        return this.#scan(node, node, [], needs);
      case "filter":
        return this.#filter(node, needs);
      case "union": {
        const keysOf = (columns: readonly Column[]): AccessNeeds["keys"] =>
          needs.keys.map((key) => key && columns[node.columns.indexOf(key)]);
        return inSequence(node.branches.map(({ input, columns }) => this.choose(input, { keys: keysOf(columns) })));
      }
      case "join":
        return this.#join(node, needs, false);
      case "ordered":
        return this.#ordered(node, needs);
      case "aggregate":
        return this.#aggregate(node, needs);
      case "rename": {
        const keys = needs.keys.map((key) => key && node.input.columns[node.columns.indexOf(key)]);
        return this.choose(node.input, { keys });
      }
      case "expand": {
        const keys = needs.keys.map((key) => key && node.eachOf?.[node.added.indexOf(key)]?.column);
        const hasEach = node.eachOf !== undefined && keys.filter(Boolean).length === node.eachOf.length;
        const isEach = hasEach && node.added.every((column) => needs.keys.includes(column));
        return (isEach && this.#byAnyKey(node.input, keys)) || this.choose(node.input, needs);
      }
      default:
        return this.choose(node.input, needs);
    }
  }

  /** Reads the rows that match in any one of the keys. Returns undefined unless each has an index. */
  #byAnyKey(node: Relation, keys: AccessNeeds["keys"]): Choice | undefined {
    if (node.type === "extend" || isDistinct(node)) return this.#byAnyKey(node.input, keys);
    const scan = node.type === "filter" ? node.input : node;
    if (scan.type !== "scan" || !hasRowKey(scan)) return undefined;
    const noKeys: AccessNeeds["keys"] = keys.map(() => undefined);
    const choices = keys.flatMap((key, at) => (key ? [this.choose(node, { keys: noKeys.with(at, key) })] : []));
    const feeds = choices.flatMap(({ feed, usedKeys }) => (feed.type === "range" && usedKeys.length > 0 ? [feed] : []));
    if (feeds[0] === undefined || feeds.length < choices.length) return undefined;
    const paths = feeds.flatMap((feed) => feed.paths).map((path) => ({ ...path, skipsNullKeys: true }));
    return { ...inSequence(choices), feed: { ...feeds[0], paths, order: "none", orderedBy: [] } };
  }

  #scan(relation: Relation, scan: Scan, conditions: readonly Scalar[], needs: AccessNeeds): Choice {
    const indexes = this.#indexesOf(scan.source);
    if (indexes === undefined) return { ...inSequence([]), cost: tableRows, rows: tableRows, isNarrow: false };
    const paths = chooseAccessPaths({ scan, conditions, indexes }, { ...needs, wide: this.#wide });
    const { order, orderedBy } = commonOrderOf(paths, needs);
    const rows = Math.min(tableRows, sumOf(paths.map((path) => path.rows)));
    const rowKey = scan.keys[0].map((column) => scan.columns.indexOf(column));
    return {
      feed: { type: "range", relation, scan, conditions, indexes, paths, order, orderedBy, rowKey },
      usedKeys: usedKeysOf(paths),
      order,
      cost: paths.every((path) => this.#isTried(path)) ? rows * triedCostFactor : rows,
      rows,
      isNarrow: rows < tableRows,
    };
  }

  #isTried({ bounded, columns }: AccessPath): boolean {
    return bounded.length > 0 && bounded.every((each) => this.#wide?.has(each)) && columns.every(({ key }) => key < 0);
  }

  #filter(node: Filter & Relation, needs: AccessNeeds): Choice {
    const { input, conditions } = node;
    const needsMatch =
      input.type === "join" &&
      input.kind === "mark" &&
      conditions.some(({ column }) => column && column === input.mark);
    const choice =
      input.type === "scan"
        ? this.#scan(node, input, conditions, needs)
        : needsMatch
          ? this.#join(input, needs, true)
          : this.choose(input, needs);
    return { ...choice, rows: Math.min(choice.rows, filteredRows), isNarrow: true };
  }

  #ordered(node: Ordered & Relation, needs: AccessNeeds): Choice {
    const { input, partitionBy } = node;
    const keys = keysAmong(needs, partitionBy);
    const [call, other] = node.calls;
    const count = other === undefined && call?.ranking === "unique" && !node.session ? call.limit : undefined;
    // The operator breaks ties by the key, and all uses of a WITH query must have the same rows.
    const order = [...node.order, ...input.keys[0].map((column) => ({ column, ...ascending }))];
    const first = count === undefined ? undefined : this.#firstRows(input, { keys, order }, partitionBy, count);
    const read = first ?? this.choose(input, { keys });
    // Ranking all rows of the groups costs as much again. So a join rather looks up the first rows of each.
    const ranksAll = count !== undefined && first === undefined && partitionBy.length > 0;
    const choice = { ...read, cost: ranksAll ? 2 * read.cost : read.cost, order: "none" } as const;
    const limit = partitionBy.length > 0 ? undefined : node.calls.find((each) => each.limit !== undefined)?.limit;
    return limit === undefined ? choice : { ...choice, rows: Math.min(choice.rows, limit), isNarrow: true };
  }

  #aggregate(node: Aggregate & Relation, needs: AccessNeeds): Choice {
    if (node.mergesSessions) return this.choose(node.input, noNeeds);
    const keys = keysAmong(needs, node.groupBy);
    const choice =
      this.#extremeRows(node, keys) ?? this.choose(node.input, { ...needs, keys, holdsTies: needs.order && true });
    const isOneRow = node.keys[0].every((column) => choice.usedKeys.includes(keys.indexOf(column)));
    return isOneRow ? { ...choice, rows: 1, isNarrow: true } : choice;
  }

  /** `min` and `max` need only one row each. A group without calls, as for EXISTS, needs any one. */
  #extremeRows({ input, groupBy, dependent, calls }: Aggregate, keys: AccessNeeds["keys"]): Choice | undefined {
    // Each further feed passes its rows again, which only these calls ignore.
    if (calls.some(({ firstBy }) => firstBy === undefined) || (calls.length > 1 && !isRowByRow(input)))
      return undefined;
    const orders = calls.length === 0 ? [[]] : calls.map(({ firstBy }) => (firstBy ? [firstBy] : []));
    const groups = groupBy.filter((column) => !dependent?.includes(column) && !isConstant(column, input));
    const choices = orders.flatMap((order) => this.#firstRows(input, { keys, order }, groups, 1) ?? []);
    const distinct = new Map(choices.map((each) => [each.feed.type === "limit" && each.feed.input, each]));
    return choices.length === orders.length ? inSequence([...distinct.values()]) : undefined;
  }

  /** Returns undefined unless the feed can stop after the first rows of each partition. */
  #firstRows(
    relation: Relation,
    needs: AccessNeeds,
    partitionBy: readonly Column[],
    count: number,
  ): Choice | undefined {
    if (!partitionBy.every((column) => needs.keys.includes(column))) return undefined;
    const isPerKey = partitionBy.length > 0;
    const keys = keysAmong(needs, partitionBy);
    const input = this.choose(relation, { keys, order: needs.order, isLimited: true, isPerKey });
    if (input.order === "none" || !partitionBy.every((column) => input.usedKeys.includes(keys.indexOf(column))))
      return undefined;
    return { ...input, feed: { type: "limit", relation, count, isPerKey, input: input.feed } };
  }

  /** `needsMatch`: a filter drops the rows of a mark join without a match, so the subquery can come first too. */
  #join(node: Join & Relation, needs: AccessNeeds, needsMatch: boolean): Choice {
    if (node.kind === "full") return inSequence([node.right, node.left].map((side) => this.choose(side, noNeeds)));
    const dropsRows = needsMatch || completeSides[node.kind] === 2;
    const [left, right] = sidesOf(node);
    const ofLeft = this.#search(node, left, needs);
    const ofRight = dropsRows ? this.#search(node, right, needs) : undefined;
    // Any other plan would test all pairs.
    const searched = node.comparisons.some(isEquality) ? undefined : (ofLeft ?? ofRight);
    if (searched !== undefined) return searched;
    const lookUp = (side: JoinSide, drops: boolean): Choice | undefined =>
      (side === left ? ofLeft : ofRight) ??
      this.#lookUp(side, needs, drops) ??
      this.#lookUpByAny(side, node.conditions, needs);
    const first = lookUp(left, dropsRows) ?? this.#readBoth(left, needs);
    if (!dropsRows || this.#triesFirstMatches(node, first)) return first;
    const second = lookUp(right, true) ?? (needsMatch ? first : this.#readBoth(right, needs));
    return second.cost + second.rows < first.cost + first.rows ? second : first;
  }

  /** True if both sides can only be read completely, and the left side may be small. A trial finds that out. */
  #triesFirstMatches({ left, right }: Join, { feed }: Choice): boolean {
    if (this.#wide === undefined || feed.type !== "lookup" || !stopsForEachKey(feed.inner)) return false;
    return this.choose(left, noNeeds).cost <= tableRows && this.choose(right, noNeeds).cost >= tableRows;
  }

  #readBoth(side: JoinSide, needs: AccessNeeds): Choice {
    const [outer, inner] = [this.choose(side.own, needs), this.choose(side.other, noNeeds)];
    return {
      ...outer,
      feed: {
        type: "sequence",
        feeds: [inner.feed, outer.feed],
        join: { ...side, outer: outer.feed, inner: inner.feed },
      },
      cost: outer.cost + inner.cost,
      rows: Math.min(tableRows, outer.rows * (side.comparisons.some(isEquality) ? 1 : inner.rows)),
    };
  }

  /** Returns undefined unless a search index finds the matches of each outer row. */
  #search(node: Join, side: JoinSide, needs: AccessNeeds): Choice | undefined {
    const { own, other, comparisons } = side;
    const conditions = node.conditions.filter(({ search }) => search !== undefined);
    const inputs = distinctColumns(...conditions.map((each) => each.inputs));
    const searchedBy = inputs.filter((column) => own.columns.includes(column));
    if (searchedBy.length === 0) return undefined;
    const equalities = comparisons.filter(isEquality);
    const keyLayout = [...equalities.map(() => undefined), ...searchedBy];
    const joinSearch = this.#joinSearches.getOrInsertComputed(own, () => ({ conditions, keyLayout }));
    const inner = this.choose(withoutDistinct(node, other), { keys: equalities.map(({ right }) => right), joinSearch });
    if (!inner.usedKeys.some((key) => key >= equalities.length)) return undefined;
    const outer = this.choose(own, needs);
    // A few documents are tested against many queries directly.
    if (!outer.isNarrow && this.choose(other, noNeeds).cost <= searchedRows) return undefined;
    const mayScan = !outer.isNarrow && equalities.length > 0;
    return withLookups(side, outer, inner, { equalities, searchedBy, isInnerOrdered: false, mayScan });
  }

  /** For a join whose only link is an OR with an equality in each branch. */
  #lookUpByAny(side: JoinSide, conditions: readonly Scalar[], needs: AccessNeeds): Choice | undefined {
    const { own, other, comparisons } = side;
    const equalities = conditions.map((each) => keysOfBranches(each, own)).find((each) => each !== undefined);
    if (equalities === undefined || comparisons.length > 0) return undefined;
    const outer = this.choose(own, needs);
    const keys = equalities.map(({ right }) => right);
    const inner = this.#byAnyKey(other, keys);
    if (inner === undefined || !outer.isNarrow) return undefined;
    const choice = withLookups(side, outer, inner, { equalities, isInnerOrdered: false, mayScan: false });
    return { ...choice, cost: outer.cost + Math.min(tableRows, outer.rows * inner.cost) };
  }

  /** `dropsRows`: an outer row without a match is not needed. */
  #lookUp(side: JoinSide, needs: AccessNeeds, dropsRows: boolean): Choice | undefined {
    const { own, other, comparisons } = side;
    const equalities = comparisons.filter(isEquality);
    const keys = equalities.map(({ right }) => right);
    const outer = this.choose(own, needs);
    if (!outer.isNarrow && this.choose(other, noNeeds).cost < tableRows) return undefined;
    // A limit for each key would stop ranges that a later key needs.
    const mayOrderInner = dropsRows && needs.isLimited && !needs.isPerKey && outer.order === "none";
    const inner = this.choose(other, mayOrderInner ? { ...needs, keys } : { keys });
    if (inner.usedKeys.length === 0) return undefined;
    const isInnerOrdered = mayOrderInner === true && inner.order !== "none";
    return withLookups(side, outer, inner, { equalities, isInnerOrdered, mayScan: !outer.isNarrow });
  }
}

type Lookups = Pick<LookupFeed, "equalities" | "searchedBy" | "isInnerOrdered" | "mayScan">;

/** The choice for a join whose outer input passes its keys to the inner input. */
function withLookups(side: JoinSide, outer: Choice, inner: Choice, lookups: Lookups): Choice {
  const allLookups = outer.rows * inner.cost;
  return {
    ...outer,
    feed: { type: "lookup", relation: side.own, ...side, outer: outer.feed, inner: inner.feed, ...lookups },
    order: lookups.isInnerOrdered ? inner.order : outer.order,
    // No row is read twice, so many lookups approach a scan.
    cost: outer.cost + Math.max(inner.cost, (allLookups * tableRows) / (allLookups + tableRows)),
    rows: Math.min(tableRows, outer.rows * inner.rows),
  };
}

/** An outer row with NULL in one key can still match by another key, so the keys do not have the operator `=`. */
function keysOfBranches({ branches }: Scalar, own: Relation): Comparison<Column>[] | undefined {
  const keys = (branches ?? []).flatMap((branch) => {
    const { left, right } = equalityOf(branch, own) ?? {};
    return left?.column && right?.column
      ? [{ operator: "IS NOT DISTINCT FROM", left: left.column, right: right.column } as const]
      : [];
  });
  return keys.length > 1 && keys.length === branches?.length ? keys : undefined;
}

function inSequence(choices: readonly Choice[]): Choice {
  return {
    feed: { type: "sequence", feeds: choices.map(({ feed }) => feed) },
    usedKeys: choices.flatMap(({ usedKeys }) => usedKeys),
    order: "none",
    cost: sumOf(choices.map(({ cost }) => cost)),
    rows: Math.min(tableRows, sumOf(choices.map(({ rows }) => rows))),
    isNarrow: choices.every(({ isNarrow }) => isNarrow),
  };
}

/** The paths of an OR are in order only if their ranges are merged. */
function commonOrderOf(paths: readonly AccessPath[], needs: AccessNeeds): Pick<AccessPath, "order" | "orderedBy"> {
  const isLost = paths.length > 1 && (!needs.isLimited || paths.some(({ order }) => order === "none"));
  if (isLost) return { order: "none", orderedBy: [] };
  return paths.reduce((shortest, path) => (path.orderedBy.length < shortest.orderedBy.length ? path : shortest));
}

/** A constant of the padded side of a join is NULL in some rows. */
function isConstant(column: Column, node: Relation): boolean {
  return node.type === "extend" && node.column === column && node.definition.inputs.length === 0;
}

function keysAmong({ keys }: AccessNeeds, columns: readonly Column[]): AccessNeeds["keys"] {
  return keys.map((key) => (key !== undefined && columns.includes(key) ? key : undefined));
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
