/**
 * For `samsa sql apply`: finds the ALTER TABLE statements that give an existing table the columns that a file declares.
 * A CREATE shows a new type, but a rename looks like a drop, and a drop loses values. So the file must state these two,
 * and they are skipped once the table has them.
 */

import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import { printDataType } from "../../../common/parser/data-types.ts";
import { printAsWritten } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { applyChanges } from "../../../engine/catalogue/alter-table.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { hasAllValuesOf } from "../../../engine/catalogue/wider-types.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { AlterTable, TableChange } from "../../../language/statements/postgresql/alter-table.ts";

const find = (columns: readonly ColumnDefinition[], { name }: Identifier): ColumnDefinition | undefined =>
  columns.find((each) => each.name.name === name);

export const isRenameOrDrop = (change: TableChange): boolean =>
  change.type === "drop" || (change.type === "change" && change.to.name !== undefined);

/** Returns those of the `stated` changes that the table still needs, and the table with its new names. */
export function openMigrationsOf(
  create: CreateSource,
  stated: readonly TableChange[],
  old: DataSource,
): { readonly alterations: AlterTable[]; readonly renamed: DataSource } {
  let { declaration } = old;
  const alterations: AlterTable[] = [];
  for (const change of stated) {
    if (declaration === undefined || change.type === "add" || change.type === "key") continue;
    const column = printAsWritten(change.name);
    if (find(create.columns, change.name) !== undefined)
      throw new StatementError(
        change.name,
        `The CREATE still has ${column}. Change it too, or run this with samsa psql.`,
      );
    if (find(declaration.columns, change.name) === undefined) continue;
    if (change.type === "drop") alterations.push(alteration(create, change, `DROP COLUMN ${column}`));
    else {
      alterations.push(
        alteration(create, change, `RENAME COLUMN ${column} TO ${printAsWritten(change.to.name ?? change.name)}`),
      );
      declaration = { ...declaration, columns: applyChanges(declaration, [change]) };
    }
  }
  return { alterations, renamed: { ...old, ...(declaration && { declaration }) } };
}

/** The new types that CREATE OR REPLACE refuses. */
export function typeAlterationOf(create: CreateSource, old: DataSource, { types }: Catalogue): AlterTable | undefined {
  const retyped = create.columns.filter(({ name, dataType, role }) => {
    const column = old.columns.find((each) => each.name === name.name && each.role !== "computed");
    const fits = role === undefined ? hasAllValuesOf : isSameType;
    return column !== undefined && role !== "COMPUTED" && !fits(resolveType(dataType, types), column.type);
  });
  if (!old.ownsTopic || retyped.length === 0) return undefined;
  const changes = retyped.map(({ name, dataType }): TableChange => ({ type: "change", name, to: { dataType } }));
  const texts = retyped.map(
    ({ name, dataType }) => `ALTER COLUMN ${printAsWritten(name)} TYPE ${printDataType(dataType)}`,
  );
  return { ...alteration(create, changes[0] as TableChange, texts.join(", ")), changes };
}

function alteration({ name, at }: CreateSource, change: TableChange, changeText: string): AlterTable {
  const text = `ALTER TABLE ${printAsWritten(name)} ${changeText}`;
  return { type: "alter table", kind: "TABLE", name, isIfExists: false, changes: [change], notices: [], text, at };
}
