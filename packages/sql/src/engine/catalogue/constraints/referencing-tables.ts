/** Finds the tables that TRUNCATE must empty together: a table, and the *children* whose foreign keys reference it. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../catalogue.ts";
import { constraintsOf } from "./define-constraint.ts";

/** The other visible tables whose foreign keys lead to one of these, directly or not. */
export function referencingTables(tables: readonly string[], { sources }: Catalogue): string[] {
  const reached = new Set(tables);
  for (const table of reached)
    for (const child of sources.values())
      if (child.ownsTopic && constraintsOf(child).some((each) => each.kind === "foreign key" && each.parent === table))
        reached.add(child.name);
  return [...reached].filter((name) => !tables.includes(name));
}

/** Throws if another table has an enforced foreign key to one of these. */
export function requireAllChildren(emptied: readonly string[], { sources }: Catalogue): void {
  for (const name of emptied)
    for (const { child } of sources.get(name)?.constraints?.references ?? [])
      if (!emptied.includes(child))
        throw conditionError(
          "feature_not_supported",
          `A foreign key of ${defaultSpelling(child)} refers to ${defaultSpelling(name)}. TRUNCATE both, or add CASCADE.`,
        );
}
