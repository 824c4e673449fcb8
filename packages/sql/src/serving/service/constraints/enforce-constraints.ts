/**
 * Keeps unique constraints and foreign keys true while a statement writes. A *claim* says what written rows need of
 * other rows, such as that no other row has their unique value, or that their parent exists.
 *
 * The statement's records first join the transaction, with locks on the values that they take or give up. Then the
 * actions of foreign keys, such as CASCADE, add the records of other tables. Then the claims of all records are
 * verified.
 *
 * The locks keep a claim true among the transactions whose locks one server keeps. Between two servers, the tables'
 * *fences* do: only the holder of a fence can write its table. A writer *guards* both tables of a foreign key by
 * holding their fences. So a writer of the other table must take this writer's fence, which fails this writer's commit.
 */

import { runInSlices } from "../../../common/parser/incremental-work.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { requirePermissions } from "../../../engine/users/require-permissions.ts";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import type { WriteRows } from "../../../language/statements/postgresql/write-rows.ts";
import { type SelectContext, sessionPlanContext } from "../../reads/select/plan-select.ts";
import { claimsOf, locksOf } from "../../writes/constraints/changed-values.ts";
import { type Claim, isDeferred, verifyClaim } from "../../writes/constraints/claims.ts";
import { findMatches } from "../../writes/constraints/find-matches.ts";
import { hasAction, planAction } from "../../writes/constraints/referential-actions.ts";
import type { PlannedWrite } from "../../writes/plan-write.ts";
import type { WrittenRow } from "../../writes/write-target.ts";
import { withCurrentRows } from "../copy/whole-table.ts";
import { committedSourceOf, plannedCatalogueOf, requireUsableSources } from "../sessions/planned-catalogue.ts";
import { type LeasedContext, leaseWaitOf, lockWaitOf, type WriteContext } from "../sessions/with-lease.ts";

/** Returns the locks on the constraints' values that the rows need beside their own locks. */
export type ValueLocker = (written: readonly WrittenRow[]) => Promise<readonly string[]>;

/** Adds the plan's records to the transaction. Returns undefined if the statement must be planned again. */
type AddRecords = (plan: PlannedWrite, lockValues: ValueLocker) => Promise<readonly WrittenRow[] | undefined>;

/** The context has all tables, because a constraint also holds for tables that the user may not see. */
export function contextOfConstraints({ state, functions, session }: WriteContext): SelectContext {
  const [catalogue, { properties }] = [plannedCatalogueOf(state.catalogue, session), session];
  return {
    text: "",
    properties,
    catalogue,
    plan: sessionPlanContext(catalogue, functions, properties, postgresqlVersion),
  };
}

/** Like `add`. After an error, the transaction has none of the statement's records. */
export async function addEnforcing(
  statement: WriteRows,
  first: PlannedWrite,
  add: AddRecords,
  leased: LeasedContext,
): ReturnType<AddRecords> {
  const { pending } = leased;
  const { records, loads } = pending.mark;
  let written: readonly WrittenRow[] | undefined;
  try {
    written = await addWithActions(statement, first, add, leased);
    return written;
  } finally {
    if (written === undefined) pending.dropRecords(Math.min(records, pending.records.length), loads);
  }
}

async function addWithActions(
  statement: WriteRows,
  first: PlannedWrite,
  add: AddRecords,
  leased: LeasedContext,
): ReturnType<AddRecords> {
  const { pending, user, world, state } = leased;
  const selectContext = contextOfConstraints(leased);
  const { name, constraints } = committedSourceOf(first.source);
  if (!isUncommitted(first.source) && state.catalogue.sources.get(name)?.constraints !== constraints) return undefined;
  const all: Claim[] = [];
  const addClaiming = async (plan: PlannedWrite): ReturnType<AddRecords> => {
    let claims: Claim[] = [];
    const written = await add(plan, async (rows) => {
      claims = await runInSlices(
        claimsOf(
          plan.source,
          rows.map(({ record }) => record),
          selectContext,
        ),
        world.clock,
      );
      requireUsableSources(claims.flatMap(otherTableOf));
      return claims.filter(({ kind }) => kind !== "parent").flatMap(locksOf);
    });
    if (written !== undefined && claims.length > 0) pending.addClaims(claims);
    all.push(...claims);
    return written;
  };
  const written = await addClaiming(first);
  if (written === undefined) return undefined;
  // The iteration also reaches the claims of the actions.
  for (const claim of all) {
    if (!hasAction(claim)) continue;
    const { source } = claim.child;
    if (user !== undefined) await requirePermissions(user, { writes: [source.topic] });
    await guardTables([source], leased);
    if ((await addClaiming(planAction(claim, { statement, selectContext }))) === undefined) return undefined;
  }
  // A default can be the very value that the parent has given up.
  const open = all.filter((claim) => !hasAction(claim) || claim.action === "SET DEFAULT");
  await guardTables(open.flatMap(otherTableOf), leased);
  await lockClaims(
    open.filter(({ kind }) => kind === "parent"),
    leased,
  );
  await verifyClaims(open.filter((claim) => !isDeferred(claim)).sort(restrictionsFirst), leased);
  return written;
}

const isRestriction = (claim: Claim): boolean => claim.kind === "children" && claim.action === "RESTRICT";
/** RESTRICT is verified first, because it explains a failure better than what other actions have caused. */
const restrictionsFirst = (one: Claim, other: Claim): number =>
  Number(isRestriction(other)) - Number(isRestriction(one));

export const otherTableOf = (claim: Claim): DataSource[] =>
  claim.kind === "unique" ? [] : [claim.kind === "parent" ? claim.parent.source : claim.child.source];

/** Takes or confirms the fences of tables that a constraint reads. The written tables must be fenced before. */
export async function guardTables(tables: readonly DataSource[], leased: LeasedContext): Promise<void> {
  for (const table of new Map(tables.map((each) => [each.topic, each])).values())
    if (!isUncommitted(table)) await leased.lease.guard(table, leaseWaitOf(leased.session, leased.signal));
}

/** The rows are read afterwards, so it does not matter who had the locks before. */
export async function lockClaims(claims: readonly Claim[], { lease, session, signal }: LeasedContext): Promise<void> {
  const shared = claims.filter((claim) => !isUncommitted((claim.kind === "unique" ? claim.key : claim.parent).source));
  if (shared.length > 0) await lease.lock([...new Set(shared.flatMap(locksOf))].sort(), lockWaitOf(session, signal));
}

/** Rejects with the violation of the first claim that is false. */
export async function verifyClaims(claims: readonly Claim[], leased: LeasedContext): Promise<void> {
  const { user, pending } = leased;
  for (const claim of claims) {
    const work = verifyClaim(claim);
    for (let next = work.next(); !next.done;) {
      const request = next.value;
      if (user !== undefined) await requirePermissions(user, { reads: [request.key.source.topic] });
      const rows: Row[] = [];
      await withCurrentRows(leased, async (options) => {
        for await (const row of findMatches(request, { ...options, pending })) {
          options.memory.add(entryBytes + estimateBytes(row));
          rows.push(row);
        }
      });
      next = work.next(rows);
    }
  }
}
