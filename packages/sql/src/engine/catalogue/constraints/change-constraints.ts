/**
 * Updates the constraints in a table's *declaration*, its stored CREATE statement, after a statement has been applied
 * to the columns. A constraint is in one of three states:
 *
 *     valid          Writes enforce it, and all rows fulfil it.
 *     not valid      Writes enforce it, but older rows may break it. VALIDATE CONSTRAINT makes it valid.
 *     not enforced   It is only listed, and gives way to an enforced constraint with its name.
 *
 * Take `ALTER TABLE teams RENAME name TO label, DROP CONSTRAINT teams_code_key CASCADE, ADD CHECK (size > 0)`:
 *
 * 1. The existing constraints follow the columns, so `UNIQUE (name)` becomes `UNIQUE (label)`.
 * 2. DROP, RENAME and VALIDATE CONSTRAINT run in their order, so `teams_code_key` ends.
 * 3. The new constraints are added, here as `teams_size_check`. The caller checks the rows against them.
 * 4. `broken-keys.ts` drops the foreign keys of other tables that have referred to `teams_code_key`.
 *
 * A logged statement whose version lacks `enforcesConstraints` skips the steps 2 and 3, because rows may break its
 * constraints. It has only logged its foreign keys, for TRUNCATE … CASCADE, and these count as not enforced. Its table
 * has `hasLostConstraints`, so a later migration may drop a constraint that the table does not list.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { matchingName } from "../../../language/postgresql/binding/scope.ts";
import { versionOf } from "../../../language/settings/statement-version.ts";
import { type Constraint, type ForeignKey, isUniqueIndex } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { AlterTable, ConstraintChange } from "../../../language/statements/postgresql/alter-table.ts";
import { plainConstraint } from "../../../language/statements/postgresql/constraints.ts";
import { type Catalogue, tryFindSource, withSource } from "../catalogue.ts";
import type {
  ApplyStatementOptions,
  CatalogueStatement,
  LoggedForeignKey,
  StatementOutcome,
} from "../catalogue-statement.ts";
import { withoutBrokenKeys } from "./broken-keys.ts";
import { afterColumnChanges } from "./changed-columns.ts";
import {
  constraintsOf,
  defaultKeyNameOf,
  defineConstraint,
  isEnforced,
  isKeyName,
  requireCompilable,
  withConstraintsOf,
  withErrorsAt,
} from "./define-constraint.ts";

/** The maximum number of unique constraints of a table. Each of them can need an index. */
export const uniquesMax = 32;

/** The catalogue and the warnings that the steps of one statement share. */
interface Change {
  /** It has the table with its new columns. */
  readonly catalogue: Catalogue;
  readonly context: PlanContext;
  readonly warnings: string[];
  /** The statement is from the log. Its writer has accepted it, so a replay must not refuse it. */
  readonly isReplayed?: true | undefined;
}

/** `outcome` has the statement's columns, and `before` is the catalogue without the statement. */
export function withChangedConstraints(
  outcome: StatementOutcome,
  before: Catalogue,
  statement: CatalogueStatement,
  context: PlanContext,
  { foreignKeys, isReplayed }: Pick<ApplyStatementOptions, "foreignKeys" | "isReplayed">,
): StatementOutcome {
  const warnings = [...(outcome.warnings ?? [])];
  const change = { catalogue: outcome.catalogue, context, warnings, isReplayed };
  // CREATE … IF NOT EXISTS leaves the catalogue unchanged if the table exists.
  const definesTable =
    statement.type === "alter table" || (statement.type === "create source" && outcome.catalogue !== before);
  const changed = definesTable ? withOwnConstraints(statement, before, change, foreignKeys) : outcome.catalogue;
  if (changed === "skipped") return { catalogue: before, message: outcome.message };
  const catalogue =
    changed.sources === before.sources ? changed : withoutBrokenKeys(changed, before, statement, warnings);
  return { ...outcome, catalogue, ...(warnings.length > 0 && { warnings }) };
}

/** The steps 1 to 3. An ALTER TABLE in a DO block is skipped as a whole if one of its constraints exists. */
function withOwnConstraints(
  statement: AlterTable | CreateSource,
  before: Catalogue,
  given: Change,
  loggedKeys: readonly LoggedForeignKey[] | undefined,
): Catalogue | "skipped" {
  const { context } = given;
  const [old, defined] = [tryFindSource(statement.name, before), tryFindSource(statement.name, given.catalogue)];
  // ALTER TABLE IF EXISTS has found no table.
  if (defined === undefined) return given.catalogue;
  const isAlter = statement.type === "alter table";
  const catalogue = isAlter
    ? afterColumnChanges(statement.changes, old as DataSource, given.catalogue)
    : given.catalogue;
  const change = { ...given, catalogue };
  let table = catalogue.sources.get(defined.name) as DataSource;
  if (!versionOf(context).enforcesConstraints) table = withLoggedKeys(table, old, statement, loggedKeys);
  else if (!isAlter) table = declareConstraints(statement, table, old, change);
  else if (statement.skipsDuplicates && addsDuplicate(statement, old as DataSource)) return "skipped";
  else table = alterConstraints(statement, table, old as DataSource, change);
  if (defined.columns !== old?.columns)
    for (const each of constraintsOf(table)) withErrorsAt(statement, () => requireCompilable(each, table, context));
  return catalogue.sources.get(table.name) === table ? catalogue : withSource(catalogue, table);
}

/** For a statement without `enforcesConstraints`: lists its logged foreign keys as not enforced. */
function withLoggedKeys(
  table: DataSource,
  old: DataSource | undefined,
  statement: AlterTable | CreateSource,
  logged: readonly LoggedForeignKey[] | undefined,
): DataSource {
  const keys = logged?.map(
    ({ name, columns, referencedTable }): ForeignKey => ({
      ...plainConstraint(name, statement),
      ...{ kind: "foreign key", state: "not enforced", columns, parent: referencedTable, parentColumns: [] },
      ...{ isMatchFull: false, onDelete: "NO ACTION", setColumns: [], onUpdate: "NO ACTION" },
    }),
  );
  if (statement.type === "alter table") return withConstraintsOf(table, keys ?? constraintsOf(table));
  const declaration = table.declaration && { ...table.declaration, hasLostConstraints: true as const };
  return withConstraintsOf({ ...table, ...(declaration && { declaration }) }, keys ?? constraintsOf(old));
}

/** A foreign key can refer to a unique constraint of the same statement. */
const inDefinitionOrder = (all: readonly Constraint[]): Constraint[] =>
  all.toSorted((one, other) => Number(one.kind === "foreign key") - Number(other.kind === "foreign key"));

/** CREATE OR REPLACE keeps only the unique indexes. */
function declareConstraints(
  { constraints: declared = [] }: CreateSource,
  table: DataSource,
  old: DataSource | undefined,
  change: Change,
): DataSource {
  const result = inDefinitionOrder(declared).reduce(
    (before, each) => withNewConstraint(before, each, change),
    withConstraintsOf(table, table.ownsTopic ? constraintsOf(old).filter(isUniqueIndex) : []),
  );
  for (const { name, kind } of constraintsOf(old).filter(isEnforced))
    if (kind !== "primary key" && !constraintsOf(result).some((each) => each.name === name))
      change.warnings.push(`The constraint ${name} is no longer declared, so it is dropped.`);
  const lost = old?.declaration?.hasLostConstraints && result.declaration;
  return lost ? { ...result, declaration: { ...lost, hasLostConstraints: true } } : result;
}

/** Whether the name is taken. A constraint that is not enforced gives way to an enforced one. */
const blocks = (existing: Constraint, added: Constraint): boolean =>
  existing.name === added.name && (isEnforced(existing) || !isEnforced(added));

export function withNewConstraint(
  table: DataSource,
  declared: Constraint,
  { catalogue, context }: Pick<Change, "catalogue" | "context">,
): DataSource {
  const subject = defaultSpelling(table.name);
  if (table.declaration === undefined)
    throw new StatementError(
      declared,
      `${subject} cannot have a constraint, because it was created by a query or in another dialect.`,
      "wrong_object_type",
    );
  const added = defineConstraint(declared, table, catalogue, context);
  const all = constraintsOf(table);
  if (added.kind === "primary key") {
    const others = all.filter(({ kind }) => kind !== "primary key");
    return withConstraintsOf(table, added.name === defaultKeyNameOf(table) ? others : [...others, added]);
  }
  if (all.some((each) => blocks(each, added)))
    throw new StatementError(added, `${subject} already has the constraint ${added.name}.`, "duplicate_object");
  if (added.kind === "unique" && all.filter(({ kind }) => kind === "unique").length >= uniquesMax)
    throw new StatementError(
      added,
      `A table can have at most ${uniquesMax} unique constraints.`,
      "program_limit_exceeded",
    );
  return withConstraintsOf(table, inDefinitionOrder([...all.filter(({ name }) => name !== added.name), added]));
}

/** Leaves out the constraints of an ADD COLUMN IF NOT EXISTS whose column exists. */
function addedBy({ constraints = [] }: AlterTable, old: DataSource): Constraint[] {
  return constraints.flatMap((each) =>
    each.type === "add" && !(each.ofNewColumn && matchingName(old.columns, each.ofNewColumn)[0]) ? each.constraint : [],
  );
}

const addsDuplicate = (statement: AlterTable, old: DataSource): boolean =>
  addedBy(statement, old).some((added) => constraintsOf(old).some((existing) => blocks(existing, added)));

/** The steps 2 and 3 of ALTER TABLE. */
function alterConstraints(statement: AlterTable, given: DataSource, old: DataSource, change: Change): DataSource {
  let table = given;
  for (const each of statement.constraints ?? [])
    if (each.type !== "add") table = alterConstraint(table, each, { old, statement, ...change });
  for (const each of inDefinitionOrder(addedBy(statement, old))) table = withNewConstraint(table, each, change);
  return table;
}

/** Drops, renames or validates one constraint. For the PRIMARY KEY, that concerns only its name; see `dropped-keys.ts`. */
function alterConstraint(
  table: DataSource,
  change: Exclude<ConstraintChange, { type: "add" }>,
  { old, statement, warnings, isReplayed }: Change & { readonly old: DataSource; readonly statement: AlterTable },
): DataSource {
  const { name } = change;
  const subject = defaultSpelling(table.name);
  const all = constraintsOf(table);
  const isNamed = (each: Constraint): boolean => each.name === name && !isUniqueIndex(each);
  // The table does not list a PRIMARY KEY that has its default name.
  const key: Constraint = { ...plainConstraint(name, statement), kind: "primary key" };
  const found = all.find(isNamed) ?? (isKeyName(name, table) ? key : undefined);
  if (found === undefined) {
    // The constraint has ended with a column that this statement drops.
    if (constraintsOf(old).some(isNamed)) return table;
    const message = `${subject} has no constraint ${name}.`;
    const mayBeLost = table.declaration?.hasLostConstraints && (change.type !== "validate" || isReplayed);
    if (!(change.type === "drop" && change.isIfExists) && !mayBeLost)
      throw new StatementError(statement.name, message, "undefined_object");
    warnings.push(message);
    return table;
  }
  const replacedBy = (...next: Constraint[]): DataSource =>
    withConstraintsOf(table, found === key ? [...all, ...next] : all.flatMap((each) => (each === found ? next : each)));
  switch (change.type) {
    case "drop":
      return replacedBy();
    case "rename":
      if (!all.some((each) => each.name === change.to)) return replacedBy({ ...found, name: change.to });
      throw new StatementError(
        statement.name,
        `${subject} already has the constraint ${change.to}.`,
        "duplicate_object",
      );
    case "validate":
      if (!isEnforced(found) && !isReplayed)
        throw new StatementError(
          statement.name,
          `${name} is NOT ENFORCED, so it cannot be validated. ADD it again without these words.`,
          "object_not_in_prerequisite_state",
        );
      return found.state === "not valid" ? replacedBy({ ...found, state: "valid" }) : table;
  }
}
