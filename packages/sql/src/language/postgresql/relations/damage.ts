/**
 * Follows an error from the node where it occurs up to the result of a plan. The *damage* at a node describes all rows
 * in which the node's computed result can differ from its true result. For example, if `cents / pack` fails for a
 * product of the shop south, a GROUP BY shop above it can only be wrong for south. A LIMIT above that can be wrong in
 * any row, and `WHERE shop = 'north'` in none.
 *
 * Invariant: a damage may cover more rows and columns than are wrong, but never fewer. A later error in the same row
 * can see the NULL of an earlier error, and so have a wrong value. The damage of the earlier error covers that row.
 */

import { memoize } from "../../../common/memoize.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { takeValueLosses } from "../../../common/values/value-losses.ts";
import { sidesOf } from "./join-facts.ts";
import type { Aggregate, Extend, Join, Ordered, Relation, RelationFacts } from "./relation.ts";
import { type Column, isEquality, type Scalar } from "./scalar.ts";
import { columnsReadBy, inputsOf } from "./traverse.ts";

export interface Damage {
  /** The values that each wrong, missing or surplus row has. */
  readonly known: ReadonlyMap<Column, SqlValue>;
  /** Set if the result has the right rows, and only these columns of them are wrong. */
  readonly columns: readonly Column[] | undefined;
}

/** One occurrence of a node in a plan. A node can be the input of several others. */
export interface Place {
  readonly node: Relation;
  readonly parent: Place | undefined;
  /** The node's position among the inputs of its parent. */
  readonly index: number;
}

export const placesOf: (root: Relation) => readonly Place[] = memoize((root: Relation) => {
  const places: Place[] = [{ node: root, parent: undefined, index: 0 }];
  for (const parent of places) places.push(...inputsOf(parent.node).map((node, index) => ({ node, parent, index })));
  return places;
});

/** Takes the damage of the place's node, and returns that of the plan's root; undefined if its result is right. */
export function damageOfResult(place: Place, given: Damage): Damage | undefined {
  let damage: Damage | undefined = given;
  for (let at = place; at.parent !== undefined && damage !== undefined; at = at.parent)
    damage = damageAbove(at.parent.node, at.index, damage);
  return damage;
}

/**
 * The damage of a node whose own expression has failed for an input row with these values. `column` is the column that
 * the expression computes, if any.
 */
export function damageOfExpression(node: Relation, known: Damage["known"], column: Column | undefined): Damage {
  const columns = column && [column];
  if (node.type === "aggregate") return { known: among(known, node.groupBy), columns };
  if (node.type !== "join" || node.kind === "inner") return { known, columns };
  return { known: among(known, node.kind === "full" ? [] : node.left.columns), columns };
}

/** Whether the expression has the same value whenever it is evaluated for the same row. */
export function isRepeatable({ clock, isStable }: Scalar): boolean {
  return clock === undefined && isStable?.() !== false;
}

function damageAbove(node: Relation, index: number, damage: Damage): Damage | undefined {
  const { known, columns } = damage;
  switch (node.type) {
    case "extend":
      return aboveExtend(node, damage);
    case "filter":
      if (excludes(node.conditions, known)) return undefined;
      return { known, columns: isRead(damage, columnsReadBy(node)) ? undefined : columns };
    case "expand":
      return { known, columns: isRead(damage, columnsReadBy(node)) ? undefined : columns };
    case "rename":
      return mapped(damage, (column) => [node.renamed.get(column) ?? column]);
    case "union":
      return mapped(damage, (column) => node.columns.filter((_, at) => node.branches[index]?.columns[at] === column));
    case "aggregate":
      return aboveAggregate(node, damage);
    case "ordered":
      return aboveOrdered(node, damage);
    default:
      return aboveJoin(node as Join & RelationFacts, index, damage);
  }
}

function aboveExtend({ column, definition }: Extend, damage: Damage): Damage {
  const { known, columns } = damage;
  const value = knownValueOf(definition, known);
  if (value !== undefined) return { known: new Map(known).set(column, value), columns };
  return columns && isRead(damage, definition.inputs) ? { known, columns: [...columns, column] } : damage;
}

function aboveAggregate({ groupBy, calls }: Aggregate, damage: Damage): Damage {
  const wrong = calls.filter(({ value }) => isRead(damage, value.inputs)).map(({ column }) => column);
  return { known: among(damage.known, groupBy), columns: isRead(damage, groupBy) ? undefined : wrong };
}

function aboveOrdered({ input, partitionBy, order, calls, session }: Ordered, damage: Damage): Damage {
  const sorted = [...partitionBy, ...order.map(({ column }) => column), ...input.keys[0]];
  const isSorted = isRead(damage, session ? [...sorted, session.time] : sorted);
  const wrong = calls.filter(({ inputs }) => isSorted || isRead(damage, inputs));
  if (!isSorted && wrong.length === 0) return damage;
  const keepsRows = session === undefined && calls.every(({ limit }) => limit === undefined);
  const columns = damage.columns && keepsRows ? [...damage.columns, ...wrong.map(({ column }) => column)] : undefined;
  return { known: among(damage.known, partitionBy), columns };
}

function aboveJoin(node: Join & RelationFacts, index: number, damage: Damage): Damage | undefined {
  const { kind, conditions } = node;
  const { comparisons } = sidesOf(node)[index as 0 | 1];
  const keepsRows = !isRead(damage, [...comparisons.map(({ left }) => left), ...columnsReadBy(node)]);
  const columns = keepsRows ? damage.columns : undefined;
  if (kind === "full") return keepsRows ? damage : { known: new Map(), columns };
  if (kind !== "inner" && index === 0) return { known: damage.known, columns };
  const known = new Map(damage.known);
  for (const { left: own, right: other } of comparisons.filter(isEquality)) {
    const value = damage.known.get(own);
    // Equal values of other types can still differ, as the intervals `1 day` and `24 hours` do.
    if (value !== undefined && typeof value !== "object" && own.type.kind !== "DOUBLE") known.set(other, value);
  }
  if (excludes(conditions, known)) return undefined;
  if (kind === "inner" || (kind === "left" && keepsRows)) return { known, columns };
  // The right row decides which left rows are padded or marked.
  return keepsRows ? undefined : { known: among(known, node.left.columns), columns };
}

/** Whether the damage can change one of these columns, or the rows that have them. */
function isRead({ columns }: Damage, read: readonly Column[]): boolean {
  return columns === undefined || columns.some((column) => read.includes(column));
}

function excludes(conditions: readonly Scalar[], known: Damage["known"]): boolean {
  return conditions.some((condition) => ![true, undefined].includes(knownValueOf(condition, known) as boolean));
}

const compiled = memoize((scalar: Scalar) => scalar.compile((column) => scalar.inputs.indexOf(column)).evaluate);

/** Returns undefined if the known values do not decide it, or if the expression fails for them. */
function knownValueOf(scalar: Scalar, known: Damage["known"]): SqlValue | undefined {
  if (!scalar.inputs.every((column) => known.has(column)) || !isRepeatable(scalar)) return undefined;
  try {
    return compiled(scalar)(scalar.inputs.map((column) => known.get(column) ?? null));
  } catch {
    return undefined;
  } finally {
    takeValueLosses();
  }
}

function among(known: Damage["known"], columns: readonly Column[]): Damage["known"] {
  return new Map([...known].filter(([column]) => columns.includes(column)));
}

function mapped({ known, columns }: Damage, map: (column: Column) => readonly Column[]): Damage {
  return {
    known: new Map([...known].flatMap(([column, value]) => map(column).map((own) => [own, value] as const))),
    columns: columns?.flatMap(map),
  };
}
