/** Refuses a statement that would be skipped, although here it would have to change a result. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { sequenceOf } from "../../../engine/catalogue/sequences.ts";
import type { AuthenticatedUser } from "../../../engine/users/user.ts";
import { quoteQualifiedName } from "../../../language/postgresql/parser/words.ts";
import type { StatementWithoutEffect } from "../../../language/statements/postgresql/without-effect.ts";

export function requireNoEffect(
  statement: StatementWithoutEffect,
  catalogue: Catalogue,
  user: AuthenticatedUser | undefined,
): void {
  const { isGrant, droppedSequences = [] } = statement;
  const { sources } = catalogue;
  requireEmptySchemas(statement, catalogue);
  // Without logins, everybody already has each permission.
  if (isGrant && user !== undefined)
    throw new StatementError(
      statement,
      "GRANT is not supported, because the ACLs of the topics give permissions. Use samsa acls, and make a dump with pg_dump --no-privileges.",
      "feature_not_supported",
    );
  for (const source of droppedSequences.length > 0 ? sources.values() : [])
    for (const column of source.declaration?.columns ?? []) {
      const sequence = sequenceOf(source, column);
      if (sequence !== undefined && droppedSequences.includes(sequence))
        throw new StatementError(
          statement,
          `A serial column has the sequence ${sequence}. First run ALTER TABLE ${nameOf(source)} ALTER COLUMN ${nameOf(column.name)} DROP DEFAULT.`,
          "dependent_objects_still_exist",
        );
    }
}

function requireEmptySchemas(statement: StatementWithoutEffect, { sources, plainViews, types }: Catalogue): void {
  const { names = [], isCascading } = statement.droppedSchemas ?? {};
  for (const schema of names) {
    if (schema === "pg_catalog" || schema === "information_schema")
      throw new StatementError(statement, `The system needs the schema ${schema}.`, "dependent_objects_still_exist");
    const all = [...sources.keys(), ...(plainViews?.keys() ?? []), ...types.keys()];
    // The name of an object in another schema than `public` begins with that schema.
    const found = all.find((name) => (/^(.+?)\./.exec(defaultSpelling(name))?.[1] ?? "public") === schema);
    if (found === undefined) continue;
    const remedy = `First drop the objects in the schema ${schema}, such as ${nameOf({ name: found })}.`;
    throw isCascading
      ? new StatementError(statement, `CASCADE is not supported for a schema. ${remedy}`, "feature_not_supported")
      : new StatementError(statement, `The schema is not empty. ${remedy}`, "dependent_objects_still_exist");
  }
}

const nameOf = ({ name }: { readonly name: string }): string => quoteQualifiedName(defaultSpelling(name));
