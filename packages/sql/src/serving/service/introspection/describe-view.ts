/**
 * What DESCRIBE adds for a materialized view or a stored table: its guarantee, progress, indexes, problems and plan.
 * The result has them as fields for programs such as the console, and as lines of text.
 *
 * A view over stored tables can *share* the task of their *set* (the tables that are stored together). When a table
 * gets a new copy, such a view keeps the *former copy* until the view is refreshed.
 */

import type { Problem } from "@samsa/health/problems";
import { defaultSpelling, printIdentifier } from "../../../common/parser/names.ts";
import { formatTimestamp } from "../../../common/values/time-text.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { formerCopiesOf, sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { guaranteeOf } from "../../../engine/catalogue/view-tasks.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { buildViewDataflow } from "../../../engine/dataflow/build-dataflow.ts";
import { allNodes, type DataflowNode, storeNames } from "../../../engine/dataflow/nodes.ts";
import type { ViewStatistics } from "../../../engine/running/view-statistics.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { printDocuments } from "../../../language/postgresql/text-search/search-index.ts";
import { viewTasksOf } from "../../../language/settings/settings.ts";
import { type DataSource, isStoredTable, type StoredTable, type ViewIndex } from "../../../language/sources/source.ts";
import { printSortOrder } from "../../reads/access/index-advice.ts";
import type { DescribedView } from "../entities.ts";
import { hiddenReason, type IntrospectionContext } from "./introspection-context.ts";

/** Returns undefined if the source is no view, or the user may not see its query. */
export async function describeView(
  source: DataSource,
  context: IntrospectionContext,
): Promise<{ readonly view: DescribedView; readonly text: string } | undefined> {
  if (isStoredTable(source)) return describeStoredTable(source, context);
  if (source.view === undefined) return undefined;
  const { catalogue, queries } = context.state;
  const { current, next } = versionsOfView(source.name, catalogue);
  const [running, successor] = [current, next].map((query) => query && queries.get(query.id));
  const [statistics, ofNext] = await Promise.all([running?.describeView(), successor?.describeView()]);
  if (current === undefined || !("relation" in current.plan) || statistics === undefined) return undefined;
  const { sizes, ...progress } = statistics;
  const view: DescribedView = {
    ...progress,
    progress: [...sharingLines(current, catalogue), ...progress.progress],
    queryId: current.id,
    guarantee: guaranteeOf(source, catalogue),
    hasLiveQueries: source.view.hasEpochs,
    liveQueryCount: await context.countLiveQueries(source),
    indexes: (source.view.indexes ?? []).map((index) => printIndex(index, source)),
    problems: running?.viewProblems ?? [],
    replacement: next && [replacementLine(next), ...(ofNext?.progress ?? [])].join("\n  "),
    operators: listOperators(
      buildViewDataflow(current.plan, viewTasksOf(current.properties)).root,
      sizes,
      source.view.hasEpochs,
    ),
  };
  const sizeLines = Array.from(sizes, ([store, size]) => `${store}: ${size}`);
  const lines = [view.guarantee, ...view.progress, ...sizeLines, completenessLine(statistics), view.replacement];
  return { view, text: lines.join("\n") };
}

async function describeStoredTable(
  source: StoredTable,
  { state: { catalogue, tables, mayReadInputOf }, countLiveQueries }: IntrospectionContext,
): Promise<{ readonly view: DescribedView; readonly text: string } | undefined> {
  const { id, set, indexes } = source.stored;
  const running = tables?.copyOf(source);
  if (running?.view === undefined) return undefined;
  const next = running.query.id === id ? undefined : tables?.copies.get(id);
  const [{ sizes, ...statistics }, ofNext] = await Promise.all([running.describeView(), next?.describeView()]);
  const hide = (problem: Problem): Problem =>
    mayReadInputOf?.(running.query.id) === false ? { ...problem, details: [hiddenReason] } : problem;
  const bad = (running.view.steps.at(-1)?.badValues ?? []).map(
    ([column, rows]) => `bad values in ${spellingOfColumn(source, column)}: ${rows}`,
  );
  const oldCount = running.view.task?.circuit.history?.size ?? 0;
  const history = oldCount > 0 ? [`old rows and index entries for views that are behind: ${oldCount}`] : [];
  const failure = [running, next].flatMap((each) => (each?.failure ? `failed: ${each.failure.reason}` : []));
  const view: DescribedView = {
    ...statistics,
    progress: [...statistics.progress, ...bad, ...failure, ...history, ...formerCopyLines(source, catalogue)],
    queryId: running.query.id,
    guarantee: `It is stored in the set ${set.name.toLowerCase()}, and is read at one epoch with other stored tables and consistent views.`,
    hasLiveQueries: true,
    liveQueryCount: await countLiveQueries(source),
    indexes: indexes.map((index) => printIndex(index, source)),
    problems: [...running.viewProblems.map(hide), ...(running.watch?.sources.columnProblems ?? [])],
    replacement: ofNext && ["A new copy is being built.", ...ofNext.progress].join("\n  "),
    operators: listOperators(running.view.graph.view.dataflow.root, sizes, true),
  };
  const lines = [
    view.guarantee,
    ...view.progress,
    `size: ${[...sizes.values()]}`,
    completenessLine(view),
    view.replacement,
  ];
  return { view, text: lines.join("\n") };
}

function formerCopyLines({ name }: StoredTable, catalogue: Catalogue): string[] {
  const uses = [...catalogue.queries.values()].flatMap((query) =>
    formerCopiesOf(query, catalogue)
      .filter((table) => table.name === name)
      .map((table) => ({ copyId: table.stored.id, view: defaultSpelling(query.into) })),
  );
  return Array.from(
    Map.groupBy(uses, ({ copyId }) => copyId).values(),
    (views) =>
      `A former copy stays for ${views.map(({ view }) => view).join(", ")}. REFRESH MATERIALIZED VIEW releases it.`,
  );
}

function sharingLines(query: PersistentQuery, catalogue: Catalogue): string[] {
  const tables = sharedTablesOf(query);
  const former = formerCopiesOf(query, catalogue);
  return [
    ...tables.slice(0, 1).map(({ stored }) => `It shares the task of the set ${stored.set.name.toLowerCase()}.`),
    ...former.map(({ name }) => `It keeps a former copy of ${defaultSpelling(name)} until it is refreshed.`),
  ];
}

function printIndex(index: ViewIndex, source: DataSource): string {
  const { name, columns } = index;
  const documents = printDocuments(index, (column) => spellingOfColumn(source, column));
  if (documents.length > 0) return `${defaultSpelling(name)} USING gin (${documents.join(", ")})`;
  const printed = columns.map(
    (column) =>
      spellingOfColumn(source, column.name) +
      (column.collation ? ` COLLATE "${column.collation.name}"` : "") +
      printSortOrder(column),
  );
  return `${defaultSpelling(name)} (${printed.join(", ")})`;
}

function replacementLine({ id, replacement }: PersistentQuery): string {
  return replacement?.stage === "building"
    ? `A new version is being built. TERMINATE ${printIdentifier({ name: id })} cancels it.`
    : "A new version is being published.";
}

function completenessLine({
  completeMs,
  silentConnectors,
}: Pick<DescribedView, "completeMs" | "silentConnectors">): string {
  const waiting = silentConnectors.length === 0 ? "" : ` (it waits for the connector ${silentConnectors.join(", ")})`;
  return `complete up to: ${completeMs === undefined ? "not known yet" : `${formatTimestamp(completeMs)}Z`}${waiting}`;
}

/** Nodes without a text are left out, as in EXPLAIN. Within one task, a repartition moves nothing. */
function listOperators(
  root: DataflowNode,
  sizes: ViewStatistics["sizes"],
  isOneTask: boolean,
): DescribedView["operators"] {
  const stores = storeNames(root);
  const operators: DescribedView["operators"][number][] = [];
  const positions = new Map<DataflowNode, number[]>();
  const add = (node: DataflowNode): number[] => {
    const inputs = [...new Set(node.inputs.flatMap((input) => positions.get(input) ?? []))];
    if (node.text === "" || (isOneTask && node.type === "repartition")) return inputs;
    const keeps = node.type === "operator" ? node.state?.keeps : undefined;
    const size = sizes.get(stores.get(node) ?? "") ?? "not open";
    return [operators.push({ text: node.text, inputs, ...(keeps !== undefined && { state: { keeps, size } }) }) - 1];
  };
  for (const node of allNodes(root)) positions.set(node, add(node));
  return operators;
}
