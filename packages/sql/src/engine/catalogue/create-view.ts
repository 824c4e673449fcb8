/**
 * Applies CREATE MATERIALIZED VIEW. The catalogue gets two things: a read-only table with the view's columns, and the
 * persistent query that writes its topic. The query is planned here, and its operators (the *dataflow*) are built once
 * to check the limits. Nothing runs yet: the caller creates the topic that the outcome describes. `replace-view.ts`
 * also uses this for the next version of an existing view.
 */

import type { CompressionName } from "@samsa/client";
import { printLiteral, spelledLike } from "../../common/parser/names.ts";
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { varcharType } from "../../common/values/sql-type.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { pseudoColumnNames, relationOfSource } from "../../language/planning/read-source.ts";
import { planEventTime } from "../../language/postgresql/binding/event-time.ts";
import { spelling } from "../../language/postgresql/binding/scope.ts";
import { planStandardQuery, type ResultField, type StandardPlan } from "../../language/postgresql/plan-query.ts";
import { crossProductWarnings } from "../../language/postgresql/relations/cross-products.ts";
import { outputTopicPrefixOf, viewTasksOf } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import {
  columnsWithRole,
  type DataSource,
  eventTimeColumnOf,
  generatedKeyName,
  type SourceColumn,
} from "../../language/sources/source.ts";
import {
  findOnlyProperty,
  isNamed,
  readSourceProperties,
  wholeNumberOf,
  wordOf,
} from "../../language/sources/source-properties.ts";
import { printStatement } from "../../language/statements/print-statement.ts";
import type { CreateView } from "../../language/statements/views.ts";
import { buildViewDataflow, storesResult } from "../dataflow/build-dataflow.ts";
import { hasClock, storeNames } from "../dataflow/nodes.ts";
import { withSource } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import { checkSourceFormats } from "./define-source.ts";
import { withNewQuery } from "./new-query.ts";
import type { PlannedView } from "./persistent-query.ts";
import { changedDefinitionWarnings, withoutReplacing } from "./view-definition.ts";
import { sharesTask } from "./view-sharing.ts";
import { declaredTasksOf } from "./view-tasks.ts";

/** Only views have these properties, so `readSourceProperties` does not get them. */
const ownProperties = ["SHARED", "STORED", "TASKS", "COMPACTION_LAG_MS", "COMPRESSION"];
const viewProperties = ["KAFKA_TOPIC", "PARTITIONS", "REPLICAS", "RETENTION_MS", ...ownProperties];
/** Each store has a changelog, and all stores may be in one task. */
const storesMax = 100;

export function createView(given: CreateView, scope: StatementScope): StatementOutcome {
  const { catalogue, context } = scope;
  const create = withoutReplacing(given);
  const { name } = create;
  if (catalogue.sources.has(name.name)) {
    const message = `${spelledLike(name)} already exists.`;
    if (create.ifNotExists) return { catalogue, message, warnings: changedDefinitionWarnings(create, catalogue) };
    throw new StatementError(
      name,
      `${message} To change a view, use CREATE OR REPLACE MATERIALIZED VIEW.`,
      "duplicate_table",
    );
  }
  const other = create.properties.find((property) => !isNamed(property, ...viewProperties));
  if (other !== undefined)
    throw new StatementError(
      other,
      `A view does not support ${other.name.name}. Its topic has JSON, and it takes ${viewProperties.join(", ")}.`,
    );
  const properties = readSourceProperties(create.properties.filter((each) => !isNamed(each, ...ownProperties)));
  const topic = properties.topic ?? outputTopicPrefixOf(scope.properties) + spelling(name).written;
  const former = scope.formerSources?.get(name.name);
  const hasTopicAlready = former?.view !== undefined && former.topic === topic;
  if (!hasTopicAlready && [...catalogue.sources.values()].some((each) => each.topic === topic))
    throw new StatementError(
      name,
      `The topic ${topic} is in use, but a view needs its own. Add WITH (KAFKA_TOPIC = '…').`,
    );
  const plan = planWithKeyOf(former, create, { ...context, keepsFunctions: scope.keepsFunctions });
  // The limits count each use of a shared node.
  const { root } = buildViewDataflow({ ...plan, isOneTask: false, isShared: false }, viewTasksOf(scope.properties));
  if (hasClock(root) && (declaredTasksOf(create) ?? 1) > 1)
    throw new StatementError(
      name,
      "A view in stages cannot use now() or CURRENT_DATE. Remove TASKS.",
      "feature_not_supported",
    );
  if (storeNames(root).size > storesMax)
    throw new StatementError(
      name,
      `A view can have at most ${storesMax} operators with state. Make a part of it another view.`,
    );
  if (properties.retentionMs !== undefined && storesResult(plan))
    throw new StatementError(name, "RETENTION_MS needs a view whose rows never change, such as one with EMIT FINAL.");
  const source = defineView(create, plan, topic);
  const outcome = withNewQuery(scope, {
    id: `VIEW_${name.name}_${scope.number}`,
    statement: printStatement(create),
    plan,
    into: source.name,
    offsetReset: "earliest",
    historyStart: scope.historyStart,
  });
  return {
    ...outcome,
    catalogue: withSource(outcome.catalogue, source),
    warnings: versionOf(context).rules.includes("orderJoins") ? crossProductWarnings(plan.relation) : [],
    topic: {
      name: topic,
      properties: { ...properties, cleanupPolicy: properties.retentionMs === undefined ? "compact" : "compact,delete" },
      configs: compactionSettingsOf(create.properties),
      isTable: true,
      likeTopic: (plan.sources[0] as DataSource).topic,
    },
  };
}

/** `former` is the view that this one replaces. Its key is kept if that is still unique. */
function planWithKeyOf(former: DataSource | undefined, create: CreateView, context: PlanContext): PlannedView {
  const plan = planView(create, context);
  if (former === undefined) return plan;
  const fields = namedFields(create, plan);
  const keptKey = columnsWithRole(former, "key").map(({ name }) => fields.findIndex((each) => each.name === name));
  const isSame = fields.every(({ isKey }, index) => isKey === keptKey.includes(index));
  return isSame || keptKey.includes(-1) ? plan : planView(create, { ...context, keptKey });
}

function planView(create: CreateView, context: PlanContext): PlannedView {
  let hasCorrections = false;
  const onCorrection = (): void => {
    hasCorrections = true;
  };
  const showsScales = versionOf(context).keepsScales;
  const plan = planStandardQuery(create, { ...context, onCorrection, showsScales }, "view");
  const timed = plan.sources.filter(({ watermark }) => watermark !== undefined);
  const eventTimes = timed.flatMap((source) => {
    const other = plan.sources.find(
      (each) => each.topic === source.topic && each.watermark?.column !== source.watermark?.column,
    );
    if (other !== undefined)
      throw new StatementError(
        create.query,
        `${source.name} and ${other.name} have one topic, so a view can read both only if they have a WATERMARK for the same column.`,
      );
    const column = eventTimeColumnOf(source);
    return column === undefined
      ? []
      : [[source, planEventTime(column, relationOfSource(source, source.name), context)] as const];
  });
  return {
    ...plan,
    hasCorrections,
    isStored: isDeclaredStored(create),
    isOneTask: declaredTasksOf(create) === 1,
    isShared: sharesTask(create, plan.sources, context),
    eventTimes: new Map(eventTimes),
  };
}

/** Returns the view as a table. If its unique key is not among its columns, it gets a generated key column. */
function defineView(create: CreateView, plan: StandardPlan, topic: string): DataSource {
  const fields = namedFields(create, plan);
  const columns = fields.map(({ name, type, isKey }): SourceColumn => ({ name, type, role: isKey ? "key" : "value" }));
  const fieldNames = fields.flatMap(({ written, nestedNames = [] }) => [
    written,
    ...nestedNames.map((path) => `${written}.${path}`),
  ]);
  if (!fields.some(({ isKey }) => isKey)) {
    columns.push({ name: generatedKeyName, type: varcharType, role: "key" });
    fieldNames.push(generatedKeyName.toLowerCase());
  }
  const format = { name: "JSON", fieldNames } as const;
  const keyNames = plan.key.map((key) => fields.find(({ column }) => column === key)?.name ?? "");
  const view = {
    isAppendOnly: plan.isAppendOnly,
    isStored: storesResult(plan),
    hasEpochs: declaredTasksOf(create) === 1,
    compression: declaredCompressionOf(create.properties),
    sortedBy: keyNames.slice(0, [...keyNames, ""].indexOf("")),
  };
  const collations = new Map(
    fields.flatMap(({ name, collation }) => (collation ? [[name.toUpperCase(), collation.name]] : [])),
  );
  const labels = new Map(
    fields.flatMap(({ name, column }) => (column.labels ? [[name.toUpperCase(), column.labels]] : [])),
  );
  const source: DataSource = {
    ...(collations.size > 0 && { collations }),
    ...(labels.size > 0 && { labels }),
    ...((plan.database ?? collations.size > 0) && { database: { collation: "C", ...plan.database } }),
    ...(fields.some(({ scale }) => scale) && { keepsScales: true }),
    name: create.name.name,
    kind: "TABLE",
    isReadOnly: true,
    columns,
    topic,
    keyFormat: format,
    valueFormat: format,
    view,
  };
  checkSourceFormats(source, create.name);
  return source;
}

function namedFields({ name, columns }: CreateView, plan: StandardPlan): ResultField[] {
  const surplus = columns[plan.fields.length];
  if (surplus !== undefined) throw new StatementError(surplus, `The query has only ${plan.fields.length} columns.`);
  const fields = plan.fields.map((field, index) => ({ ...field, ...spelling(columns[index] ?? field) }));
  const taken = new Set<string>();
  for (const { written } of fields) {
    // Readers of JSON ignore case.
    const own = written.toUpperCase();
    if (taken.has(own))
      throw new StatementError(
        name,
        `The view has the column ${written} twice. Rename one with AS.`,
        "duplicate_column",
      );
    if (pseudoColumnNames.has(own) || own === generatedKeyName)
      throw new StatementError(name, `The name ${written} is reserved. Rename the column with AS.`);
    taken.add(own);
  }
  return fields;
}

function isDeclaredStored({ properties }: CreateView): boolean {
  const property = properties.find((each) => isNamed(each, "STORED"));
  if (property === undefined) return false;
  if (!/^'?true'?$/i.test(printLiteral(property.value))) throw new StatementError(property, "STORED can only be true.");
  return true;
}

/** Each segment is a few files. */
const segmentMsMin = 60_000;

/**
 * COMPACTION_LAG_MS keeps a view's topic near the size of its rows. It is no default, because a reader that lags by
 * more gets only the last change of a row, while the cluster's large segments usually keep all changes for days.
 */
function compactionSettingsOf(properties: readonly WithClauseProperty[]): Record<string, string> {
  const property = findOnlyProperty(properties, "COMPACTION_LAG_MS");
  if (property === undefined) return {};
  const lagMs = wholeNumberOf(property, 0);
  // Only closed segments are compacted. Time closes them, because a small size would refuse large rows.
  return { "min.compaction.lag.ms": String(lagMs), "segment.ms": String(Math.max(lagMs, segmentMsMin)) };
}

/**
 * COMPRESSION names the codec of a view's topic. It is no default, because some clients need a plug-in for a codec. The
 * view's producer compresses, since hosted clusters can refuse a topic's `compression.type`.
 */
function declaredCompressionOf(properties: readonly WithClauseProperty[]): CompressionName {
  const property = findOnlyProperty(properties, "COMPRESSION");
  if (property === undefined) return "none";
  return wordOf(property, "LZ4", "ZSTD", "GZIP", "SNAPPY", "NONE").toLowerCase() as CompressionName;
}
