/**
 * Binds a stream, table or materialized view in FROM. The result is a scan, with what is known of its rows (keys,
 * whether rows can be retracted, the watermark), and the *fields*: the names by which the query can use its columns.
 * The context's `kind` is `pull` for a one-off SELECT, `view` for a view, and `live` for a live query's temporary view.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { collationOf, withCollation } from "../../../common/values/collations/collated-types.ts";
import { withZone } from "../../../common/values/postgresql-types.ts";
import { bigintType, type SqlType } from "../../../common/values/sql-type.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { pseudoColumnNames, relationOfSource, windowColumnNames } from "../../planning/read-source.ts";
import type { DatabaseSettings } from "../../settings/database-settings.ts";
import {
  type DataSource,
  eventTimeColumnOf,
  type IndexColumn,
  isGeneratedKey,
  type SourceColumn,
  scaledColumnsOf,
} from "../../sources/source.ts";
import { collationNamed } from "../expressions/collation.ts";
import { findZone, zoneOfSession } from "../expressions/times.ts";
import { extend } from "../relations/build.ts";
import type { Relation } from "../relations/relation.ts";
import { type Column, columnScalar, computedScalar, type Scalar } from "../relations/scalar.ts";
import { planEventTime } from "./event-time.ts";
import { newScaleColumn } from "./kept-scales.ts";
import type { BindContext, BoundTable, Field } from "./scope.ts";

export function bindSource(name: Identifier, { plan, kind, countTable, scales }: BindContext): BoundTable {
  const source = findSourceIgnoringCase(name, plan);
  countTable(name, source);
  const { watermark, view } = source;
  const spellings = [...(source.valueFormat.fieldNames ?? []), ...(source.keyFormat.fieldNames ?? [])];
  const writtenOf = (own: string): string => spellingOfColumn(source, own);
  const layout = relationOfSource(source, source.name).columns;
  const columns = new Map(
    layout.map((each): [string, Column] => {
      const own = withDatabaseType(
        collatedTypeOf(each, source, plan),
        source.databaseTypes?.get(each.name.toUpperCase()),
      );
      const type = withZone(own, zoneOfSession(plan));
      const labels = plan.database && source.labels?.get(each.name.toUpperCase());
      return [each.name, { name: writtenOf(each.name), type, ...(labels && { labels }) }];
    }),
  );
  const columnOf = (own: string): Column => columns.get(own) as Column;
  const windowNames = source.window === undefined ? [] : windowColumnNames;
  const keyNames = [...layout.filter(({ isKey }) => isKey).map((each) => each.name), ...windowNames];
  const tableKey = source.kind === "TABLE" ? keyNames.map(columnOf) : undefined;
  const scaled = plan.showsScales ? scaledColumnsOf(source).map((each) => columnOf(each.name)) : [];
  for (const column of scaled) scales.set(column, newScaleColumn(column));
  let relation: Relation = {
    type: "scan",
    source,
    columns: [...columns.values(), ...scaled.map((column) => scales.get(column) as Column)],
    keys: [tableKey ?? ["ROWPARTITION", "ROWOFFSET"].map(columnOf)],
    constraints: (source.declaration?.uniqueKeys ?? [])
      .filter((names) => names.every(({ name }) => columns.has(name)))
      .map((names) => names.map(({ name }) => columnOf(name))),
    isAppendOnly: kind === "pull" || (kind !== "live" && (source.kind === "STREAM" || view?.isAppendOnly === true)),
    ...(kind === "live" && { emitsChanges: true }),
    times: new Map(
      kind === "view" && watermark ? [[columnOf(watermark.column), { lagMs: watermark.delayMs, isWindow: false }]] : [],
    ),
  };
  const rowTime = rowTimeOf(source, columnOf, plan);
  if (rowTime !== undefined) {
    const extended = extend(relation, rowTime);
    relation = extended[0];
    columns.set("ROWTIME", extended[1]);
  }
  const visible = [...source.columns.map((each) => each.name), ...windowNames].filter(
    (own) => !isGeneratedKey(source, own) && !plan.isPendingColumn?.(source, own),
  );
  const formerNames = new Map(source.columns.map((each) => [each.name, each.formerNames]));
  const fieldOf = (own: string): Field => ({
    name: own,
    written: writtenOf(own),
    column: columnOf(own),
    table: source.name,
    tableKey,
    formerNames: formerNames.get(own),
    nestedNames:
      spellings.length === 0
        ? nestedPaths(columnOf(own).type)
        : spellings
            .filter((path) => path.toUpperCase().startsWith(`${own}.`))
            .map((path) => path.slice(own.length + 1)),
    ...(!visible.includes(own) && { visibility: "pseudo" }),
  });
  // An imported column can have the name of a pseudocolumn.
  const isShadowed = (own: string): boolean =>
    source.declaration !== undefined && pseudoColumnNames.has(own) && visible.includes(own.toLowerCase());
  const names = new Set([...visible, ...[...columns.keys()].filter((own) => !isShadowed(own))]);
  return { relation, fields: [...names].map(fieldOf) };
}

function withDatabaseType(type: SqlType, databaseType: string | undefined): SqlType {
  if (databaseType === undefined) return type;
  return type.kind === "ARRAY"
    ? { ...type, items: withDatabaseType(type.items, databaseType) }
    : { ...type, databaseType };
}

/** The type of a column inside a query. */
export function collatedTypeOf(
  { name, type }: Pick<SourceColumn, "name" | "type">,
  { database, collations }: Pick<DataSource, "database" | "collations">,
  plan: Pick<PlanContext, "database" | "numbering">,
): SqlType {
  if (plan.database?.collation === undefined) return type;
  const own = collations?.get(name.toUpperCase());
  const collation = collationNamed(own ?? database?.collation ?? "C", plan);
  return withCollation(type, collation, own ? "column" : database ? "database" : "own column");
}

/** The collation of the column in an index. If it has no keys to store, the index has the order of code points. */
export function indexedCollationOf(
  column: Pick<SourceColumn, "name" | "type">,
  source: DataSource,
): Pick<IndexColumn, "collation"> {
  const collation = collationOf(collatedTypeOf(column, source, { database: source.database, numbering: "refused" }));
  return collation?.version === undefined ? {} : { collation };
}

export function spellingOfColumn({ valueFormat, keyFormat }: DataSource, name: string): string {
  const isOwn = (each: string): boolean => each.toUpperCase() === name;
  return valueFormat.fieldNames?.find(isOwn) ?? keyFormat.fieldNames?.find(isOwn) ?? defaultSpelling(name);
}

export function nestedPaths(type: SqlType): string[] {
  if (type.kind === "ARRAY") return nestedPaths(type.items);
  if (type.kind === "MAP") return nestedPaths(type.values);
  return (type.kind === "STRUCT" && type.variant !== "interval" ? type.fields : []).flatMap((field) => {
    const name = defaultSpelling(field.name);
    return [name, ...nestedPaths(field.type).map((path) => `${name}.${path}`)];
  });
}

/** In PostgreSQL `"orders"` and `orders` are the same name. */
export function findSourceIgnoringCase(name: Identifier, { source }: PlanContext): DataSource {
  try {
    return source(name);
  } catch (error) {
    for (const other of [name.name.toUpperCase(), name.name.toLowerCase()])
      try {
        return source({ ...name, name: other });
      } catch {
        // The first error has the name as it was written.
      }
    throw error;
  }
}

/** Undefined if ROWTIME is the record's timestamp. */
function rowTimeOf(source: DataSource, columnOf: (name: string) => Column, plan: PlanContext): Scalar | undefined {
  const timestamp = eventTimeColumnOf(source);
  if (timestamp === undefined) return undefined;
  const column = columnOf(timestamp.column);
  const only = { source: source.name, name: timestamp.column, type: column.type, isPseudo: false, isKey: false };
  const { evaluate } = planEventTime(timestamp, { columns: [only] }, plan);
  const time = computedScalar("rowtime", bigintType, [columnScalar(column)], (row) =>
    row[0] === null ? null : evaluate(row),
  );
  return { ...time, shift: { column, ms: 0 } };
}

/** The context of a query whose tables have these settings. As in PostgreSQL, the zone of a session comes first. */
export function withDatabase(given: PlanContext, database: DatabaseSettings | undefined): PlanContext {
  const [context, timeZone] = [{ ...given, database }, database?.timezone ?? "UTC"];
  if (timeZone === "UTC" || (given.hasOwnZone && given.castZone !== timeZone)) return context;
  try {
    findZone(timeZone);
    return { ...context, timeZone, castZone: undefined };
  } catch {
    return { ...context, lacksZone: true };
  }
}
