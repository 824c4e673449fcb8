/**
 * Releases up to 0.12 have not logged the constraints of a file. So a file that differs from their tables in nothing
 * else is taken for the one that created them. It must change nothing, and its constraints may not fit the rows.
 */

import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { constraintsOf, isEnforced } from "../../../engine/catalogue/constraints/define-constraint.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { type InSession, withType } from "./declarations.ts";

export const lostConstraintsWarning =
  "The tables of this file are from 0.12, and do not enforce its constraints. They will with the file's next change, or after ALTER TABLE … ADD.";

/** The file as 0.12 has read it. Undefined if it has no constraint, or if one of its tables is newer or has got one. */
export function withoutLostConstraints(all: readonly InSession[], { sources }: Catalogue): InSession[] | undefined {
  const tables = withType("create source", all).map(({ statement }) => sources.get(statement.name.name));
  if (!tables.some((table) => table?.declaration) || !tables.every(isFormer)) return undefined;
  const former = all.map((each) => ({ ...each, statement: withoutConstraints(each.statement) }));
  return former.some(({ statement }, at) => statement !== all[at]?.statement) ? former : undefined;
}

function isFormer(table: DataSource | undefined): boolean {
  if (table?.declaration === undefined) return table !== undefined;
  return table.declaration.hasLostConstraints === true && !constraintsOf(table).some(isEnforced);
}

function withoutConstraints(statement: Statement): Statement {
  if (statement.type === "create index" && statement.isUnique) return { ...statement, isUnique: false };
  if (statement.type === "create type" && (statement.domain?.isNotNull || statement.domain?.checks.length))
    return { ...statement, domain: { isNotNull: false, checks: [] } };
  if (
    statement.type === "create source" &&
    statement.constraints?.some((each) => each.kind !== "primary key" && isEnforced(each))
  )
    return { ...statement, constraints: undefined };
  return statement;
}
