/**
 * For `samsa sql apply`: finds the *steps* (statements) that make a catalogue equal to the CREATE statements of a file.
 * It only works on copies of the catalogue, and has no side effects.
 *
 * A *goal* adds the steps for one object, or throws if these are not possible yet. The goals are tried in the order of
 * their dependencies, and one that is refused waits for the others. So a reader is replaced first if its source loses a
 * column. If all goals are refused, a *detour* gives a view an interim query that unblocks them.
 *
 * A first round without the existing views finds the *target*, the catalogue at the end, and the errors of the file.
 */

import { defaultSpelling, printIdentifier } from "../../../common/parser/names.ts";
import { SqlError } from "../../../common/parser/sql-error.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import { type Catalogue, findSource } from "../../../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions, CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { dropAnyIndex } from "../../../engine/catalogue/constraints/unique-indexes.ts";
import { withDefaultTasks } from "../../../engine/catalogue/view-tasks.ts";
import { versionsOfView, withCompletedReplacements } from "../../../engine/catalogue/view-versions.ts";
import { dialectNameOf, dialectSetting } from "../../../language/settings/settings.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import type { CreateIndex } from "../../../language/statements/postgresql/indexes.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import { type CreateView, printCreateView } from "../../../language/statements/views.ts";
import type { AppliedChange } from "./changes.ts";
import { type Create, changeOf, type InSession, inDependencyOrder, isCreate, keyOf, withType } from "./declarations.ts";
import { createdIndexesOf, haveSameConstraints, withoutForeignKeys } from "./declared-constraints.ts";
import { typeAlterationOf } from "./declared-migrations.ts";
import { alterationsOfType, isSourceUnchanged } from "./declared-sources.ts";
import {
  type DeclaredViews,
  hasDefinition,
  inlinedQuery,
  isFinalView,
  keepsFormerCopy,
  narrowedQuery,
  readsStoppedView,
  widenedQuery,
} from "./declared-views.ts";
import { isSameSyntax } from "./same-syntax.ts";

export interface Step extends InSession<CatalogueStatement> {
  readonly change: AppliedChange;
}

interface PlanOptions {
  readonly catalogue: Catalogue;
  readonly optionsOf: (properties: ReadonlyMap<string, string>) => ApplyStatementOptions;
  readonly isStopped: DeclaredViews["isStopped"];
  readonly drop: boolean;
  readonly principal: string | undefined;
}

const nowhere = { start: 0, end: 0 };

/** Throws StatementError, and then has added no step. */
type Goal = () => void;

/** The streams and tables have all their columns. Throws StatementError if there is no way. */
export function planChanges(all: readonly InSession[], options: PlanOptions): Step[] {
  const creates = inDependencyOrder(all.filter(isCreate));
  const [views, indexes] = [withType("create view", creates), declaredIndexesOf(all, options)];
  const alterations = withType("alter table", all).filter(({ statement }) => statement.changes.length > 0);
  const drops = options.drop ? findDrops(all, options) : [];
  const reachGoals = (plan: Plan, target?: Catalogue): Plan => {
    const outdated = target === undefined ? [] : findOutdatedIndexes(options, target);
    const declared = target && { views, target, isStopped: options.isStopped };
    const alter = ({ statement, properties }: InSession<AlterTable>): Goal => {
      const change = { action: "replace", kind: "table", name: defaultSpelling(statement.name.name) } as const;
      return () => plan.add({ statement, properties, change });
    };
    // In the target, `*` must lack the dropped columns.
    const isLate = ({ statement }: InSession<Create>): boolean =>
      target === undefined && statement.type.endsWith(" view");
    const goals = [
      // An import drops an unused table whose key has changed, and declares it again.
      ...withType("drop source", all).map(
        ({ statement }) =>
          () =>
            plan.add({ ...dropStep("table", statement.name.name), statement }),
      ),
      ...alterations.filter((each) => !dropsColumn(each)).map(alter),
      ...creates.filter((each) => !isLate(each)).map((each) => () => declare(each, plan, declared)),
      // A view may need a new column instead of the dropped one.
      ...alterations.filter(dropsColumn).map(alter),
      ...creates.filter(isLate).map((each) => () => declare(each, plan, declared)),
      ...outdated.map((step) => () => plan.add(step)),
      ...indexes.map((each) => () => declareIndex(each, plan)),
      ...drops.map((step) => () => addDrop(step, plan)),
      // Tables can refer to each other, or to their own unique index. Their goals then add the foreign keys.
      ...withType("create source", creates).flatMap(({ statement, properties }) => {
        const first = withoutForeignKeys(statement);
        if (first === undefined) return [];
        return () => {
          if (!plan.catalogue.sources.has(first.name.name)) declare({ statement: first, properties }, plan, declared);
        };
      }),
    ];
    // A plain view that waits for its inputs can keep them from changing. Its goal creates it again.
    const removals = withType("create plain view", creates).map(({ statement }) => () => {
      if (target === undefined || isFinalPlainView(statement.name.name, plan.catalogue, target))
        throw tooEarlyError(statement);
      plan.add(dropStep("view", statement.name.name));
    });
    const detours = declared === undefined ? [] : [...detoursOf(plan, declared), ...removals];
    while (goals.length > 0) {
      const refusal = reachFirst(goals);
      if (refusal !== undefined && (detours.length === 0 || reachFirst(detours) !== undefined)) throw refusal;
    }
    // A column is dropped after its views have changed, and that gives its table yet another copy.
    if (declared !== undefined)
      for (const each of views)
        if (keepsFormerCopy(each.statement.name.name, plan.catalogue)) declare(each, plan, declared);
    return plan;
  };
  const { catalogue: target } = reachGoals(
    new Plan(withoutDeclared(views, creates, indexes, options.catalogue), options),
  );
  return reachGoals(new Plan(options.catalogue, options), target).steps;
}

const dropsColumn = ({ statement }: InSession<AlterTable>): boolean => statement.changes[0]?.type === "drop";

/** An import that creates a table again names the indexes that it had. The file's own have precedence. */
function declaredIndexesOf(all: readonly InSession[], { drop }: PlanOptions): InSession<CreateIndex>[] {
  const indexes = withType("create index", all);
  const isKept = ({ statement }: InSession<CreateIndex>): boolean =>
    statement.isImported === true && statement.name !== undefined;
  const names = indexes.flatMap((each) => (isKept(each) ? [] : (each.statement.name?.name ?? [])));
  return indexes.filter((each) => !isKept(each) || !(drop || names.includes(each.statement.name?.name ?? "")));
}

/** The cheaper ones come first. */
function detoursOf(plan: Plan, declared: DeclaredViews): Goal[] {
  return [narrowedQuery, widenedQuery, inlinedQuery].flatMap((queryOf) =>
    declared.views.map((view) => () => addInterimVersion(view, queryOf, plan, declared)),
  );
}

/** Removes the first goal that can be reached. Otherwise returns the first refusal. */
function reachFirst(goals: Goal[]): Error | undefined {
  let first: Error | undefined;
  for (const [index, goal] of goals.entries())
    try {
      goal();
      return void goals.splice(index, 1);
    } catch (error) {
      if (!(error instanceof StatementError || error instanceof SqlError)) throw error;
      first ??= error;
    }
  return first;
}

class Plan {
  readonly steps: Step[] = [];
  catalogue: Catalogue;
  readonly #optionsOf: PlanOptions["optionsOf"];

  constructor(catalogue: Catalogue, { optionsOf, catalogue: former }: PlanOptions) {
    this.catalogue = catalogue;
    this.#optionsOf = (properties) => ({ ...optionsOf(properties), formerSources: former.sources });
  }

  after({ statement, properties }: InSession<CatalogueStatement>): Catalogue {
    const options = this.#optionsOf(properties);
    const own = statement.type === "create view" ? withDefaultTasks(statement) : statement;
    const outcome = applyStatement(own, this.catalogue, { ...options, number: options.number + this.steps.length });
    return withCompletedReplacements(outcome, this.catalogue);
  }

  add(step: Step, after = this.after(step)): void {
    if (after !== this.catalogue) this.steps.push(step);
    this.catalogue = after;
  }
}

function withoutDeclared(
  views: readonly InSession<CreateView>[],
  creates: readonly InSession<Create>[],
  indexes: readonly InSession<CreateIndex>[],
  catalogue: Catalogue,
): Catalogue {
  const names = views.map(({ statement }) => statement.name.name).filter((name) => catalogue.sources.get(name)?.view);
  const sources = new Map([...catalogue.sources].filter(([name]) => !names.includes(name)));
  const queries = new Map([...catalogue.queries].filter(([, { into }]) => !names.includes(into)));
  const ofTables = creates.flatMap(({ statement }) => createdIndexesOf(sources.get(statement.name.name)));
  const named = [
    ...indexes.flatMap(({ statement }) => statement.name ?? []),
    ...ofTables.map(({ name }) => ({ name, at: nowhere })),
  ];
  const plainViews = new Map(catalogue.plainViews);
  for (const { statement } of withType("create plain view", creates)) plainViews.delete(statement.name.name);
  return dropAnyIndex(
    { type: "drop index", names: named, text: "", at: nowhere },
    { ...catalogue, sources, queries, plainViews },
  ).catalogue;
}

function declare({ statement, properties }: InSession<Create>, plan: Plan, declared: DeclaredViews | undefined): void {
  const { catalogue } = plan;
  const old = catalogue.sources.get(statement.name.name);
  const exists = existsIn(catalogue, statement);
  const change = changeOf(exists ? "replace" : "create", statement);
  if (statement.type === "create type") {
    for (const each of exists ? alterationsOfType(statement, catalogue) : [statement])
      plan.add({ change, properties, statement: each });
    if (exists && statement.domain) plan.add({ change, properties, statement: { ...statement, isReplacing: true } });
  } else if (statement.type === "create source") {
    const retyping = old && typeAlterationOf(statement, old, catalogue);
    if (retyping) plan.add({ change, properties, statement: retyping });
    const retyped = plan.catalogue.sources.get(statement.name.name);
    const step = { change, properties, statement: { ...statement, isReplacing: exists, isIfNotExists: false } };
    const replaced = () => plan.after(step).sources.get(statement.name.name);
    if (
      retyped === undefined ||
      !isSourceUnchanged(statement, retyped, plan.catalogue) ||
      !haveSameConstraints(statement, retyped, replaced)
    )
      plan.add(step);
  } else if (statement.type === "create plain view") {
    const step = { change, properties, statement: { ...statement, isReplacing: exists } };
    const after = plan.after(step);
    if (declared && !isFinalPlainView(statement.name.name, after, declared.target)) throw tooEarlyError(statement);
    plan.add(step, after);
  } else if (statement.type === "create view") {
    const { name } = statement;
    const isFinal = (each: Catalogue): boolean => declared === undefined || isFinalView(name, each, declared);
    if (hasDefinition({ statement, properties }, catalogue) && isFinal(catalogue)) return;
    const step = { change, properties, statement: { ...statement, isReplacing: exists, ifNotExists: false } };
    const after = plan.after(step);
    if (!isFinal(after) || (declared && readsStoppedView(name.name, after, declared))) throw tooEarlyError(statement);
    plan.add(step, after);
  }
}

function existsIn({ types, plainViews, sources }: Catalogue, { type, name: { name } }: Create): boolean {
  if (type === "create plain view") return plainViews?.has(name) === true;
  return (type === "create type" ? types : sources).has(name);
}

/** Whether it and the plain views below it are as they will be at the end. */
function isFinalPlainView(name: string, catalogue: Catalogue, target: Catalogue): boolean {
  const [own, final] = [catalogue, target].map(({ plainViews }) => plainViews?.get(name));
  if (final === undefined) return true;
  return (
    own?.create.queryText === final.create.queryText &&
    isSameSyntax(own.columns, final.columns) &&
    [...final.reads.keys()].every((read) => isFinalPlainView(read, catalogue, target))
  );
}

const tooEarlyError = ({ name }: Create): StatementError =>
  new StatementError(name, `The sources of ${defaultSpelling(name.name)} must change first.`);

function addInterimVersion(
  { statement: create, properties }: InSession<CreateView>,
  queryOf: typeof narrowedQuery,
  plan: Plan,
  declared: DeclaredViews,
): void {
  const { name } = create;
  const { current } = versionsOfView(name.name, plan.catalogue);
  const queryText = current && queryOf({ statement: create, properties, current, catalogue: plan.catalogue }, declared);
  if (queryText === undefined) return;
  const text = printCreateView({ ...create, queryText, isReplacing: true, ifNotExists: false });
  const [parsed] = parseStatements(text, { dialect: dialectNameOf(properties) }) as [CreateView];
  const step = { change: changeOf("replace", create), properties, statement: { ...parsed, name } };
  const after = plan.after(step);
  if (readsStoppedView(name.name, after, declared)) throw tooEarlyError(create);
  plan.add(step, after);
}

function declareIndex({ statement: given, properties }: InSession<CreateIndex>, plan: Plan): void {
  const own = { statement: { ...given, ifNotExists: true }, properties };
  const after = plan.after(own);
  // The table has the index already, or skips it.
  if (after.sources === plan.catalogue.sources) return;
  const known = createdIndexesOf(findSource(given.on, plan.catalogue));
  const added = createdIndexesOf(findSource(given.on, after)).find(
    (index) => !known.some((each) => each.name === index.name),
  );
  const name = defaultSpelling(added?.name ?? given.name?.name ?? "");
  plan.add({ ...own, change: { action: "create", kind: "index", name } }, after);
}

function findOutdatedIndexes({ catalogue, drop }: PlanOptions, target: Catalogue): Step[] {
  const allIndexesOf = ({ sources }: Catalogue) =>
    [...sources].flatMap(([on, source]) => createdIndexesOf(source).map((index) => ({ ...index, on })));
  const declared = new Map(allIndexesOf(target).map((index) => [index.name, index]));
  return allIndexesOf(catalogue)
    .filter((index) => (declared.has(index.name) ? !isSameSyntax(declared.get(index.name), index) : drop))
    .map(({ name }) => dropStep("index", name));
}

/** An import leaves a database's table of another dialect as it is. Users see each other's types, but cannot drop them. */
function findDrops(all: readonly InSession[], { catalogue, principal }: PlanOptions): Step[] {
  const declared = new Set(all.filter(isCreate).map(({ statement }) => keyOf(statement)));
  const hasImport = withType("import schema", all).length > 0;
  const sources = [...catalogue.sources.values()].filter(
    ({ name, envelope, declaration }) => !declared.has(`source ${name}`) && !(hasImport && envelope && !declaration),
  );
  const types = [...catalogue.types.keys()].filter(
    (name) => !declared.has(`type ${name}`) && catalogue.typeAuthors?.get(name) === principal,
  );
  const plainViews = [...(catalogue.plainViews?.keys() ?? [])].filter((name) => !declared.has(`source ${name}`));
  return [
    ...plainViews.map((name) => dropStep("view", name)),
    ...sources
      .reverse()
      .map(({ name, kind, view }) => dropStep(view ? "view" : kind === "TABLE" ? "table" : "stream", name)),
    ...types.map((name) => dropStep("type", name)),
  ];
}

/** The refusal of a DROP has no place in the text. */
function addDrop(step: Step, plan: Plan): void {
  try {
    plan.add(step);
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    const { kind, name } = step.change;
    throw new StatementError({ at: nowhere }, `The text lacks the ${kind} ${name}, but ${error.message}`);
  }
}

function dropStep(kind: AppliedChange["kind"], name: string): Step {
  // An earlier step can have dropped an index with its column.
  const words = kind === "view" ? "MATERIALIZED VIEW" : kind === "index" ? "INDEX IF EXISTS" : kind.toUpperCase();
  const text = `DROP ${words} ${printIdentifier({ name })}`;
  const [statement] = parseStatements(text, { dialect: "postgresql" }) as [CatalogueStatement];
  const properties = new Map([[dialectSetting, "postgresql"]]);
  return { change: { action: "drop", kind, name: defaultSpelling(name) }, statement, properties };
}
