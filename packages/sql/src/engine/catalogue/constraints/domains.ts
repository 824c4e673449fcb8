/**
 * Keeps the constraints of domains, as in `CREATE DOMAIN price AS numeric CHECK (VALUE > 0)`, and turns them into rules
 * for the rows of each table with such a column. To all other code, a domain is only another name for its type. In a
 * statement, a type from CREATE TYPE or CREATE DOMAIN has the kind `own`.
 */

import type { DataType } from "../../../common/parser/data-types.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { compileDomain } from "../../../language/postgresql/constraints/row-rules.ts";
import type { CheckConstraint, Domain, RowRule } from "../../../language/sources/constraints.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { CreateType } from "../../../language/statements/custom-types.ts";
import { printConstraint } from "../../../language/statements/postgresql/constraints.ts";
import { usesType } from "../alter-type.ts";
import { type Catalogue, withMapEntry, withoutMapEntry } from "../catalogue.ts";
import { isEnforced, requireOwnTopic, unusedName, withErrorsAt } from "./define-constraint.ts";

/** Undefined for other types, and for a domain without constraints. Throws if an array or a STRUCT has a domain. */
function domainOf(type: DataType, { domains }: Catalogue, node: SyntaxNode): Domain | undefined {
  if (type.type === "own") return domains?.get(type.name.name);
  for (const [name, domain] of domains ?? [])
    if (usesType(type, { name }))
      throw new StatementError(
        node,
        `The domain ${domain.name} has constraints, so it is not supported within another type.`,
        "feature_not_supported",
      );
  return undefined;
}

export const printDomain = (domain: Domain | undefined): string =>
  JSON.stringify(domain && [domain.isNotNull, domain.checks.map(printConstraint)]);

/** Adds, replaces or removes the constraints of the statement's type, which `catalogue` has already. */
export function withDomain(create: CreateType, catalogue: Catalogue, context: PlanContext): Catalogue {
  const { name, dataType, domain: declared } = create;
  // Any CREATE TYPE can be another name for a domain.
  const base = domainOf(dataType, catalogue, create);
  const checks = [...(base?.checks ?? [])];
  for (const check of declared?.checks.filter(isEnforced) ?? []) {
    const own: CheckConstraint = { ...check, state: "valid", timeZone: context.castZone };
    checks.push({ ...own, name: check.name || unusedName(defaultSpelling(name.name), [], "check", checks) });
  }
  const isNotNull = base?.isNotNull === true || declared?.isNotNull === true;
  const domain = isNotNull || checks.length > 0 ? { name: defaultSpelling(name.name), isNotNull, checks } : undefined;
  const { domains = new Map<string, Domain>(), types } = catalogue;
  if (printDomain(domain) === printDomain(domains.get(name.name))) return catalogue;
  if (domain === undefined) return { ...catalogue, domains: withoutMapEntry(domains, name.name) };
  withErrorsAt(create, () => compileDomain(domain, types.get(name.name) as SqlType, context));
  return { ...catalogue, domains: withMapEntry(domains, name.name, domain) };
}

export function domainRulesOf(table: DataSource, catalogue: Catalogue, node: SyntaxNode): RowRule[] {
  if (!catalogue.domains?.size) return [];
  return (table.declaration?.columns ?? []).flatMap(({ name, dataType }): RowRule | [] => {
    const domain = domainOf(dataType, catalogue, node);
    if (domain === undefined) return [];
    requireOwnTopic(table, node, `Use the base type of the domain ${domain.name}`);
    return { kind: "domain", column: name.name, domain };
  });
}
