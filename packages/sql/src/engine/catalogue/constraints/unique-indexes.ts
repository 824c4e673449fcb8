/**
 * Applies CREATE UNIQUE INDEX and its DROP. Such an index is a unique constraint of its table, and is enforced like
 * one. If the table is stored and the index has only plain columns, it is also an ordinary index that SELECTs can use.
 * Only a table that *owns* its topic, because it was declared without KAFKA_TOPIC, can refuse duplicates.
 */

import { defaultSpelling, foldName } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { leadingExpressionOf, parseExpression } from "../../../language/postgresql/constraints/stored-expressions.ts";
import {
  haveSameNames,
  isUniqueIndex,
  type UniqueConstraint,
  type UniqueItem,
} from "../../../language/sources/constraints.ts";
import { columnsWithRole, type DataSource, indexesOf } from "../../../language/sources/source.ts";
import { plainConstraint, printConstraintDefinition } from "../../../language/statements/postgresql/constraints.ts";
import type { CreateIndex, DropIndex } from "../../../language/statements/postgresql/indexes.ts";
import { type Catalogue, findSource, withSource } from "../catalogue.ts";
import type { ApplyStatementOptions, StatementOutcome } from "../catalogue-statement.ts";
import { createIndex, dropIndex, hasPlainColumns } from "../indexes.ts";
import { withNewConstraint } from "./change-constraints.ts";
import {
  constraintsOf,
  defineConstraint,
  isEnforced,
  requireOwnTopic,
  withConstraintsOf,
  withErrorsAt,
} from "./define-constraint.ts";

/** Returns the name that the catalogue has for this constraint's index. */
export const indexNameOf = ({ name }: { readonly name: string }): string => foldName(name, '"').name;

export const uniqueIndexesOf = (table: DataSource): UniqueConstraint[] => constraintsOf(table).filter(isUniqueIndex);

export function createUniqueIndex(
  create: CreateIndex,
  catalogue: Catalogue,
  context: PlanContext,
  options: ApplyStatementOptions,
): StatementOutcome {
  const table = findSource(create.on, catalogue);
  if (create.searched) throw new StatementError(create, "Only a B-tree can be UNIQUE.", "feature_not_supported");
  if (!table.ownsTopic && isUniqueAlready(create, table)) return createIndex(create, catalogue, options);
  if (table.view !== undefined)
    throw new StatementError(
      create,
      "A view cannot refuse a row, so a UNIQUE index must have the columns of its key. Use CREATE INDEX.",
      "feature_not_supported",
    );
  requireOwnTopic(table, create, "Leave out UNIQUE");
  const unique = defineConstraint(declaredBy(create), table, catalogue, context) as UniqueConstraint;
  const definition = printConstraintDefinition(unique);
  const same = create.name
    ? undefined
    : uniqueIndexesOf(table).find((each) => printConstraintDefinition(each) === definition);
  const name = indexNameOf(same ?? unique);
  const columns = create.columns?.map((each) => each.name.name) ?? [];
  // A statement whose version lacks `enforcesConstraints` has created the index without its constraint.
  const isCompleted =
    (create.ifNotExists || create.name === undefined) &&
    indexesOf(table).some(
      (index) =>
        index.name === name &&
        haveSameNames(
          index.columns.map((each) => each.name),
          columns,
        ),
    );
  const isTaken = (source: DataSource): boolean =>
    constraintsOf(source).some((each) => each.kind === "unique" && isEnforced(each) && indexNameOf(each) === name) ||
    (!isCompleted && indexesOf(source).some((index) => index.name === name));
  if ([...catalogue.sources.values()].some(isTaken)) {
    const message = `The index ${defaultSpelling(name)} already exists.`;
    if (create.ifNotExists || same !== undefined) return { catalogue, message };
    throw new StatementError(create.name ?? create, message, "duplicate_table");
  }
  const constrained = withSource(catalogue, withNewConstraint(table, unique, { catalogue, context }));
  const plain = { ...create, name: { name, at: create.at }, isPartial: false };
  const isOrdinary = table.stored !== undefined && !isCompleted && hasPlainColumns(create, table);
  return isOrdinary ? createIndex(plain, constrained, options) : { catalogue: constrained, message: "Index created" };
}

/** Whether the index has all columns of the key, or of a constraint that the table's database enforces. */
function isUniqueAlready({ columns = [] }: CreateIndex, table: DataSource): boolean {
  const keys = [columnsWithRole(table, "key"), ...(table.declaration?.uniqueKeys ?? [])];
  const isIndexed = ({ name }: { readonly name: string }): boolean => columns.some((each) => each.name.name === name);
  return table.kind === "TABLE" && table.window === undefined && keys.some((key) => key.every(isIndexed));
}

function declaredBy(create: CreateIndex): UniqueConstraint {
  const { items = [], areNullsEqual = false, condition } = create.unique ?? {};
  const itemOf = (text: string): UniqueItem => {
    const expression = leadingExpressionOf(text);
    const node = parseExpression(expression);
    return node.type === "column" ? { column: node.name.name } : { expression };
  };
  return {
    ...plainConstraint(create.name ? (create.name.written ?? defaultSpelling(create.name.name)) : "", create),
    kind: "unique",
    items: withErrorsAt(create, () => items.map(itemOf)),
    areNullsEqual,
    isIndex: true,
    condition: condition || undefined,
  };
}

/** Like `dropIndex`, but also ends the constraints of unique ones. */
export function dropAnyIndex(drop: DropIndex, before: Catalogue): StatementOutcome {
  let catalogue = before;
  for (const table of before.sources.values()) {
    const dropped = constraintsOf(table).filter(
      (each) => each.kind === "unique" && drop.names.some(({ name }) => name === indexNameOf(each)),
    );
    const declared = dropped.find((each) => !isUniqueIndex(each));
    if (declared !== undefined)
      throw new StatementError(
        drop,
        `${declared.name} is a constraint. Use ALTER TABLE … DROP CONSTRAINT.`,
        "dependent_objects_still_exist",
      );
    const kept = constraintsOf(table).filter((each) => !dropped.includes(each));
    if (dropped.length > 0) catalogue = withSource(catalogue, withConstraintsOf(table, kept));
  }
  const outcome = dropIndex(drop, catalogue);
  return catalogue === before ? outcome : { catalogue: outcome.catalogue, message: "Index dropped" };
}
