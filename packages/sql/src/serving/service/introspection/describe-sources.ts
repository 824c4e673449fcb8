/** DESCRIBE for streams and tables. With EXTENDED it also has metrics from the brokers and the state of the queries. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import { formatTimestamp } from "../../../common/values/time-text.ts";
import { type Catalogue, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import type { PlainView } from "../../../language/planning/plain-view.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { sessionDialectOf } from "../../../language/settings/settings.ts";
import { type DataSource, isGeneratedKey } from "../../../language/sources/source.ts";
import { printSourceDefinition } from "../../../language/statements/print-source.ts";
import { printCreatePlainView } from "../../../language/statements/views.ts";
import type { SourceDescription } from "../entities.ts";
import { describeView } from "./describe-view.ts";
import { type IntrospectionContext, queryStatusOf } from "./introspection-context.ts";
import { toQueryInfo } from "./query-info.ts";
import { toFieldInfos } from "./schema-info.ts";
import { fetchTopicMetrics, type TopicMetrics } from "./topic-metrics.ts";

export async function describeSources(
  sources: readonly DataSource[],
  { isExtended }: { readonly isExtended: boolean },
  context: IntrospectionContext,
): Promise<SourceDescription[]> {
  const topics = sources.map(({ topic }) => topic);
  const metrics = isExtended ? await fetchTopicMetrics(context.kafka, context.world.clock, topics) : undefined;
  return Promise.all(
    sources.map(async (source) => {
      const description = metrics
        ? describeExtended(source, metrics.get(source.topic), context)
        : describeBriefly(source, context);
      const ofView = await describeView(source, context);
      if (ofView === undefined) return description;
      return { ...description, view: ofView.view, statistics: `${description.statistics}\n${ofView.text}`.trim() };
    }),
  );
}

function describeBriefly(source: DataSource, context: IntrospectionContext): SourceDescription {
  const { name, kind, columns, topic, keyFormat, valueFormat, window, timestamp } = source;
  const { readers, writers } = queriesUsingSource(source, context.state.catalogue);
  return {
    name,
    ...(sessionDialectOf(context.session.properties).hasStandardDdl && { postgresql: describeAsPostgresql(source) }),
    windowType: window?.type ?? null,
    readQueries: readers.map((query) => toQueryInfo(query, context)),
    writeQueries: writers.map((query) => toQueryInfo(query, context)),
    fields: toFieldInfos(columns),
    type: kind,
    timestamp: timestamp?.column ?? "",
    statistics: "",
    errorStats: "",
    extended: false,
    keyFormat: keyFormat.name,
    valueFormat: valueFormat.name,
    topic,
    partitions: 0,
    replication: 0,
    statement: `${statementOf(source, context.state.catalogue)};`,
  };
}

/** A plain view (CREATE VIEW) has no topic and no queries. */
export function describePlainView({ create, columns }: PlainView): SourceDescription {
  const { name } = create.name;
  return {
    name,
    postgresql: {
      kind: "VIEW",
      name: defaultSpelling(name),
      columns: columns.map((each) => ({ name: each.name, type: formatPostgresqlType(each.type), details: "" })),
    },
    windowType: null,
    readQueries: [],
    writeQueries: [],
    fields: toFieldInfos(columns.map((each) => ({ ...each, role: "value" }))),
    type: "TABLE",
    timestamp: "",
    statistics: "",
    errorStats: "",
    extended: false,
    keyFormat: "",
    valueFormat: "",
    topic: "",
    partitions: 0,
    replication: 0,
    statement: `${printCreatePlainView(create)};`,
  };
}

function describeAsPostgresql(source: DataSource): NonNullable<SourceDescription["postgresql"]> {
  const columns = source.columns.flatMap(({ name, type, role, isNotNull, default: initial }, index) => {
    const computed = source.declaration?.columns[index]?.computed;
    const details = [
      role === "key" ? `${source.kind === "TABLE" ? "PRIMARY " : ""}KEY` : isNotNull && "NOT NULL",
      initial && (initial === "identity" ? "IDENTITY" : `DEFAULT ${initial.text}`),
      computed && `AS ${computed.text}`,
      source.watermark?.column === name && "WATERMARK",
    ];
    const column = {
      name: spellingOfColumn(source, name),
      type: formatPostgresqlType(type),
      details: details.filter(Boolean).join(" "),
    };
    return isGeneratedKey(source, name) ? [] : [column];
  });
  return { kind: source.view ? "MATERIALIZED VIEW" : source.kind, name: defaultSpelling(source.name), columns };
}

/** The statement of the query that writes the source, or else a CREATE statement with its columns. */
function statementOf(source: DataSource, catalogue: Catalogue): string {
  const maker = queriesUsingSource(source, catalogue).writers.find(({ id }) => !id.startsWith("INSERTQUERY_"));
  return maker?.statement ?? printSourceDefinition(source);
}

function describeExtended(
  source: DataSource,
  metrics: TopicMetrics | undefined,
  context: IntrospectionContext,
): SourceDescription {
  const { readers, writers } = queriesUsingSource(source, context.state.catalogue);
  const queries = [...new Set([...writers, ...readers])];
  return {
    ...describeBriefly(source, context),
    extended: true,
    partitions: metrics?.partitions ?? 0,
    replication: metrics?.replicas ?? 0,
    statistics: [metricsText(source, metrics), ...queries.map((query) => lagText(query, context))].join("\n"),
    errorStats: errorsText(queries, context),
  };
}

/** In ksqlDB's words, which scripts may parse. */
function metricsText({ topic }: DataSource, metrics: TopicMetrics | undefined): string {
  if (metrics === undefined) return `The topic ${topic} no longer exists.`;
  const { recordsPerSecond, records, lastMs } = metrics;
  const rate = recordsPerSecond.toFixed(2);
  return `messages-per-sec: ${rate}   total-messages: ${records}   last-message: ${timeText(lastMs)}`;
}

function lagText({ id }: PersistentQuery, { state }: IntrospectionContext): string {
  const tasks = state.queries.get(id)?.tasks ?? [];
  const lag = tasks.reduce((sum, task) => sum + task.lag, 0);
  return tasks.length === 0 ? `${id} has no tasks here` : `lag of ${id}: ${lag}   tasks here: ${tasks.length}`;
}

function errorsText(queries: readonly PersistentQuery[], { state }: IntrospectionContext): string {
  let count = 0;
  const lines: string[] = [];
  let lastMs: number | undefined;
  for (const { id } of queries) {
    const status = queryStatusOf({ state }, id);
    if (status === undefined) continue;
    const { problems, failure } = status;
    count += problems.count;
    for (const { timeMs, doing, reason, times } of problems.last) {
      lastMs = Math.max(lastMs ?? 0, timeMs);
      lines.push(`${timeText(timeMs)} ${id}, ${doing}: ${reason}${times === 1 ? "" : ` (${times} times)`}`);
    }
    if (failure !== undefined) lines.push(`${timeText(failure.timeMs)} ${id} stopped: ${failure.reason}`);
  }
  return [`failed-messages: ${count}   last-failed: ${timeText(lastMs)}`, ...lines].join("\n");
}

function timeText(ms: number | undefined): string {
  return ms === undefined ? "n/a" : `${formatTimestamp(ms)}Z`;
}
