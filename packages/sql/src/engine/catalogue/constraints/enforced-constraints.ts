/**
 * Derives after each statement what the writes to a table must check, from the constraints that the tables declare. The
 * result is the table's `constraints`: the rules for a single row, its unique constraints and foreign keys, and the
 * foreign keys of other tables (*children*) that reference it as their *parent*.
 *
 * A stored table also gets an index for each unique constraint that neither its key nor another index serves. If the
 * constraint is not *exact*, as for `lower(email)`, that index has a computed *term* for each row instead of the
 * columns.
 */

import type { SyntaxNode } from "../../../common/parser/tree.ts";
import type { PlanContext } from "../../../language/planning/plan-context.ts";
import { compileTerm, compileUnique } from "../../../language/postgresql/constraints/row-keys.ts";
import type { Constraint, EnforcedConstraints, ForeignKey, RowRule } from "../../../language/sources/constraints.ts";
import { haveSameNames } from "../../../language/sources/constraints.ts";
import { type DataSource, sortedKeyOf, type ViewIndex } from "../../../language/sources/source.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import type { Catalogue } from "../catalogue.ts";
import type { StatementOutcome } from "../catalogue-statement.ts";
import { uniquesMax } from "./change-constraints.ts";
import { columnsOfConstraint, constraintsOf, isEnforced } from "./define-constraint.ts";
import { domainRulesOf } from "./domains.ts";
import { indexNameOf } from "./unique-indexes.ts";

/** Between the ids of search indexes and those that views derive. */
const firstIndexId = 2 ** 45 + 2 ** 44;

const foreignKeysOf = (table: DataSource | undefined): ForeignKey[] =>
  constraintsOf(table).filter((each): each is ForeignKey => each.kind === "foreign key" && isEnforced(each));

/** `number` is the statement's offset in the log, from which new indexes get their ids. */
export function withEnforcedConstraints(
  outcome: StatementOutcome,
  before: Catalogue,
  statement: SyntaxNode,
  number: number,
  context: PlanContext,
): StatementOutcome {
  const { catalogue } = outcome;
  if (catalogue.sources === before.sources && catalogue.domains === before.domains) return outcome;
  const affected = new Set(catalogue.domains === before.domains ? [] : catalogue.sources.keys());
  for (const [one, other] of [
    [before, catalogue],
    [catalogue, before],
  ] as const)
    for (const [name, table] of one.sources)
      if (table.declaration !== undefined && other.sources.get(name) !== table)
        for (const each of [name, ...foreignKeysOf(table).map(({ parent }) => parent)]) affected.add(each);
  const changed = [...affected].flatMap((name) => {
    const table = catalogue.sources.get(name);
    if (table === undefined) return [];
    const [known, derived] = [before.sources.get(name)?.constraints, deriveConstraints(table, catalogue, statement)];
    const constraints = JSON.stringify(known) === JSON.stringify(derived) ? known : derived;
    const next = withNeededIndexes(
      constraints === table.constraints ? table : { ...table, constraints },
      number,
      context,
    );
    return next === table ? [] : [[name, next] as const];
  });
  if (changed.length === 0) return outcome;
  return { ...outcome, catalogue: { ...catalogue, sources: new Map([...catalogue.sources, ...changed]) } };
}

function deriveConstraints(table: DataSource, catalogue: Catalogue, node: SyntaxNode): EnforcedConstraints | undefined {
  const domainRules = domainRulesOf(table, catalogue, node);
  if (!table.ownsTopic) return undefined;
  const all = constraintsOf(table).filter(isEnforced);
  const foreignKeys = foreignKeysOf(table);
  const computed = table.declaration?.columns.filter(({ role, isNotNull }) => role === "COMPUTED" && isNotNull) ?? [];
  const rowRules: RowRule[] = [
    ...domainRules,
    ...computed.map(({ name }): RowRule => ({ kind: "not null", column: name.name })),
    // PostgreSQL checks them in the order of their names.
    ...all.filter((each) => each.kind === "check").sort(byName),
    ...foreignKeys.filter(({ isMatchFull, columns }) => isMatchFull && columns.length > 1),
  ];
  const references = [...catalogue.sources.values()].flatMap((child) =>
    foreignKeysOf(child).flatMap((key) => (key.parent === table.name ? { child: child.name, key } : [])),
  );
  const constraints = { rowRules, uniques: all.filter((each) => each.kind === "unique"), foreignKeys, references };
  return Object.values(constraints).some(({ length }) => length > 0) ? constraints : undefined;
}

const byName = (one: Constraint, other: Constraint): number => (one.name < other.name ? -1 : 1);

function withNeededIndexes(table: DataSource, number: number, context: PlanContext): DataSource {
  const { stored, constraints } = table;
  if (stored === undefined) return table;
  const indexes = stored.indexes.filter(({ isOfConstraint }) => !isOfConstraint);
  for (const [at, unique] of constraints?.uniques.entries() ?? []) {
    const key = compileUnique(unique, table, context);
    const isExact = key.parts.every((part) => part.isExact);
    const names = [
      ...new Set(columnsOfConstraint(isExact ? { ...unique, condition: undefined } : unique, table.columns)),
    ];
    const begins = (order: readonly string[]): boolean => isExact && haveSameNames(order.slice(0, names.length), names);
    const serves = ({ columns, search, term }: ViewIndex): boolean =>
      search ? term?.keyId === key.id : begins(columns.map(({ name }) => name));
    if (begins(sortedKeyOf(table)) || indexes.some(serves)) continue;
    const name = indexNameOf(unique);
    const built = stored.indexes.find((index) => index.isOfConstraint && serves(index));
    const created: ViewIndex = {
      id: firstIndexId + number * uniquesMax + at,
      name,
      columns: names.map((each) => ({ name: each, ...ascending })),
      isOfConstraint: true,
      ...(!isExact && { search: [], term: { keyId: key.id, of: compileTerm(key, names) } }),
    };
    indexes.push(built?.name === name ? built : { ...(built ?? created), name });
  }
  const isSame = indexes.length === stored.indexes.length && indexes.every((index) => stored.indexes.includes(index));
  return isSame ? table : { ...table, stored: { ...stored, indexes } };
}
