/**
 * Inner joins are planned from all their conditions together, so that tables are only multiplied if nothing links them.
 * There are no statistics, so the order of FROM decides otherwise, and joins that all have an equality stay as written.
 *
 *     JOIN ON a.x = d.x AND b.y = d.y AND c.z = d.z          JOIN ON c.z = d.z
 *       JOIN ON TRUE                                           JOIN ON b.y = d.y
 *         JOIN ON TRUE (a, b)                         ─▶         JOIN ON a.x = d.x (a, d)
 *         c                                                      b
 *       d                                                      c
 *
 * The tree is flattened into *parts* (the joins' inputs), conditions and *attachments*. Parts are then joined in pairs,
 * first those that an equality links.
 */
import { withFacts } from "../relations/facts.ts";
import type { Expand, Extend, Join, Relation, RelationFacts } from "../relations/relation.ts";
import {
  type Column,
  columnComparison,
  comparisonAcross,
  isEquality,
  isSubset,
  overlap,
  type Scalar,
} from "../relations/scalar.ts";
import { columnsReadBy, mapInputs } from "../relations/traverse.ts";
import { join } from "./place-join-condition.ts";
import { filter } from "./push-down-filter.ts";

/** A node that adds columns to each row of its first input, and so can move past inner joins. */
type Attachment = (Extend | Expand | Join) & RelationFacts;

interface JoinGraph {
  readonly parts: Relation[];
  conditions: Scalar[];
  /** Each attachment needs only the parts and the attachments before it. */
  readonly attachments: Attachment[];
}

type Pair = readonly [left: Relation, right: Relation];

export function orderJoins(node: Relation): Relation {
  if (innerJoinsOf(node).every(({ comparisons }) => comparisons.some(isEquality))) return mapInputs(node, orderJoins);
  const graph: JoinGraph = { parts: [], conditions: [], attachments: [] };
  flatten(node, graph);
  for (applyFilters(graph); graph.parts.length > 1 || graph.attachments.length > 0; applyFilters(graph)) {
    const equated = findLinkedPair(graph, isEquiJoin);
    if (equated !== undefined) joinPair(graph, equated);
    else if (!attachFirst(graph, graph.parts.length > 1 ? neededAttachments(graph) : graph.attachments))
      joinPair(graph, findLinkedPair(graph, hasIndex) ?? findLinkedPair(graph, () => true) ?? unlinkedPair(graph));
  }
  // Only conditions over the columns of an outer query are left.
  return graph.conditions.reduce(filter, graph.parts[0] as Relation);
}

function isAttachment(node: Relation): boolean {
  return node.type === "join" ? node.kind === "left" || node.kind === "mark" : ["extend", "expand"].includes(node.type);
}

function firstInputOf(current: Attachment): Relation {
  return current.type === "join" ? current.left : current.input;
}

function innerJoinsOf(node: Relation): Join[] {
  const joins: Join[] = [];
  const nodes = [node];
  for (const current of nodes)
    if (current.type === "filter") nodes.push(current.input);
    else if (current.type === "join" && current.kind === "inner") {
      joins.push(current);
      nodes.push(current.left, current.right);
    } else if (isAttachment(current)) nodes.push(firstInputOf(current as Attachment));
  return joins;
}

function flatten(node: Relation, graph: JoinGraph): void {
  if (innerJoinsOf(node).length === 0) graph.parts.push(orderJoins(node));
  else if (node.type === "filter") {
    flatten(node.input, graph);
    graph.conditions.push(...node.conditions);
  } else if (node.type === "join" && node.kind === "inner") {
    flatten(node.left, graph);
    flatten(node.right, graph);
    graph.conditions.push(...node.comparisons.map(columnComparison), ...node.conditions);
  } else {
    flatten(firstInputOf(node as Attachment), graph);
    graph.attachments.push(node as Attachment);
  }
}

function applyFilters(graph: JoinGraph): void {
  for (const [index, part] of graph.parts.entries())
    graph.parts[index] = takeConditions(graph, part.columns).reduce(filter, part);
}

function takeConditions(graph: JoinGraph, columns: readonly Column[]): Scalar[] {
  const taken = graph.conditions.filter(({ inputs }) => isSubset(inputs, columns));
  graph.conditions = graph.conditions.filter((condition) => !taken.includes(condition));
  return taken;
}

function isEquiJoin(condition: Scalar, left: Relation): boolean {
  const across = comparisonAcross(condition, left.columns);
  return across !== undefined && isEquality(across);
}

/** Whether a join can find its matches by a range, or by one of several keys. */
function hasIndex(condition: Scalar, left: Relation): boolean {
  const hasKey = (branch: readonly Scalar[]): boolean => branch.some((each) => isEquiJoin(each, left));
  return comparisonAcross(condition, left.columns) !== undefined || condition.branches?.every(hasKey) === true;
}

/** Returns the first two parts that have all columns of a condition which `links` them. */
function findLinkedPair(
  { parts, conditions }: JoinGraph,
  links: (condition: Scalar, left: Relation) => boolean,
): Pair | undefined {
  const pairs = conditions.flatMap((condition): Pair[] => {
    const [left, right] = partsWith(parts, condition.inputs);
    const isLink =
      left && right && isSubset(condition.inputs, [...left.columns, ...right.columns]) && links(condition, left);
    return isLink ? [[left, right]] : [];
  });
  const rank = ([left, right]: Pair): number => parts.indexOf(left) * parts.length + parts.indexOf(right);
  return pairs.sort((one, other) => rank(one) - rank(other))[0];
}

/** A single row multiplies nothing, and may be the third part that a condition needs. */
function unlinkedPair(graph: JoinGraph): Pair {
  const needs = [...neededAttachments(graph).map(requiredColumns), ...graph.conditions.map(({ inputs }) => inputs)];
  const parts = needs.map((columns) => partsWith(graph.parts, columns)).find(({ length }) => length > 1) ?? graph.parts;
  const [first, ...others] = parts as [Relation, Relation, ...Relation[]];
  return [first, others.find(({ keys }) => keys[0].length === 0) ?? others[0]];
}

function partsWith(parts: readonly Relation[], some: readonly Column[]): Relation[] {
  return parts.filter(({ columns }) => overlap(some, columns));
}

function joinPair(graph: JoinGraph, [left, right]: Pair): void {
  const { parts } = graph;
  parts[parts.indexOf(left)] = join("inner", left, right, takeConditions(graph, [...left.columns, ...right.columns]));
  parts.splice(parts.indexOf(right), 1);
}

function requiredColumns(current: Attachment): Column[] {
  const compared = current.type === "join" ? current.comparisons.map(({ left }) => left) : [];
  return [...compared, ...columnsReadBy(current)].filter((column) => firstInputOf(current).columns.includes(column));
}

/** Returns the attachments whose columns a condition needs. The others come last, to see no row that a join drops. */
function neededAttachments({ attachments, conditions }: JoinGraph): Attachment[] {
  const columns = new Set(conditions.flatMap(({ inputs }) => inputs));
  const needed: Attachment[] = [];
  for (const current of attachments.toReversed()) {
    if (!current.columns.some((column) => columns.has(column) && !firstInputOf(current).columns.includes(column)))
      continue;
    needed.unshift(current);
    for (const column of requiredColumns(current)) columns.add(column);
  }
  return needed;
}

/** Returns false if no part has the columns for one of the nodes. */
function attachFirst({ parts, attachments }: JoinGraph, nodes: readonly Attachment[]): boolean {
  for (const current of nodes) {
    const required = requiredColumns(current);
    const input = parts.find(({ columns }) => isSubset(required, columns));
    if (input === undefined) continue;
    parts[parts.indexOf(input)] = withFacts(
      current.type === "join" ? { ...current, left: input, right: orderJoins(current.right) } : { ...current, input },
    );
    attachments.splice(attachments.indexOf(current), 1);
    return true;
  }
  return false;
}
