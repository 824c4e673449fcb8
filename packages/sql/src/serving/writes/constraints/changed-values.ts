/**
 * Derives the *claims* of written rows, and the locks that keep them true until the commit. A claim is what a
 * constraint needs of the other rows. For example, inserting an order with `customer_id = 7` claims that the parent
 * table has the customer 7, and deleting that customer claims that no child refers to it. Values are identified by a
 * *text* that encodes them.
 */

import { type IncrementalWork, mapIncrementally } from "../../../common/parser/incremental-work.ts";
import { isSameValue } from "../../../common/values/comparing.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { compileLink, compileUnique, type RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import type { UniqueConstraint } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { hashKey } from "../../../storage/stores/sort-keys.ts";
import { sharedLockOf, valueLockOf } from "../row-locks.ts";
import type { Claim } from "./claims.ts";

/** A new row has no `before`, and a deleted row no `after`. Both are whole rows, laid out as in `ReadNode`. */
export interface RowChange {
  readonly before?: Row | undefined;
  readonly after?: Row | undefined;
}

const uniqueKeys = new WeakMap<DataSource, ReadonlyMap<UniqueConstraint, RowKey>>();

export function uniqueKeysOf(source: DataSource, context: PlanContext): ReadonlyMap<UniqueConstraint, RowKey> {
  const keys =
    uniqueKeys.get(source) ??
    new Map(source.constraints?.uniques.map((each) => [each, compileUnique(each, source, context)]));
  uniqueKeys.set(source, keys);
  return keys;
}

interface ChangedValues {
  readonly gained: Map<string, Row>;
  readonly deleted: Map<string, Row>;
  readonly replaced: Map<string, Row>;
  /** The new values, by the texts of the values that they replace. */
  readonly successors: Map<string, Row>;
}

/** As in PostgreSQL, a `referenced` value also changes with its spelling, such as the case of a `citext`. */
function* changedValuesOf(
  key: RowKey,
  changes: readonly RowChange[],
  role?: "referenced",
): IncrementalWork<ChangedValues> {
  const found: ChangedValues = { gained: new Map(), deleted: new Map(), replaced: new Map(), successors: new Map() };
  yield* mapIncrementally(changes, ({ before, after }) => {
    const [old, next] = [before && key.valuesOf(before), after && key.valuesOf(after)];
    const [oldText, nextText] = [old && key.textOf(old), next && key.textOf(next)];
    if (oldText === nextText && (role !== "referenced" || isSameValue(old ?? null, next ?? null))) return;
    if (next && nextText) found.gained.set(nextText, next);
    if (!old || !oldText) return;
    (after ? found.replaced : found.deleted).set(oldText, old);
    if (after) found.successors.set(oldText, next ?? key.parts.map(({ evaluate }) => evaluate(after)));
  });
  return found;
}

/** `catalogue` has all tables, also those that the user may not see. */
export function* claimsOf(
  source: DataSource,
  changes: readonly RowChange[],
  { catalogue, plan }: { readonly catalogue: Catalogue; readonly plan: PlanContext },
): IncrementalWork<Claim[]> {
  const claims: Claim[] = [];
  const tableNamed = (name: string) => (name === source.name ? source : catalogue.sources.get(name));
  for (const [constraint, key] of uniqueKeysOf(source, plan)) {
    const { gained: values, deleted, replaced } = yield* changedValuesOf(key, changes);
    const released = new Set([...deleted.keys(), ...replaced.keys()]);
    if (values.size + released.size > 0) claims.push({ kind: "unique", constraint, key, values, released });
  }
  for (const constraint of source.constraints?.foreignKeys ?? []) {
    const link = compileLink(constraint, source, tableNamed(constraint.parent) as DataSource);
    const { gained: values } = yield* changedValuesOf(link.child, changes);
    if (values.size > 0) claims.push({ kind: "parent", ...link, values });
  }
  const references = changes.some(({ before }) => before) ? (source.constraints?.references ?? []) : [];
  for (const { child, key: constraint } of references) {
    const link = { kind: "children", ...compileLink(constraint, tableNamed(child) as DataSource, source) } as const;
    const { deleted, replaced, successors } = yield* changedValuesOf(link.parent, changes, "referenced");
    if (deleted.size > 0) claims.push({ ...link, values: deleted, action: constraint.onDelete, successors: undefined });
    if (replaced.size > 0) claims.push({ ...link, values: replaced, action: constraint.onUpdate, successors });
  }
  return claims;
}

/**
 * Returns the names of a claim's locks. Children share the lock of their parent's value, so they wait neither for each
 * other nor for an UPDATE of the parent's other columns.
 */
export function locksOf(claim: Claim): string[] {
  const texts = [...claim.values.keys(), ...(claim.kind === "unique" ? claim.released : [])];
  const locks = texts.map(valueLockNamerOf(claim.kind === "unique" ? claim.key : claim.parent));
  return claim.kind === "parent" ? locks.map(sharedLockOf) : locks;
}

/** Returns a function from the text of the key's values to the name of their exclusive lock. */
export function valueLockNamerOf({ source, fields }: RowKey): (text: string) => string {
  const prefix = hashKey(fields);
  return (text) => valueLockOf(source.topic, prefix + text);
}
