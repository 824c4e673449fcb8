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
import { type Enforcement, lockClaims, otherTableOf, verifyClaims } from "./enforce-constraints.ts";
import { checkLoads, guardTogether, lockTables, parentsOf } from "./whole-tables.ts";

const isDeferredConstraint = ({ timing }: Constraint): boolean => timing === "deferred";

export async function checkDeferred(enforcement: Enforcement): Promise<void> {
  await verifyClaims(openClaimsOf(enforcement).filter(isDeferred), enforcement);
  for (const table of loadedTablesOf(enforcement)) {
    const { uniques = [], foreignKeys = [] } = table.constraints ?? {};
    if ([...uniques, ...foreignKeys].some(isDeferredConstraint))
      await checkLoads(table, isDeferredConstraint, enforcement);
  }
}

/**
 * Checks the immediate constraints under a new lease. With `has locks`, another lease still has the locks, and the new
 * lease only needs the fences.
 */
export async function checkAgain(enforcement: Enforcement, need: "needs locks" | "has locks"): Promise<void> {
  const { pending, state } = enforcement;
  const written = [...new Set([...pending.records, ...pending.loads].map(({ source }) => source))].filter(
    (source) => !isUncommitted(source),
  );
  const hasMissedConstraint = (old: DataSource): boolean =>
    !hasSameConstraints(state.catalogue.sources.get(old.name) ?? old, old);
  const changed = need === "needs locks" ? written.map(committedSourceOf).find(hasMissedConstraint) : undefined;
  if (changed !== undefined) throw conflictError(changed);
  const [claims, loaded] = [openClaimsOf(enforcement), loadedTablesOf(enforcement)];
  const parents = loaded.flatMap((table) => parentsOf(table, enforcement));
  const guarded = [...written.filter(isGuarded), ...claims.flatMap(otherTableOf), ...parents];
  await guardTogether(guarded, enforcement);
  if (need === "needs locks") {
    await lockTables(parents, enforcement);
    await lockClaims(claims, enforcement);
  }
  try {
    await verifyClaims(claims.filter((claim) => !isDeferred(claim)).map(asNoAction), enforcement);
    // Any write to a loaded table is a conflict anyway, so its unique values are still unique.
    for (const table of loaded)
      await checkLoads(table, (each) => each.kind === "foreign key" && !isDeferredConstraint(each), enforcement);
  } catch (error) {
    throw sqlStateOf(error).startsWith("23") ? conflictError(guarded[0] as DataSource) : error;
  }
}

/** After a RESTRICT, a later statement may have brought the parent back with new children. */
const asNoAction = (claim: Claim): Claim => (claim.kind === "children" ? { ...claim, action: "NO ACTION" } : claim);

/** Returns the transaction's claims, except those of constraints that have been dropped. */
function openClaimsOf({ pending, state }: Enforcement): Claim[] {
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

function loadedTablesOf({ pending, state }: Enforcement): DataSource[] {
  const loaded = pending.loads.flatMap(({ source, truncation }) =>
    truncation || !isGuarded(source) ? [] : source.name,
  );
  return [...new Set(loaded)].flatMap((name) => state.catalogue.sources.get(name) ?? []);
}
