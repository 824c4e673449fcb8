/**
 * Checks CREATE OR REPLACE of a stream or table, and of its query in ksqlDB's language. The topic keeps its records,
 * and the query keeps its state and its offsets. So columns may only be appended or widened, and only the filter and
 * the select list may change. A source that *follows a database* may change its columns as the database's table does.
 */

import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { isSameType } from "../../common/values/sql-type.ts";
import type { PlanNode } from "../../language/planning/plan-nodes.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { sourcesReadByNode } from "./new-query.ts";
import { hasAllValuesOf, isExactNumber, isWiderKey } from "./wider-types.ts";

/** `mayWiden`: no query writes the topic, so its producer may have wider values by now. */
export function checkReplacedSource(
  old: DataSource,
  next: DataSource,
  statement: SyntaxNode,
  { mayWiden = false, followsDatabase = false } = {},
): void {
  if (old.kind !== next.kind)
    throw new StatementError(
      statement,
      `${old.name} is a ${old.kind.toLowerCase()}, and cannot be replaced by a ${next.kind.toLowerCase()}.`,
    );
  if (old.topic !== next.topic)
    throw new StatementError(statement, `The topic of ${old.name} cannot be changed from ${old.topic}.`);
  if (old.envelope !== next.envelope)
    throw new StatementError(statement, `The ENVELOPE of ${old.name} cannot be changed.`);
  for (const part of ["key", "value"] as const) {
    const format = old[`${part}Format`].name;
    const columns = columnsWithRole(next, part);
    const before = columnsWithRole(old, part);
    if (before.length > 0 && format !== next[`${part}Format`].name)
      throw new StatementError(statement, `The ${part} format of ${old.name} cannot be changed from ${format}.`);
    if (followsDatabase && (part === "value" || hasOtherKeyColumns(old, next))) continue;
    for (const [index, column] of before.entries()) {
      const other = columns[index];
      const fits = mayWiden && part === "value" ? hasAllValuesOf : isSameType;
      const widensKey = followsDatabase && old.kind === "TABLE" && isWiderKey(other?.type ?? column.type, column.type);
      if (other === undefined || other.name !== column.name || !(widensKey || fits(other.type, column.type)))
        throw new StatementError(
          statement,
          `Column ${column.name} of ${old.name} cannot be changed or moved. Add new columns at the end.`,
        );
    }
    if (part === "key" && columns.length > before.length)
      throw new StatementError(statement, `The key of ${old.name} cannot be changed.`);
  }
}

/** Whether a table gets another key, which stops its views. A uuid or text instead of a number is another column. */
export function hasOtherKeyColumns(old: DataSource, next: DataSource): boolean {
  if (old.kind !== "TABLE") return false;
  const namesOf = (source: DataSource): string =>
    String(
      columnsWithRole(source, "key")
        .map(({ name, type }) => [name, isExactNumber(type)])
        .sort(),
    );
  return old.declaration !== undefined && next.declaration !== undefined && namesOf(old) !== namesOf(next);
}

/** Throws StatementError if the new query cannot use the state of the old one. */
export function checkReplacedQuery(old: PlanNode, next: PlanNode, statement: SyntaxNode): void {
  const typesOf = (node: PlanNode) =>
    sourcesReadByNode(node).flatMap(({ name, columns }) =>
      columns.map((each) => [`${name}.${each.name}`, each.type] as const),
    );
  const types = new Map(typesOf(next));
  const [widened] = typesOf(old).find(([name, type]) => !isSameType(types.get(name) ?? type, type)) ?? [];
  if (widened !== undefined && (isTable(next) || sourcesReadByNode(next).length > 1))
    throw new StatementError(
      statement,
      `The query has stored rows with the earlier type of ${widened}. DROP the result with DELETE TOPIC and create it anew.`,
    );
  const [before, after] = [keptNodes(old), keptNodes(next)];
  if (before.length === after.length && before.every((text, index) => text === after[index])) return;
  throw new StatementError(
    statement,
    "CREATE OR REPLACE can only add columns and change WHERE. For another source, key, join or group create a new stream or table.",
  );
}

type SourceVersions = readonly [old: DataSource, next: DataSource];

/** Warns of changes that need the stored rows to be processed again, which the new query does not do. */
export function replacedQueryWarnings(old: PlanNode, next: PlanNode, results: SourceVersions): string[] {
  const before = sourcesReadByNode(old);
  const added = sourcesReadByNode(next).flatMap(({ name, kind, columns }, index) =>
    kind === "STREAM" && before.length === 1
      ? []
      : columns
          .filter((column) => !before[index]?.columns.some((each) => each.name === column.name))
          .map((column) => `${name}.${column.name}`),
  );
  const warnings =
    added.length === 0 ? [] : [`Rows that the query has already stored have NULL in ${added.join(", ")}.`];
  const sources = sourcesReadByNode(next).map((source, index): SourceVersions => [before[index] ?? source, source]);
  for (const [was, now] of sources)
    if ((now.kind === "TABLE" || sources.length > 1) && !headerLayoutOf(now).startsWith(headerLayoutOf(was)))
      warnings.push(`The HEADER columns of ${now.name} have changed, so stored rows can be misread.`);
  for (const [was, now] of [...sources, results])
    if ((isTable(next) || sources.length > 1) && keyLayoutOf(was) !== keyLayoutOf(now))
      warnings.push(`The key layout of ${now.name} has changed, so stored rows and groups may not be found again.`);
  if (tableConditionsOf(old) !== tableConditionsOf(next))
    warnings.push(
      "A condition has changed, but existing rows are not filtered again. So the result can keep outdated rows, and aggregates over a table can be wrong.",
    );
  return warnings.map(
    (warning) => `${warning} To process all rows again, DROP the result with DELETE TOPIC and create it anew.`,
  );
}

function headerLayoutOf({ columns }: DataSource): string {
  const headers = columns.filter(({ role }) => role !== "key" && role !== "value");
  return headers.map(({ name, role }) => JSON.stringify([name, role])).join("");
}

/** The settings that change the bytes of a key within one format. */
function keyLayoutOf({ keyFormat, window }: DataSource): string {
  return JSON.stringify([keyFormat.delimiter ?? ",", window && window.type === "SESSION"]);
}

/** The text of the conditions on a table's rows. A change of a row is only passed on if its old or new value meets them. */
function tableConditionsOf(node: PlanNode): string {
  if (!("from" in node)) return "";
  return tableConditionsOf(node.from) + (node.type === "filter" && isTable(node) ? `${node.condition.text};` : "");
}

function isTable(node: PlanNode): boolean {
  if (node.type === "read") return node.source.kind === "TABLE";
  return node.type === "join" ? node.left.isTable : node.type === "aggregate" || isTable(node.from);
}

/** A text for each node that must not change. */
function keptNodes(node: PlanNode): string[] {
  switch (node.type) {
    case "read":
      return [`read ${node.source.name}`];
    case "join": {
      const { kind, left, right, within } = node;
      const on = `join ${kind} ${left.on.text} = ${right.on.text} ${JSON.stringify(within ?? null)}`;
      return [...keptNodes(left.node), ...keptNodes(right.node), on];
    }
    case "aggregate": {
      const { groupBy, calls, window, isFinal, from } = node;
      const texts = [...groupBy, ...calls].map(({ text }) => text).join(", ");
      return [...keptNodes(from), `aggregate ${texts} ${JSON.stringify(window ?? null)} ${isFinal}`];
    }
    case "rekey":
      return [...keptNodes(node.from), `rekey ${node.by.map(({ text }) => text).join(", ")}`];
    default:
      return keptNodes(node.from);
  }
}
