/**
 * Finds indexes by their names, for DROP INDEX and ALTER INDEX … RENAME TO. As in PostgreSQL, a unique constraint and a
 * PRIMARY KEY count as indexes with their names. So a name can belong to an index of a store, to a constraint, or to
 * both, as after CREATE UNIQUE INDEX on a stored table.
 */

import { declaredSpelling } from "../../../common/parser/names.ts";
import { withoutSchema } from "../../../common/parser/qualified-names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { type Constraint, isUniqueIndex } from "../../../language/sources/constraints.ts";
import { type DataSource, indexesOf } from "../../../language/sources/source.ts";
import { plainConstraint } from "../../../language/statements/postgresql/constraints.ts";
import type { RenameIndex } from "../../../language/statements/postgresql/indexes.ts";
import type { Catalogue } from "../catalogue.ts";
import type { StatementOutcome } from "../catalogue-statement.ts";
import { sourceOfIndex, withIndexes, withSkippedIndex } from "../indexes.ts";
import { constraintsOf, keyNameOf, visibleKeyOf, withConstraintsOf } from "./define-constraint.ts";
import { indexNameOf } from "./unique-indexes.ts";

interface FoundIndex {
  readonly source: DataSource;
  readonly constraint: Constraint | undefined;
}

function findIndex(name: Identifier, catalogue: Catalogue): FoundIndex | undefined {
  // Only the name of CREATE UNIQUE INDEX includes its schema.
  const hasName = (each: Constraint, { declaration }: DataSource): boolean =>
    isUniqueIndex(each)
      ? indexNameOf(each) === name.name
      : indexNameOf(each) === withoutSchema(name).name && declaration?.name.schema === name.schema;
  for (const source of catalogue.sources.values()) {
    const constraint = indexedConstraintsOf(source, name).find((each) => hasName(each, source));
    if (constraint !== undefined) return { source, constraint };
  }
  const source = sourceOfIndex(name.name, catalogue);
  return source && { source, constraint: undefined };
}

/** A table does not list a PRIMARY KEY that has its default name. */
function indexedConstraintsOf(table: DataSource, node: Identifier): Constraint[] {
  const uniques = constraintsOf(table).filter(({ kind }) => kind === "unique");
  if (table.declaration === undefined || table.kind !== "TABLE" || visibleKeyOf(table).length === 0) return uniques;
  return [...uniques, { ...plainConstraint(keyNameOf(table), node), kind: "primary key" }];
}

const missingIndexError = (name: Identifier, condition: "undefined_object" | "undefined_table"): StatementError =>
  new StatementError(
    name,
    `The index ${declaredSpelling(name)} does not exist. If its CREATE INDEX was skipped, add IF EXISTS.`,
    condition,
  );

/** Throws unless DROP INDEX can drop each name. */
export function requireIndexes(names: readonly Identifier[], catalogue: Catalogue): void {
  for (const name of names) {
    const found = findIndex(name, catalogue);
    if (found === undefined && !catalogue.skippedIndexes?.has(name.name))
      throw missingIndexError(name, "undefined_object");
    if (found?.constraint !== undefined && !isUniqueIndex(found.constraint))
      throw new StatementError(
        name,
        `${found.constraint.name} is a constraint. Use ALTER TABLE … DROP CONSTRAINT.`,
        "dependent_objects_still_exist",
      );
  }
}

export function renameIndex({ name, to, isIfExists }: RenameIndex, catalogue: Catalogue): StatementOutcome {
  const message = "ALTER INDEX";
  const found = findIndex(name, catalogue);
  if (found === undefined && !catalogue.skippedIndexes?.has(name.name)) {
    if (isIfExists) return { catalogue, message: `The index ${declaredSpelling(name)} does not exist.` };
    throw missingIndexError(name, "undefined_table");
  }
  if (findIndex(to, catalogue) !== undefined)
    throw new StatementError(to, `The index ${declaredSpelling(to)} already exists.`, "duplicate_table");
  if (found === undefined) return { catalogue: withSkippedIndex(catalogue, to), message };
  const source = found.constraint ? withRenamedConstraint(found.source, found.constraint, to) : found.source;
  const indexes = indexesOf(source).map((each) => (each.name === name.name ? { ...each, name: to.name } : each));
  return { catalogue: withIndexes(catalogue, source, indexes), message };
}

function withRenamedConstraint(table: DataSource, old: Constraint, to: Identifier): DataSource {
  const renamed = { ...old, name: declaredSpelling(isUniqueIndex(old) ? to : withoutSchema(to)) };
  const all = constraintsOf(table);
  if (all.some((each) => each.name === renamed.name))
    throw new StatementError(to, `The table already has the constraint ${renamed.name}.`, "duplicate_object");
  if (old.kind !== "primary key") return withConstraintsOf(table, all.with(all.indexOf(old), renamed));
  return withConstraintsOf(table, [...all.filter(({ kind }) => kind !== "primary key"), renamed]);
}
