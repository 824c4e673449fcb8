/**
 * Checks one declared constraint against its table, and completes it as PostgreSQL does. In the table `items`, `FOREIGN
 * KEY (order_id) REFERENCES orders` gets the name `items_order_id_fkey`, and the key of `orders` as its referenced
 * columns. A foreign key leads from a *child* table to its *parent*.
 *
 * Constraints are kept in the table's *declaration*, its stored CREATE statement, with their expressions as text. They
 * are only enforced for a table that *owns* its topic, which means that it was declared without KAFKA_TOPIC.
 */

import { orderedKeyOf } from "../../../common/parser/columns.ts";
import { declaredSpelling, defaultSpelling } from "../../../common/parser/names.ts";
import { withoutSchema } from "../../../common/parser/qualified-names.ts";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { conditionOf, type SqlCondition } from "../../../common/parser/sql-state.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { isInteger, type SqlType } from "../../../common/values/sql-type.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { matchingName } from "../../../language/postgresql/binding/scope.ts";
import { compileUnique } from "../../../language/postgresql/constraints/row-keys.ts";
import { compileRowRules } from "../../../language/postgresql/constraints/row-rules.ts";
import { columnsIn, parseExpression } from "../../../language/postgresql/constraints/stored-expressions.ts";
import { comparisonKeyOf } from "../../../language/postgresql/expressions/comparison-keys.ts";
import { refusingAt } from "../../../language/postgresql/expressions/evaluation.ts";
import { isCitext } from "../../../language/postgresql/expressions/types.ts";
import { isVolatile } from "../../../language/postgresql/expressions/volatile.ts";
import { allNodes } from "../../../language/postgresql/parser/nodes.ts";
import {
  type Constraint,
  type ForeignKey,
  haveSameNames,
  plainColumnsOf,
  type UniqueConstraint,
} from "../../../language/sources/constraints.ts";
import { type DataSource, declaredKeyOf, isGeneratedKey } from "../../../language/sources/source.ts";
import { constraintNameLengthMax } from "../../../language/statements/postgresql/constraints.ts";
import type { Catalogue } from "../catalogue.ts";
import { isText } from "../wider-types.ts";

export const constraintsOf = (table: DataSource | undefined): readonly Constraint[] =>
  table?.declaration?.constraints ?? [];

export function withConstraintsOf(table: DataSource, all: readonly Constraint[]): DataSource {
  const old = constraintsOf(table);
  if (table.declaration === undefined || (all.length === old.length && all.every((each, at) => each === old[at])))
    return table;
  return { ...table, declaration: { ...table.declaration, constraints: all.length > 0 ? all : undefined } };
}

export const isEnforced = ({ state }: Constraint): boolean => state !== "not enforced";

export const visibleKeyOf = (table: DataSource): string[] =>
  declaredKeyOf(table).filter((name) => !isGeneratedKey(table, name));

export const keyNameOf = (table: DataSource): string =>
  constraintsOf(table).find(({ kind }) => kind === "primary key")?.name ?? defaultKeyNameOf(table);

/** A logged statement can have the default name without the capitals of a quoted table. */
export const isKeyName = (name: string, table: DataSource): boolean =>
  name === keyNameOf(table) ||
  (keyNameOf(table) === defaultKeyNameOf(table) && name === defaultKeyNameOf(table, { foldsDefaultNames: true }));

type Naming = Pick<PlanContext, "foldsDefaultNames">;

export const defaultKeyNameOf = (table: DataSource, naming: Naming = {}): string =>
  defaultNameOf(tableSpellingOf(table, naming), [], "pkey");

function tableSpellingOf({ name, declaration }: DataSource, { foldsDefaultNames }: Naming): string {
  const own = declaration === undefined ? { name } : withoutSchema(declaration.name);
  return foldsDefaultNames ? defaultSpelling(own.name) : declaredSpelling(own);
}

export function columnSpellingOf(name: string, { declaration }: DataSource): string {
  return declaredSpelling(declaration?.columns.find((each) => each.name.name === name)?.name ?? { name });
}

/** `table` has the constraints so far. */
export function defineConstraint(
  declared: Constraint,
  table: DataSource,
  catalogue: Catalogue,
  context: PlanContext,
): Constraint {
  if (declared.kind === "primary key") return declared;
  if (isEnforced(declared)) requireOwnTopic(table, declared, "Add NOT ENFORCED to the constraint");
  if (declared.kind === "unique" && declared.state === "not valid")
    throw new StatementError(declared, "A UNIQUE constraint cannot be NOT VALID.", "feature_not_supported");
  if (declared.kind === "check" && declared.timing !== "immediate")
    throw new StatementError(declared, "A CHECK constraint cannot be DEFERRABLE.", "feature_not_supported");
  return withErrorsAt(declared, () => {
    const resolved = { ...withColumns(declared, table, catalogue), timeZone: context.castZone };
    requireCompilable(resolved, table, context);
    return { ...resolved, name: declared.name || unusedNameOf(resolved, table, context) };
  });
}

export function requireOwnTopic(table: DataSource, node: SyntaxNode, remedy: string): void {
  if (table.ownsTopic) return;
  throw new StatementError(
    node,
    `Other producers can write the topic of ${defaultSpelling(table.name)}, so a constraint cannot be enforced there. ${remedy}, or use a table without KAFKA_TOPIC.`,
    "feature_not_supported",
  );
}

/** Gives errors the position of `node`, because a constraint's expressions are parsed from texts of their own. */
export function withErrorsAt<Result>(node: SyntaxNode, work: () => Result): Result {
  try {
    return refusingAt(node, work);
  } catch (error) {
    if (error instanceof SqlError) throw new StatementError(node, `${error.reason}.`, conditionOf(error));
    throw error instanceof StatementError ? new StatementError(node, error.message, conditionOf(error)) : error;
  }
}

function findColumns(names: readonly string[], table: DataSource, node: SyntaxNode): string[] {
  return names.map((name) => {
    const [column] = matchingName(table.columns, { name });
    if (column !== undefined && !isGeneratedKey(table, column.name)) return column.name;
    const message = `${defaultSpelling(table.name)} has no column ${defaultSpelling(name)}.`;
    throw new StatementError(node, message, "undefined_column");
  });
}

function withColumns(declared: Constraint, table: DataSource, { sources }: Catalogue): Constraint {
  const find = (names: readonly string[]): string[] => findColumns(names, table, declared);
  if (declared.kind === "unique") {
    const items = declared.items.map((item) =>
      "column" in item ? { column: find([item.column])[0] as string } : item,
    );
    return { ...declared, items };
  }
  if (declared.kind !== "foreign key") return declared;
  const own = { ...declared, columns: find(declared.columns), setColumns: find(declared.setColumns) };
  if (!isEnforced(own)) return own;
  const parent = own.parent === table.name ? table : sources.get(own.parent);
  if (parent === undefined)
    throw new StatementError(own, `The table ${defaultSpelling(own.parent)} does not exist.`, "undefined_table");
  requireOwnTopic(parent, own, "Add NOT ENFORCED to the foreign key");
  // Only a table that was declared as stored keeps the order of its key.
  if (
    own.parentColumns.length === 0 &&
    visibleKeyOf(parent).length > 1 &&
    !orderedKeyOf(parent.declaration?.columns ?? [])
  )
    throw new StatementError(
      own,
      `List the columns of ${defaultSpelling(parent.name)} that it references.`,
      "feature_not_supported",
    );
  const parentColumns =
    own.parentColumns.length > 0 ? findColumns(own.parentColumns, parent, own) : visibleKeyOf(parent);
  const problem = findLinkProblem({ ...own, parentColumns }, table, parent);
  if (problem !== undefined) throw new StatementError(own, ...problem);
  return { ...own, parentColumns };
}

/** Why the foreign key cannot be enforced between these tables. */
export function findLinkProblem(
  { columns, parentColumns, setColumns, onDelete, onUpdate }: ForeignKey,
  child: DataSource,
  parent: DataSource,
): readonly [reason: string, SqlCondition] | undefined {
  const name = defaultSpelling(parent.name);
  const uniques = constraintsOf(parent).flatMap((each) =>
    each.kind === "unique" && isEnforced(each) && each.timing === "immediate" ? [plainColumnsOf(each) ?? []] : [],
  );
  if (parentColumns.length === 0) return [`${name} has no PRIMARY KEY.`, "invalid_foreign_key"];
  if (!parent.ownsTopic || ![visibleKeyOf(parent), ...uniques].some((key) => haveSameNames(key, parentColumns)))
    return [`${name} has no unique constraint on the referenced columns.`, "invalid_foreign_key"];
  if (columns.length !== parentColumns.length)
    return ["The foreign key has not as many columns as it references.", "invalid_foreign_key"];
  if (setColumns.some((each) => !columns.includes(each)))
    return ["ON DELETE can only set columns of its foreign key.", "invalid_column_reference"];
  const setsColumns = onDelete.startsWith("SET") || onUpdate.startsWith("SET") || onUpdate === "CASCADE";
  for (const [at, each] of columns.entries()) {
    const own = child.columns.find((column) => column.name === each);
    const other = parent.columns.find((column) => column.name === parentColumns[at]);
    if (own === undefined || other === undefined) continue;
    if (own.role === "computed" && setsColumns)
      return [`${defaultSpelling(each)} is computed, so no action can set it.`, "syntax_error"];
    const types = `${formatPostgresqlType(own.type)} and ${formatPostgresqlType(other.type)}`;
    if (!areComparable(own.type, other.type))
      return [`A foreign key cannot compare the types ${types}.`, "datatype_mismatch"];
  }
  return undefined;
}

/** Whether equal values of the two types have the same sort key. */
function areComparable(one: SqlType, other: SqlType): boolean {
  const isAnyText = (type: SqlType): boolean => isText(type) || isCitext(type);
  if ([one, other].every(isInteger) || [one, other].every(isAnyText)) return true;
  return formatPostgresqlType(one) === formatPostgresqlType(other);
}

const expressionsOf = ({ items, condition }: UniqueConstraint): string[] => [
  ...items.flatMap((item) => ("expression" in item ? item.expression : [])),
  ...(condition ? [condition] : []),
];

/** Throws if the constraint's expressions do not fit the table's columns. */
export function requireCompilable(constraint: Constraint, table: DataSource, context: PlanContext): void {
  if (!isEnforced(constraint)) return;
  if (constraint.kind === "check") compileRowRules([constraint], table, context, "new");
  if (constraint.kind !== "unique") return;
  const nodes = expressionsOf(constraint).flatMap((text) => allNodes(parseExpression(text)));
  if (nodes.some((node) => node.type === "call" && isVolatile(node)))
    throw new StatementError(constraint, "The functions of an index must be immutable.", "invalid_object_definition");
  // A write can spell an address in several ways, and these are not known to be equal.
  for (const { type } of compileUnique(constraint, table, context).parts) comparisonKeyOf(type, "equality");
}

/** Returns the columns of its own table that the constraint uses. */
export function columnsOfConstraint(constraint: Constraint, columns: readonly { readonly name: string }[]): string[] {
  if (constraint.kind === "primary key") return [];
  if (constraint.kind === "foreign key") return [...constraint.columns];
  if (constraint.kind === "check") return columnsIn(constraint.condition, columns);
  const plain = constraint.items.flatMap((item) => ("column" in item ? item.column : []));
  return [...plain, ...expressionsOf(constraint).flatMap((text) => columnsIn(text, columns))];
}

/** As in PostgreSQL. A constraint that is not enforced gives way to a new one with its name. */
function unusedNameOf(constraint: Constraint, table: DataSource, naming: Naming): string {
  const used = columnsOfConstraint(constraint, table.columns);
  const [columns, label] =
    constraint.kind === "unique"
      ? [constraint.items.map(nameOfItem), constraint.isIndex ? "idx" : "key"]
      : constraint.kind === "check"
        ? [used.length === 1 ? used : [], "check"]
        : [used, "fkey"];
  const taken = constraintsOf(table).filter((each) => isEnforced(each) || !isEnforced(constraint));
  const spelled = columns.map((name) =>
    naming.foldsDefaultNames ? defaultSpelling(name) : columnSpellingOf(name, table),
  );
  return unusedName(tableSpellingOf(table, naming), spelled, label, taken);
}

function nameOfItem(item: UniqueConstraint["items"][number]): string {
  if ("column" in item) return item.column;
  const expression = parseExpression(item.expression);
  return (expression.type === "call" && expression.name.written) || "expr";
}

export function unusedName(
  subject: string,
  columns: readonly string[],
  label: string,
  taken: readonly Constraint[],
): string {
  for (let number = 0; ; number++) {
    const name = defaultNameOf(subject, columns, `${label}${number || ""}`);
    if (!taken.some((each) => each.name === name)) return name;
  }
}

/** Joins the table or domain, the columns and the label. The longer of the first two parts is cut until it fits. */
function defaultNameOf(subject: string, columns: readonly string[], label: string): string {
  let [first, second] = [subject, columns.join("_")];
  const join = (): string => [first, second, label].filter(Boolean).join("_");
  while (join().length > constraintNameLengthMax)
    if (first.length > second.length) first = first.slice(0, -1);
    else second = second.slice(0, -1);
  return join();
}
