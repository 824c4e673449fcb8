/**
 * Updates the constraints in a table's *declaration*, its stored CREATE statement, after a statement has been applied
 * to the columns. CREATE TABLE declares constraints, and ALTER TABLE adds, drops, renames or validates them. Any
 * statement can also break a foreign key of another table (the *child*) by changing the referenced table (the
 * *parent*).
 *
 * A statement whose version lacks `enforcesConstraints` adds none here, because rows may break them. Such a statement
 * has only logged its foreign keys, for TRUNCATE … CASCADE. These count as NOT ENFORCED.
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
import type { CatalogueStatement, LoggedForeignKey, StatementOutcome } from "../catalogue-statement.ts";
import { afterColumnChanges } from "./changed-columns.ts";
import {
  constraintsOf,
  defaultKeyNameOf,
  defineConstraint,
  findLinkProblem,
  isEnforced,
  keyNameOf,
  requireCompilable,
  withConstraintsOf,
  withErrorsAt,
} from "./define-constraint.ts";

/** The maximum number of unique constraints of a table. Each of them can need an index. */
export const uniquesMax = 32;

const withTable = (catalogue: Catalogue, table: DataSource): Catalogue =>
  catalogue.sources.get(table.name) === table ? catalogue : withSource(catalogue, table);

export function withChangedConstraints(
  outcome: StatementOutcome,
  before: Catalogue,
  statement: CatalogueStatement,
  context: PlanContext,
  logged: readonly LoggedForeignKey[] | undefined,
): StatementOutcome {
  const warnings = [...(outcome.warnings ?? [])];
  let { catalogue } = outcome;
  const isCreate = statement.type === "create source" && catalogue !== before;
  const [old, given] = [before, catalogue].map((each) =>
    isCreate || statement.type === "alter table" ? tryFindSource(statement.name, each) : undefined,
  );
  if (given !== undefined && (statement.type === "alter table" || statement.type === "create source")) {
    if (statement.type === "alter table")
      catalogue = afterColumnChanges(statement.changes, old as DataSource, catalogue);
    const table = catalogue.sources.get(given.name) as DataSource;
    const change = { catalogue, context, warnings };
    const changed = !versionOf(context).enforcesConstraints
      ? withLoggedKeys(table, old, statement, logged)
      : statement.type === "alter table"
        ? alterConstraints(statement, table, old as DataSource, change)
        : declareConstraints(statement, table, old, change);
    if (changed === undefined) return { catalogue: before, message: outcome.message };
    catalogue = withTable(catalogue, changed);
    if (given.columns !== old?.columns)
      for (const each of constraintsOf(changed))
        withErrorsAt(statement, () => requireCompilable(each, changed, context));
  }
  if (catalogue.sources !== before.sources) catalogue = withoutBrokenKeys(catalogue, before, statement, warnings);
  return { ...outcome, catalogue, ...(warnings.length > 0 && { warnings }) };
}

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

interface Change {
  readonly catalogue: Catalogue;
  readonly context: PlanContext;
  readonly warnings: string[];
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
  { catalogue, context }: Omit<Change, "warnings">,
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

/** Returns undefined if the whole statement is skipped. */
function alterConstraints(
  statement: AlterTable,
  given: DataSource,
  old: DataSource,
  change: Change,
): DataSource | undefined {
  const { constraints: changes = [], skipsDuplicates } = statement;
  const added = changes.flatMap((each) =>
    each.type === "add" && !(each.ofNewColumn && matchingName(old.columns, each.ofNewColumn)[0]) ? each.constraint : [],
  );
  if (skipsDuplicates && added.some((each) => constraintsOf(old).some((existing) => blocks(existing, each))))
    return undefined;
  const table = changes.reduce(
    (before, each) => (each.type === "add" ? before : alterConstraint(before, each, { old, statement, ...change })),
    given,
  );
  return inDefinitionOrder(added).reduce((before, each) => withNewConstraint(before, each, change), table);
}

function alterConstraint(
  table: DataSource,
  change: Exclude<ConstraintChange, { type: "add" }>,
  { old, statement, warnings }: Change & { readonly old: DataSource; readonly statement: AlterTable },
): DataSource {
  const { name } = change;
  const subject = defaultSpelling(table.name);
  const key: Constraint = { ...plainConstraint(keyNameOf(table), statement), kind: "primary key" };
  const all = constraintsOf(table);
  const found = [...all, key].find((each) => each.name === name && !isUniqueIndex(each));
  if (found === undefined) {
    // The constraint has ended with a column that this statement drops.
    if (constraintsOf(old).some((each) => each.name === name && !isUniqueIndex(each))) return table;
    const message = `${subject} has no constraint ${name}.`;
    const isExcused = change.type === "drop" ? change.isIfExists : false;
    if (!isExcused && table.declaration?.hasLostConstraints !== true)
      throw new StatementError(statement.name, message, "undefined_object");
    warnings.push(message);
    return table;
  }
  const replacedBy = (...next: Constraint[]): DataSource =>
    withConstraintsOf(
      table,
      all.includes(found) ? all.flatMap((each) => (each === found ? next : each)) : [...all, ...next],
    );
  if (change.type === "validate") return found.state === "not valid" ? replacedBy({ ...found, state: "valid" }) : table;
  if (change.type === "rename") {
    if (all.some((each) => each.name === change.to))
      throw new StatementError(
        statement.name,
        `${subject} already has the constraint ${change.to}.`,
        "duplicate_object",
      );
    return replacedBy({ ...found, name: change.to });
  }
  // Migration tools add the next key in a statement of its own.
  if (found.kind === "primary key" && !statement.changes.some(({ type }) => type === "key"))
    warnings.push(`The PRIMARY KEY of ${subject} stays until another one is added, because its records need a key.`);
  return replacedBy();
}

function isCascading(statement: CatalogueStatement): boolean {
  const parts =
    statement.type === "alter table" ? [...statement.changes, ...(statement.constraints ?? [])] : [statement];
  return parts.some((each) => "isCascading" in each && each.isCascading === true);
}

/** Throws if a foreign key has lost its table or its unique constraint, unless the statement has CASCADE. */
function withoutBrokenKeys(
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
    catalogue = withTable(catalogue, withConstraintsOf(child, constraintsOf(child).filter(isKept)));
  }
  return catalogue;
}
