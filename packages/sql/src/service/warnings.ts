/** The warnings in the results of statements: rows that queries could not process, and columns or joins that lose something. */
import { queriesOf } from "../catalogue/catalogue.ts";
import { sourcesOf } from "../catalogue/new-query.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { reasonOf } from "../graph/graph-context.ts";
import { hasForeignKeys } from "../graph/source-keys.ts";
import { printName } from "../parser/names.ts";
import type { Statement } from "../parser/statement.ts";
import type { Step } from "../plan/steps.ts";
import type { Source } from "../sources/source.ts";
import type { IntrospectionContext } from "./introspection/introspection-context.ts";
import { columnWarnings } from "./schemas/column-warnings.ts";
import { newestRecords } from "./schemas/newest-records.ts";

export async function warningsOf(statement: Statement, context: IntrospectionContext): Promise<string[]> {
  const { catalogue } = context.state;
  if (statement.type === "show" && statement.what === "QUERIES")
    return problemsOf([...catalogue.queries.values()], context);
  const isDescribed = statement.type === "describe" && typeof statement.what !== "string";
  const isChanged = statement.type === "create source" || statement.type === "alter source";
  const into = statement.type === "insert select" ? statement.into : undefined;
  const name = isDescribed ? statement.what : isChanged ? statement.name : into;
  const source = typeof name === "object" ? catalogue.sources.get(name.name) : undefined;
  if (source === undefined) return [];
  const { readers, writers } = queriesOf(source, catalogue);
  const ofColumns = writers.every(({ isKeeper }) => isKeeper) ? await warningsOfColumns(source, context) : [];
  const own = [...ofColumns, ...new Set(writers.flatMap(({ plan }) => warningsOfJoins(plan.step)))];
  // EXTENDED has the problems in its result.
  if (statement.type !== "describe" || statement.isExtended) return own;
  return [...own, ...problemsOf([...new Set([...writers, ...readers])], context)];
}

/** A join orders its inputs by time, but cannot wait for rows that have not reached the repartition topic yet. */
function warningsOfJoins(step: Step): string[] {
  if (step.type === "read") return [];
  if (step.type !== "join") return warningsOfJoins(step.from);
  const { left, right } = step;
  const tables = right.isTable && !left.isTable ? sourcesOf(right.step).filter(hasForeignKeys) : [];
  return [
    ...warningsOfJoins(left.step),
    ...tables.map(
      ({ name }) =>
        `${name} is repartitioned before the join, so rows of the stream may miss its rows, above all at the start. ` +
        `Join a copy instead, after it has all rows: CREATE TABLE … WITH (KEY_FORMAT = 'JSON') AS SELECT * FROM ${printName({ name })};`,
    ),
  ];
}

/** The statement has succeeded already, so this does not fail. */
async function warningsOfColumns(source: Source, { kafka, state, session }: IntrospectionContext): Promise<string[]> {
  const { registry } = state.applyOptions(session.properties).formats;
  if (registry === undefined) return [];
  return columnWarnings(source, registry, (topic) => newestRecords(kafka, topic)).catch((error: unknown) => [
    `The columns could not be compared with the topic: ${reasonOf(error)}`,
  ]);
}

function problemsOf(queries: readonly PersistentQuery[], { state }: IntrospectionContext): string[] {
  return queries.flatMap(({ id }) => {
    const summary = state.queries.get(id)?.problems.summary;
    return summary === undefined ? [] : [`In ${id}, ${summary}`];
  });
}
