/** For `samsa sql apply`: compares the constraints and unique indexes of a declared table with the existing ones. */

import { constraintsOf, isEnforced } from "../../../engine/catalogue/constraints/define-constraint.ts";
import { indexNameOf, uniqueIndexesOf } from "../../../engine/catalogue/constraints/unique-indexes.ts";
import { parseExpression, shapeOf } from "../../../language/postgresql/constraints/stored-expressions.ts";
import { type Constraint, isUniqueIndex } from "../../../language/sources/constraints.ts";
import { type DataSource, indexesOf, type ViewIndex } from "../../../language/sources/source.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import { printConstraint } from "../../../language/statements/postgresql/constraints.ts";

/** The layout of its expressions does not count. */
function textOf(constraint: Constraint): string {
  const shape = (text: string): string => shapeOf(parseExpression(text));
  if (constraint.kind === "check") return printConstraint({ ...constraint, condition: shape(constraint.condition) });
  if (constraint.kind !== "unique") return printConstraint(constraint);
  const items = constraint.items.map((item) => ("column" in item ? item : { expression: shape(item.expression) }));
  return printConstraint({ ...constraint, items, condition: constraint.condition && shape(constraint.condition) });
}

/** Neither the name of the key nor a constraint that is not enforced is worth a new version of a table. */
const comparedAmong = (all: readonly Constraint[]): Constraint[] =>
  all.filter((each) => each.kind !== "primary key" && isEnforced(each) && !isUniqueIndex(each));

/** `replaced` returns the table after the statement, which has given its constraints their names. */
export function haveSameConstraints(
  create: CreateSource,
  old: DataSource,
  replaced: () => DataSource | undefined,
): boolean {
  const textsOf = (table: DataSource | undefined): string =>
    comparedAmong(constraintsOf(table)).map(textOf).sort().join("\n");
  return textsOf(old) === (comparedAmong(create.constraints ?? []).length > 0 ? textsOf(replaced()) : "");
}

/** Undefined if it has none. */
export function withoutForeignKeys(create: CreateSource): CreateSource | undefined {
  const constraints = create.constraints?.filter(({ kind }) => kind !== "foreign key");
  return constraints?.length === create.constraints?.length ? undefined : { ...create, constraints };
}

type CreatedIndex = Pick<ViewIndex, "name"> &
  Partial<Pick<ViewIndex, "columns" | "search">> & { readonly unique?: string };

/** The indexes from CREATE INDEX, in a form that can be compared. */
export function createdIndexesOf(source: DataSource | undefined): CreatedIndex[] {
  if (source === undefined) return [];
  const all = new Map<string, CreatedIndex>();
  for (const { name, columns, search, isOfConstraint } of indexesOf(source))
    if (!isOfConstraint) all.set(name, { name, columns, search });
  for (const unique of uniqueIndexesOf(source)) {
    const name = indexNameOf(unique);
    all.set(name, { ...all.get(name), name, unique: textOf(unique) });
  }
  return [...all.values()];
}
