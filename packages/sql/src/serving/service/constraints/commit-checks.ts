/**
 * Checks constraints at COMMIT: the deferred constraints, and all constraints if the transaction may have lost its
 * locks.
 *
 * Each write has left *claims*, which say what its rows need of other rows, such as that a parent with the id 7 exists.
 * These are verified again. A *load* (a large COPY) has no claims, so its table is scanned. A *lease* holds the
 * transaction's locks, and the *fences* that keep other servers from writing its tables.
 */

import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import { type Constraint, hasSameConstraints, isGuarded } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import { type Claim, isDeferred } from "../../writes/constraints/claims.ts";
import { conflictError } from "../../writes/write-conflicts.ts";
import { committedSourceOf } from "../sessions/planned-catalogue.ts";
import type { LeasedContext } from "../sessions/with-lease.ts";
import { lockClaims, otherTableOf, verifyClaims } from "./enforce-constraints.ts";
import { checkLoads, guardTogether, lockTables, parentsOf } from "./whole-tables.ts";

const isDeferredConstraint = ({ timing }: Constraint): boolean => timing === "deferred";

export async function checkDeferred(leased: LeasedContext): Promise<void> {
  await verifyClaims(openClaimsOf(leased).filter(isDeferred), leased);
  for (const table of loadedTablesOf(leased)) {
    const { uniques = [], foreignKeys = [] } = table.constraints ?? {};
    if ([...uniques, ...foreignKeys].some(isDeferredConstraint)) await checkLoads(table, isDeferredConstraint, leased);
  }
}

/**
 * Checks the immediate constraints under a new lease. With `has locks`, another lease still has the locks, and the new
 * lease only needs the fences.
 */
export async function checkAgain(leased: LeasedContext, need: "needs locks" | "has locks"): Promise<void> {
  const { pending, state } = leased;
  const written = [...new Set([...pending.records, ...pending.loads].map(({ source }) => source))].filter(
    (source) => !isUncommitted(source),
  );
  const hasMissedConstraint = (old: DataSource): boolean =>
    !hasSameConstraints(state.catalogue.sources.get(old.name) ?? old, old);
  const changed = need === "needs locks" ? written.map(committedSourceOf).find(hasMissedConstraint) : undefined;
  if (changed !== undefined) throw conflictError(changed);
  const [claims, loaded] = [openClaimsOf(leased), loadedTablesOf(leased)];
  const parents = loaded.flatMap((table) => parentsOf(table, leased));
  const guarded = [...written.filter(isGuarded), ...claims.flatMap(otherTableOf), ...parents];
  await guardTogether(guarded, leased);
  if (need === "needs locks") {
    await lockTables(parents, leased);
    await lockClaims(claims, leased);
  }
  try {
    await verifyClaims(claims.filter((claim) => !isDeferred(claim)).map(asNoAction), leased);
    // Any write to a loaded table is a conflict anyway, so its unique values are still unique.
    for (const table of loaded)
      await checkLoads(table, (each) => each.kind === "foreign key" && !isDeferredConstraint(each), leased);
  } catch (error) {
    throw sqlStateOf(error).startsWith("23") ? conflictError(guarded[0] as DataSource) : error;
  }
}

/** After a RESTRICT, a later statement may have brought the parent back with new children. */
const asNoAction = (claim: Claim): Claim => (claim.kind === "children" ? { ...claim, action: "NO ACTION" } : claim);

/** Returns the transaction's claims, except those of constraints that have been dropped. */
function openClaimsOf({ pending, state }: LeasedContext): Claim[] {
  return pending.claims.filter((claim) => {
    const { source } = claim.kind === "unique" ? claim.key : claim.child;
    if (isUncommitted(source)) return true;
    const { uniques = [], foreignKeys = [] } = state.catalogue.sources.get(source.name)?.constraints ?? {};
    // A renamed constraint keeps its position in the text of its statement.
    return [...uniques, ...foreignKeys].some(
      ({ name, at }) => name === claim.constraint.name || at === claim.constraint.at,
    );
  });
}

function loadedTablesOf({ pending, state }: LeasedContext): DataSource[] {
  const loaded = pending.loads.flatMap(({ source, truncation }) =>
    truncation || !isGuarded(source) ? [] : source.name,
  );
  return [...new Set(loaded)].flatMap((name) => state.catalogue.sources.get(name) ?? []);
}
