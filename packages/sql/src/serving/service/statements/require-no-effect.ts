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
  { sources }: Catalogue,
  user: AuthenticatedUser | undefined,
): void {
  const { isGrant, droppedSequences = [] } = statement;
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

const nameOf = ({ name }: { readonly name: string }): string => quoteQualifiedName(defaultSpelling(name));
