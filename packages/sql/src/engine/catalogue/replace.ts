/** Which changes CREATE OR REPLACE allows: columns may be appended or widened, and the filter may change. */

import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { isSameType } from "../../common/values/sql-type.ts";
import type { PlanStep } from "../../language/planning/steps.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { sourcesReadByStep } from "./new-query.ts";
import { hasAllValuesOf, isExactNumber, isWiderKey } from "./wider-types.ts";

/** `mayWiden`: no query writes the topic, so its producer may have wider values by now. */
export function checkReplacedSource(
  old: DataSource,
  next: DataSource,
  node: SyntaxNode,
  { mayWiden = false, followsDatabase = false } = {},
): void {
  if (old.kind !== next.kind)
    throw new StatementError(
      node,
      `${old.name} is a ${old.kind.toLowerCase()}, and cannot be replaced by a ${next.kind.toLowerCase()}.`,
    );
  if (old.topic !== next.topic)
    throw new StatementError(node, `The topic of ${old.name} cannot be changed from ${old.topic}.`);
  if (old.envelope !== next.envelope) throw new StatementError(node, `The ENVELOPE of ${old.name} cannot be changed.`);
  for (const part of ["key", "value"] as const) {
    const formats = part === "key" ? [old.keyFormat, next.keyFormat] : [old.valueFormat, next.valueFormat];
    const columns = columnsWithRole(next, part);
    const before = columnsWithRole(old, part);
    if (before.length > 0 && formats[0]?.name !== formats[1]?.name)
      throw new StatementError(node, `The ${part} format of ${old.name} cannot be changed from ${formats[0]?.name}.`);
    if (followsDatabase && (part === "value" || hasOtherKeyColumns(old, next))) continue;
    for (const [index, column] of before.entries()) {
      const other = columns[index];
      const fits = mayWiden && part === "value" ? hasAllValuesOf : isSameType;
      const widensKey = followsDatabase && old.kind === "TABLE" && isWiderKey(other?.type ?? column.type, column.type);
      if (other === undefined || other.name !== column.name || !(widensKey || fits(other.type, column.type)))
        throw new StatementError(
          node,
          `Column ${column.name} of ${old.name} cannot be changed or moved. Add new columns at the end.`,
        );
    }
    if (part === "key" && columns.length > before.length)
      throw new StatementError(node, `The key of ${old.name} cannot be changed.`);
  }
}

/** Its views then stop, until they are computed again. A uuid or a text instead of a number is another column. */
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
export function checkReplacedQuery(old: PlanStep, next: PlanStep, node: SyntaxNode): void {
  const typesOf = (step: PlanStep) =>
    sourcesReadByStep(step).flatMap(({ name, columns }) =>
      columns.map((each) => [`${name}.${each.name}`, each.type] as const),
    );
  const types = new Map(typesOf(next));
  const [widened] = typesOf(old).find(([name, type]) => !isSameType(types.get(name) ?? type, type)) ?? [];
  if (widened !== undefined && (isTable(next) || sourcesReadByStep(next).length > 1))
    throw new StatementError(
      node,
      `The query has stored rows with the earlier type of ${widened}. DROP the result with DELETE TOPIC and create it anew.`,
    );
  const [before, after] = [keptSteps(old), keptSteps(next)];
  if (before.length === after.length && before.every((text, index) => text === after[index])) return;
  throw new StatementError(
    node,
    "CREATE OR REPLACE can only add columns and change WHERE. For another source, key, join or group create a new stream or table.",
  );
}

type SourceVersions = readonly [old: DataSource, next: DataSource];

/** The new query does not process the stored rows of the old one again. */
export function replacedQueryWarnings(old: PlanStep, next: PlanStep, results: SourceVersions): string[] {
  const before = sourcesReadByStep(old);
  const added = sourcesReadByStep(next).flatMap(({ name, kind, columns }, index) =>
    kind === "STREAM" && before.length === 1
      ? []
      : columns
          .filter((column) => !before[index]?.columns.some((each) => each.name === column.name))
          .map((column) => `${name}.${column.name}`),
  );
  const warnings =
    added.length === 0 ? [] : [`Rows that the query has already stored have NULL in ${added.join(", ")}.`];
  const sources = sourcesReadByStep(next).map((source, index): SourceVersions => [before[index] ?? source, source]);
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
function tableConditionsOf(step: PlanStep): string {
  if (!("from" in step)) return "";
  return tableConditionsOf(step.from) + (step.type === "filter" && isTable(step) ? `${step.condition.text};` : "");
}

function isTable(step: PlanStep): boolean {
  if (step.type === "read") return step.source.kind === "TABLE";
  return step.type === "join" ? step.left.isTable : step.type === "aggregate" || isTable(step.from);
}

/** A text for each step that must not change. */
function keptSteps(step: PlanStep): string[] {
  switch (step.type) {
    case "read":
      return [`read ${step.source.name}`];
    case "join": {
      const { kind, left, right, within } = step;
      const on = `join ${kind} ${left.on.text} = ${right.on.text} ${JSON.stringify(within ?? null)}`;
      return [...keptSteps(left.step), ...keptSteps(right.step), on];
    }
    case "aggregate": {
      const { groupBy, calls, window, isFinal, from } = step;
      const texts = [...groupBy, ...calls].map(({ text }) => text).join(", ");
      return [...keptSteps(from), `aggregate ${texts} ${JSON.stringify(window ?? null)} ${isFinal}`];
    }
    case "rekey":
      return [...keptSteps(step.from), `rekey ${step.by.map(({ text }) => text).join(", ")}`];
    default:
      return keptSteps(step.from);
  }
}
