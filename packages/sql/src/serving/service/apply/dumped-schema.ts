/** Lets `samsa sql apply` take a schema from pg_dump, which has psql's commands and adds keys with ALTER TABLE. */
import { applyChanges } from "../../../engine/catalogue/alter-table.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { TableChange } from "../../../language/statements/postgresql/alter-table.ts";
import type { Statement } from "../../../language/statements/statement.ts";

/** These lines are only for psql. The others keep their numbers. */
export function withoutPsqlLines(text: string): string {
  return text.replaceAll(
    /^(?:\\(?:un)?restrict \w+|SELECT pg_catalog\.set_config\('search_path', '', false\);)$/gm,
    "",
  );
}

/** Moves keys, constraints, defaults and identities that are added later into the CREATE TABLE before them. */
export function withMergedAlterations(statements: readonly Statement[]): Statement[] {
  const merged: Statement[] = [];
  const positions = new Map<string, number>();
  for (const statement of statements) {
    if (statement.type === "create source") positions.set(statement.name.name, merged.length);
    merged.push(statement);
    if (statement.type !== "alter table") continue;
    const position = positions.get(statement.name.name);
    const { changes, constraints: stated = [] } = statement;
    const added = stated.flatMap((each) => (each.type === "add" ? each.constraint : []));
    if (position === undefined || !changes.every(completesCreate) || added.length < stated.length) continue;
    const create = merged[position] as CreateSource;
    const constraints = added.length > 0 ? [...(create.constraints ?? []), ...added] : create.constraints;
    merged[position] = { ...create, columns: applyChanges(create, changes), constraints };
    merged[merged.length - 1] = { ...statement, changes: [], constraints: undefined };
  }
  return merged;
}

const completesCreate = (change: TableChange): boolean =>
  change.type === "key" || (change.type === "change" && change.to.default !== undefined);
