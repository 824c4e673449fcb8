/**
 * A *claim* is what written rows need of the other rows, for one constraint and some of its values. For example, a new
 * order with `customer_id = 7` claims that the customer 7 exists. The transaction locks these values, so the claim
 * stays true until the commit. A claim is only about the present rows, so it can be verified again at any time: for a
 * deferred constraint, or after another server has taken over the locks.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { violationError } from "../../../common/parser/violations.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { describeKey, type Link, type RowKey } from "../../../language/postgresql/constraints/row-keys.ts";
import { missingParentError } from "../../../language/postgresql/constraints/row-rules.ts";
import type { ReferentialAction, UniqueConstraint } from "../../../language/sources/constraints.ts";

/** Values of a constraint's columns, by the text that encodes them. Equal values have the same text. */
export type KeyValues = ReadonlyMap<string, Row>;

/** At most one row has each value. */
export interface UniqueClaim {
  readonly kind: "unique";
  readonly constraint: UniqueConstraint;
  readonly key: RowKey;
  readonly values: KeyValues;
  /** The texts of the values that rows have given up. They are only locked, so that their next writer waits. */
  readonly released: ReadonlySet<string>;
}

/** Rows of the referencing table (children) have gained these values, so each value needs a parent. */
export interface ParentClaim extends Link {
  readonly kind: "parent";
  readonly values: KeyValues;
}

/** Rows of the referenced table (parents) have given up these values, so no child may keep one. */
export interface ChildrenClaim extends Link {
  readonly kind: "children";
  readonly values: KeyValues;
  readonly action: ReferentialAction;
  /** The new values by the texts of the old ones. Undefined if the parents were deleted. */
  readonly successors: KeyValues | undefined;
}

export type Claim = UniqueClaim | ParentClaim | ChildrenClaim;

/** Asks for the rows that have one of the values, as the transaction sees them. */
export interface MatchesRequest {
  readonly type: "matches";
  readonly key: RowKey;
  readonly values: KeyValues;
}

export const isDeferred = (claim: Claim): boolean =>
  claim.constraint.timing === "deferred" && !(claim.kind === "children" && claim.action === "RESTRICT");

export function textOfRow(key: RowKey, row: Row): string | undefined {
  const values = key.valuesOf(row);
  return values && key.textOf(values);
}

/** Throws the violation if the claim is false. */
export function* verifyClaim(claim: Claim): Generator<MatchesRequest, void, readonly Row[]> {
  if (claim.kind === "unique") {
    const { key, values, constraint } = claim;
    const seen = new Set<string | undefined>();
    for (const row of values.size > 0 ? yield { type: "matches", key, values } : [])
      if (seen.size === seen.add(textOfRow(key, row)).size)
        throw duplicateError(constraint.name, key, key.valuesOf(row) as Row);
    return;
  }
  const { child, parent } = claim;
  // The table that probably settles the claim is read first. `open` has the values that may still violate it.
  let open = claim.values;
  if (claim.kind === "children") open = (yield* split(child, open)).found;
  if (claim.kind === "parent" || claim.action !== "RESTRICT") open = (yield* split(parent, open)).missing;
  if (claim.kind === "parent") open = (yield* split(child, open)).found;
  const [orphan] = open.values();
  if (orphan !== undefined) throw claim.kind === "parent" ? orphanError(claim, orphan) : referencedError(claim, orphan);
}

function* split(
  key: RowKey,
  values: KeyValues,
): Generator<MatchesRequest, { readonly found: KeyValues; readonly missing: KeyValues }, readonly Row[]> {
  const rows = values.size > 0 ? yield { type: "matches", key, values } : [];
  const texts = new Set(rows.map((row) => textOfRow(key, row)));
  const among = (isFound: boolean): KeyValues => new Map([...values].filter(([text]) => texts.has(text) === isFound));
  return { found: among(true), missing: among(false) };
}

function duplicateError(constraint: string, key: RowKey, values: Row): Error {
  return violationError("unique_violation", {
    message: `duplicate key value violates unique constraint "${constraint}"`,
    detail: `${describeKey(key, values)} already exists.`,
    table: defaultSpelling(key.source.name),
    constraint,
  });
}

export function orphanError({ constraint, child, parent }: Link, values: Row): Error {
  const detail = `${describeKey(child, values)} is not present in table "${defaultSpelling(parent.source.name)}".`;
  return missingParentError(child.source, constraint, detail);
}

function referencedError({ constraint: { name }, child, parent }: Link, values: Row): Error {
  const table = defaultSpelling(child.source.name);
  return violationError("foreign_key_violation", {
    message: `update or delete on table "${defaultSpelling(parent.source.name)}" violates foreign key constraint "${name}" on table "${table}"`,
    detail: `${describeKey(parent, values)} is still referenced from table "${table}".`,
    table,
    constraint: name,
  });
}
