/**
 * Updates constraints after ALTER TABLE has renamed or dropped columns. A constraint follows a rename, and so do the
 * foreign keys that other tables (*children*) have to this table. A constraint ends when one of its columns is dropped.
 */

import { matchingName } from "../../../language/postgresql/binding/scope.ts";
import { withRenamedColumn } from "../../../language/postgresql/constraints/stored-expressions.ts";
import type { Constraint } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { TableChange } from "../../../language/statements/postgresql/alter-table.ts";
import { type Catalogue, withSource } from "../catalogue.ts";
import { columnsOfConstraint, constraintsOf, withConstraintsOf } from "./define-constraint.ts";

type Columns = readonly { readonly name: string }[];

/** `old` is the table before the changes, and the catalogue `given` already has its new columns. */
export function afterColumnChanges(changes: readonly TableChange[], old: DataSource, given: Catalogue): Catalogue {
  let [catalogue, columns]: [Catalogue, Columns] = [given, old.columns];
  const update = (table: DataSource, change: (constraint: Constraint) => Constraint | []): void => {
    const changed = withConstraintsOf(table, constraintsOf(table).flatMap(change));
    if (changed !== table) catalogue = withSource(catalogue, changed);
  };
  for (const change of changes) {
    if (change.type === "add" || change.type === "key") continue;
    const from = matchingName(columns, change.name)[0]?.name;
    const to = change.type === "change" ? change.to.name?.name : undefined;
    if (from === undefined || (change.type === "change" && to === undefined)) continue;
    update(catalogue.sources.get(old.name) as DataSource, (each) => {
      if (!columnsOfConstraint(each, columns).includes(from)) return each;
      return to === undefined ? [] : renamedIn(each, columns, from, to);
    });
    if (to === undefined) continue;
    for (const child of catalogue.sources.values())
      update(child, (each) =>
        each.kind === "foreign key" && each.parent === old.name && each.parentColumns.includes(from)
          ? { ...each, parentColumns: replaced(each.parentColumns, from, to) }
          : each,
      );
    columns = columns.map((each) => (each.name === from ? { name: to } : each));
  }
  return catalogue;
}

const replaced = (names: readonly string[], from: string, to: string): string[] =>
  names.map((name) => (name === from ? to : name));

function renamedIn(constraint: Constraint, columns: Columns, from: string, to: string): Constraint {
  const inText = (text: string): string => withRenamedColumn(text, columns, from, to);
  switch (constraint.kind) {
    case "primary key":
      return constraint;
    case "check":
      return { ...constraint, condition: inText(constraint.condition) };
    case "foreign key":
      return {
        ...constraint,
        columns: replaced(constraint.columns, from, to),
        setColumns: replaced(constraint.setColumns, from, to),
      };
    case "unique":
      return {
        ...constraint,
        items: constraint.items.map((item) =>
          "column" in item
            ? { column: item.column === from ? to : item.column }
            : { expression: inText(item.expression) },
        ),
        condition: constraint.condition && inText(constraint.condition),
      };
  }
}
