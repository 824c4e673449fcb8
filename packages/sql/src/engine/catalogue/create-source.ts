/**
 * Applies CREATE STREAM and CREATE TABLE, also with OR REPLACE. A statement with columns declares a *source* over a
 * topic. A table without KAFKA_TOPIC *owns* its topic, which is then named after it. A statement with AS SELECT also
 * adds the persistent query that writes the source, in ksqlDB's language.
 *
 * Nothing is created here: the outcome has the next catalogue, and describes the topic that the caller must create. A
 * source with an `envelope` has the change events of a database's table.
 */

import { spelledLike } from "../../common/parser/names.ts";
import { StatementError } from "../../common/statement-error.ts";
import { durationToMs } from "../../common/values/durations.ts";
import type { SelectStatement } from "../../language/ksqldb/parser/select.ts";
import { defaultGraceMs } from "../../language/ksqldb/plan/plan-groups.ts";
import { planSelect } from "../../language/ksqldb/plan/plan-select.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import { type DataSource, readOnlyReason } from "../../language/sources/source.ts";
import type { SourceProperties } from "../../language/sources/source-properties.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import { type Catalogue, queriesUsingSource, withSource } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { followsDatabase, withFormerColumns } from "./database-columns.ts";
import { declarationWarnings } from "./declared-source.ts";
import { defineSource } from "./define-source.ts";
import { deriveSource } from "./derive-source.ts";
import { sourcesReadByPlan, withNewQuery } from "./new-query.ts";
import { type CreateAs, withExpressionsOfQuery } from "./query-expressions.ts";
import { checkReplacedQuery, checkReplacedSource, replacedQueryWarnings } from "./replace.ts";
import { withKeptRestarts } from "./sequences.ts";

export function createSource(create: CreateSource, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const { name, kind, isIfNotExists, isReplacing, query } = create;
  const old = catalogue.sources.get(name.name);
  if (old !== undefined && !isReplacing) {
    const message = `The ${old.kind.toLowerCase()} ${spelledLike(name)} already exists.`;
    if (isIfNotExists) return { catalogue, message };
    const hint = old.kind === kind ? `Use CREATE OR REPLACE ${kind} to change it.` : "DROP it, or use another name.";
    throw new StatementError(name, `${message} ${hint}`, "duplicate_table");
  }
  if (isReplacing && (create.isReadOnly || old?.isReadOnly === true))
    throw new StatementError(
      name,
      `${name.name} cannot be replaced, because ${readOnlyReason(old ?? {})}. DROP it first.`,
    );
  if (query !== undefined) return createAs({ ...create, query }, scope);
  const subject = `${kind === "STREAM" ? "Stream" : "Table"}${create.isFromDefinition ? ` ${name.written}` : ""}`;
  // An import repeats the definition of each table, whether or not it has changed.
  const earlier = create.isFromDefinition && old?.declaration;
  if (earlier && printStatement({ ...earlier, name, isReplacing, isIfNotExists }) === printStatement(create)) {
    const { connector } = create;
    const message = `${subject} unchanged`;
    if (earlier.connector === connector) return { catalogue, message };
    return { catalogue: withSource(catalogue, { ...old, declaration: { ...earlier, connector } }), message };
  }
  const { source, properties } = defineSource(withKeptRestarts(create, old), context, scope.formats);
  if (source.ownsTopic && [...catalogue.sources.values()].some((each) => each !== old && each.topic === source.topic))
    throw new StatementError(
      name,
      `The topic ${source.topic} is in use. To read it, add WITH (KAFKA_TOPIC = '${source.topic}').`,
    );
  if (old !== undefined) {
    if (queriesUsingSource(old, catalogue).writers.length > 0)
      throw new StatementError(
        name,
        `${name.name} is the result of a query. Use CREATE OR REPLACE ${kind} … AS SELECT.`,
      );
    checkReplacedSource(old, source, name, {
      mayWiden: !["KAFKA", "PROTOBUF_NOSR"].includes(source.valueFormat.name),
      followsDatabase: followsDatabase(old, catalogue),
    });
  }
  const base = create.isReadOnly && kind === "TABLE" ? withKeeper(create, source, scope) : catalogue;
  return {
    catalogue: withSource(base, withFormerColumns(source, old)),
    message: `${subject} ${earlier ? "changed" : "created"}`,
    warnings: declarationWarnings(source),
    topic: {
      name: source.topic,
      properties: withRowsKept(properties, source, context),
      isTable: kind === "TABLE",
      isCreatedIfMissing: source.ownsTopic ?? create.createsTopic,
      ...(source.ownsTopic && { isOwned: true }),
    },
    ...(source.ownsTopic &&
      !old?.ownsTopic && { newTopic: { name: source.topic, isAdopted: create.adoptsTopic === true } }),
  };
}

/** Streams and consumers of a table's topic get each change for as long as with the default retention. */
export const compactionLagMs: number = 7 * 24 * 60 * 60 * 1000;

/**
 * Retention would delete the rows of a table that do not change. A database's changes are all kept, since one can lack
 * a key or a large value. Scripts of ksqlDB's dialect can delete records by offset, which needs the policy `delete`.
 */
function withRowsKept(
  properties: SourceProperties,
  { kind, envelope, hasStatedCleanup }: DataSource,
  context: PlanContext,
): SourceProperties {
  if (kind !== "TABLE" || hasStatedCleanup) return properties;
  if (envelope !== undefined) return { ...properties, retentionMs: -1 };
  if (versionOf(context).onlyCompactsTables) return { ...properties, cleanupPolicy: "compact", compactionLagMs };
  return { ...properties, cleanupPolicy: "compact,delete", retentionMs: -1, retentionBytes: -1, compactionLagMs };
}

/** CREATE SOURCE TABLE gets a *keeper*, as in ksqlDB: a query that only stores the table's rows for lookups. */
function withKeeper(create: CreateSource, source: DataSource, scope: StatementScope): Catalogue {
  const { name, at } = create;
  const all: SelectStatement = {
    type: "select",
    items: [{ type: "all columns", at }],
    from: { name, at },
    joins: [],
    partitionBy: [],
    groupBy: [],
    orderBy: [],
    at,
  };
  const id = `CST_${source.name}_${scope.number}`;
  const plan = planSelect(all, { ...scope.context, source: () => source }, undefined);
  const statement = printStatement(create);
  return withNewQuery(scope, { id, statement, plan, into: source.name, isKeeper: true }).catalogue;
}

function createAs(given: CreateAs, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const { name, kind } = given;
  const old = catalogue.sources.get(name.name);
  const [writer, ...others] = old === undefined ? [] : queriesUsingSource(old, catalogue).writers;
  const create = withExpressionsOfQuery(given, writer, context);
  const { query: select } = create;
  // A replaced query continues with the state of the old one.
  const { version } = writer ?? context;
  const { starts, topicIds } = writer ?? scope;
  const { source, properties, plan: planned, time } = deriveSource(create, { ...context, version }, scope);
  if (old !== undefined) {
    if (writer === undefined || others.length > 0 || "relation" in writer.plan)
      throw new StatementError(
        name,
        `${name.name} is not the result of a single query, so it cannot be replaced by one.`,
      );
    checkReplacedSource(old, source, name);
    checkReplacedQuery(writer.plan.node, planned.node, name);
  }
  const outcome = withNewQuery(scope, {
    id: writer?.id ?? `${kind === "STREAM" ? "CSAS" : "CTAS"}_${name.name}_${scope.number}`,
    statement: printStatement(create),
    plan: planned,
    into: source.name,
    starts,
    topicIds,
    offsetReset: writer?.offsetReset,
    version,
    ...(writer && { earlierSources: [...(writer.earlierSources ?? []), sourcesReadByPlan(writer.plan)] }),
    ...(time === undefined ? {} : { time }),
  });
  const [first] = sourcesReadByPlan(planned);
  return {
    ...outcome,
    catalogue: withSource(outcome.catalogue, source),
    warnings:
      writer && old && "node" in writer.plan
        ? replacedQueryWarnings(writer.plan.node, planned.node, [old, source])
        : missingGraceWarnings(select),
    topic: {
      name: source.topic,
      properties: withWindowRetention(properties, source, select),
      isTable: kind === "TABLE",
      ...(first === undefined ? {} : { likeTopic: first.topic }),
    },
  };
}

/**
 * Each window is a new key, so compaction alone keeps all of them. Only a stated retention deletes windows: a default
 * would delete results with old dates at once.
 */
function withWindowRetention(
  properties: SourceProperties,
  result: DataSource,
  { window }: SelectStatement,
): SourceProperties {
  const retentionMs = properties.retentionMs ?? (window?.retention && durationToMs(window.retention));
  if (result.kind !== "TABLE" || result.window === undefined || retentionMs === undefined || retentionMs < 0)
    return properties;
  return { cleanupPolicy: "compact,delete", ...properties, retentionMs };
}

function missingGraceWarnings({ window, emit }: SelectStatement): string[] {
  if (window === undefined || window.grace !== undefined || emit === "FINAL") return [];
  if (durationToMs(window.type === "SESSION" ? window.gap : window.size) < defaultGraceMs) return [];
  return [
    "A window of a day or more has no grace period by default: the first row after its end closes it, and late rows are not counted. State one in the WINDOW clause, such as GRACE PERIOD 1 DAY. Lookups find a closed window only within its RETENTION.",
  ];
}
