/**
 * Handles a file whose tables were logged without their constraints (`hasLostConstraints`). If the file differs from
 * these tables in nothing else, it is taken for the file that created them. Applying that file must change nothing,
 * because its constraints may not fit the rows.
 */

import { defaultSpelling, printAsWritten } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { constraintsOf, isEnforced } from "../../../engine/catalogue/constraints/define-constraint.ts";
import { byDefault } from "../../../engine/catalogue/sequences.ts";
import { quoteQualifiedName } from "../../../language/postgresql/parser/words.ts";
import type { Constraint } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { printConstraint } from "../../../language/statements/postgresql/constraints.ts";
import { printStatement } from "../../../language/statements/print-statement.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { type InSession, withType } from "./declarations.ts";

/** One for each constraint of the file, in an order in which their statements can run. */
export function lostConstraintWarnings(all: readonly InSession[], { sources }: Catalogue): string[] {
  const warningOf = (subject: string, remedy: string): string =>
    `${subject} is not enforced, because it was declared before 0.13. ${remedy}`;
  const enforcing = (text: string): string => `To enforce it, run: ${text};`;
  const remedyFor = ({ name }: Identifier, text: string, otherwise: string): string =>
    sources.get(name)?.ownsTopic ? enforcing(text) : `Other producers can write its topic, so ${otherwise}.`;
  const lost = all.filter(({ statement }) => withoutConstraints(statement) !== statement);
  const domains = withType("create type", lost).map(({ statement }) =>
    warningOf(
      `The domain ${defaultSpelling(statement.name.name)}`,
      enforcing(printStatement({ ...statement, isReplacing: true })),
    ),
  );
  const indexes = withType("create index", lost).map(({ statement }) => {
    // With IF NOT EXISTS, or without a name, the existing index gets the constraint.
    const isRepeatable = statement.ifNotExists || statement.name === undefined;
    const text = isRepeatable
      ? statement.text
      : statement.text.replace(/\bINDEX(?:\s+CONCURRENTLY)?\b/i, "$& IF NOT EXISTS");
    const subject = `A unique index of ${defaultSpelling(statement.on.name)}`;
    return warningOf(subject, remedyFor(statement.on, text, "leave out UNIQUE"));
  });
  const constraints = withType("create source", lost)
    .flatMap(({ statement: { name, constraints = [] } }) => constraints.map((constraint) => ({ name, constraint })))
    .filter(({ constraint }) => isLost(constraint))
    .sort(
      (one, other) => Number(one.constraint.kind === "foreign key") - Number(other.constraint.kind === "foreign key"),
    )
    .map(({ name, constraint }) => {
      const [table, definition] = [defaultSpelling(name.name), printConstraint(constraint)];
      const text = `ALTER TABLE ${quoteQualifiedName(table)} ADD ${definition}`;
      return warningOf(`${definition} of ${table}`, remedyFor(name, text, "add NOT ENFORCED"));
    });
  const identities = withType("create source", lost).flatMap(({ statement: { name, columns } }) =>
    columns
      .filter(({ isAlways }) => isAlways)
      .map((column) => {
        const [table, own] = [defaultSpelling(name.name), printAsWritten(column.name)];
        const text = `ALTER TABLE ${quoteQualifiedName(table)} ALTER COLUMN ${own} SET GENERATED ALWAYS`;
        return warningOf(`GENERATED ALWAYS of ${table}.${own}`, enforcing(text));
      }),
  );
  return [...domains, ...indexes, ...constraints, ...identities];
}

const isLost = (constraint: Constraint): boolean => constraint.kind !== "primary key" && isEnforced(constraint);

/** The file without constraints. Undefined if it has none, or if one of its tables was logged with constraints. */
export function withoutLostConstraints(all: readonly InSession[], { sources }: Catalogue): InSession[] | undefined {
  const tables = withType("create source", all).map(({ statement }) => sources.get(statement.name.name));
  if (!tables.some((table) => table?.declaration) || !tables.every(isFormer)) return undefined;
  const former = all.map((each) => ({ ...each, statement: withoutConstraints(each.statement) }));
  return former.some(({ statement }, at) => statement !== all[at]?.statement) ? former : undefined;
}

function isFormer(table: DataSource | undefined): boolean {
  if (table?.declaration === undefined) return table !== undefined;
  return table.declaration.hasLostConstraints === true && !constraintsOf(table).some(isEnforced);
}

function withoutConstraints(statement: Statement): Statement {
  if (statement.type === "create index" && statement.isUnique) return { ...statement, isUnique: false };
  if (statement.type === "create type" && (statement.domain?.isNotNull || statement.domain?.checks.length))
    return { ...statement, domain: { isNotNull: false, checks: [] } };
  if (
    statement.type === "create source" &&
    (statement.constraints?.some(isLost) || statement.columns.some(({ isAlways }) => isAlways))
  )
    return { ...statement, columns: statement.columns.map(byDefault), constraints: undefined };
  return statement;
}
