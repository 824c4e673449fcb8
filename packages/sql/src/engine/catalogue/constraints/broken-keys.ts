/**
 * Finds the foreign keys that a statement breaks. A foreign key leads from a *child* table to a unique constraint of its
 * *parent*. So `DROP TABLE teams` breaks `members_team_fkey`, and so does the end of the referenced constraint. With
 * CASCADE the foreign key is dropped too, and otherwise the statement is refused.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { Constraint } from "../../../language/sources/constraints.ts";
import { type Catalogue, withSource } from "../catalogue.ts";
import type { CatalogueStatement } from "../catalogue-statement.ts";
import { constraintsOf, findLinkProblem, isEnforced, withConstraintsOf } from "./define-constraint.ts";

function isCascading(statement: CatalogueStatement): boolean {
  const parts =
    statement.type === "alter table" ? [...statement.changes, ...(statement.constraints ?? [])] : [statement];
  return parts.some((each) => "isCascading" in each && each.isCascading === true);
}

/** Throws if a foreign key has lost its table or its unique constraint, unless the statement has CASCADE. */
export function withoutBrokenKeys(
  given: Catalogue,
  before: Catalogue,
  statement: CatalogueStatement,
  warnings: string[],
): Catalogue {
  let catalogue = given;
  for (const child of given.sources.values()) {
    const isKept = (key: Constraint): boolean => {
      if (key.kind !== "foreign key") return true;
      const [oldParent, parent] = [before.sources.get(key.parent), given.sources.get(key.parent)];
      const oldChild = before.sources.get(child.name);
      // A user's catalogue lacks the tables that they may not see.
      if (oldParent === undefined || (oldParent === parent && oldChild === child)) return true;
      if (!isEnforced(key)) return parent !== undefined;
      const problem = parent && findLinkProblem(key, child, parent);
      if (parent !== undefined && problem === undefined) return true;
      // A plan of `samsa sql apply` first removes the indexes that it will create again.
      if (parent && oldChild && constraintsOf(oldChild).includes(key) && findLinkProblem(key, oldChild, oldParent))
        return true;
      const subject = `The foreign key ${key.name} of ${defaultSpelling(child.name)}`;
      if (problem?.[1] === "datatype_mismatch")
        throw new StatementError(statement, `${subject} is in the way. ${problem[0]}`, problem[1]);
      if (!isCascading(statement))
        throw new StatementError(
          statement,
          `${subject} depends on it. Drop that constraint first, or add CASCADE.`,
          "dependent_objects_still_exist",
        );
      warnings.push(`${subject} is dropped too.`);
      return false;
    };
    const changed = withConstraintsOf(child, constraintsOf(child).filter(isKept));
    if (changed !== child) catalogue = withSource(catalogue, changed);
  }
  return catalogue;
}
