/**
 * Outlines the plan of a live query for a report that other users can read. EXPLAIN quotes expressions with their
 * values, so this prints no text of the query: only the kinds of the nodes, and the names of sources, columns and
 * indexes. For example, `WHERE lower(name) = 'ann'` becomes `FILTER f(name) = ?`.
 */
import { defaultSpelling } from "../../../common/parser/names.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import type { Relation, SortColumn } from "../../../language/postgresql/relations/relation.ts";
import { type Column, columnComparison, type Scalar } from "../../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../../language/postgresql/relations/traverse.ts";
import type { IndexesOf } from "../../reads/access/plan-feeds.ts";
import { chooseExecutor } from "../../reads/cursors/plan-cursors.ts";
import { planReads } from "../../reads/select/plan-reads.ts";
import type { PlannedStandardSelect } from "../../reads/select/plan-select.ts";
import { printAccess } from "../../reads/select/print-reads.ts";
import type { PlanStep } from "./report.ts";

const stepsMax = 100;
const textLengthMax = 300;
const joinNames = { inner: "JOIN", left: "LEFT JOIN", full: "FULL JOIN", mark: "SEMI JOIN" } as const;

export function outlinePlan(select: PlannedStandardSelect, indexesOf: IndexesOf): PlanStep[] {
  const reads = planReads(select, indexesOf);
  const executor = chooseExecutor(reads);
  const access = new Map<Relation, string>();
  for (const feed of reads.flows.keys()) if (feed.type === "range") access.set(feed.scan, printAccess(feed, executor));
  const names = new ColumnNames(reads.relation, select.sources.length > 1);
  const steps: PlanStep[] = [];
  const add = (text: string, depth: number, isFullScan = false): number => {
    steps.push({ depth, text: text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text, isFullScan });
    return depth + 1;
  };
  const visit = (node: Relation, depth: number): void => {
    if (steps.length >= stepsMax) return;
    if (node.type === "scan")
      add(`READ ${defaultSpelling(node.source.name)}${access.get(node) || " (all rows)"}`, depth, !access.get(node));
    const text = textOf(node, names);
    const below = text === undefined ? depth : add(text, depth);
    for (const input of inputsOf(node)) visit(input, below);
  };
  let depth = reads.isLimited ? add("LIMIT", 0) : 0;
  if (!reads.isLimited && reads.order.length > 0) depth = add(`SORT${names.by(select.order)}`, depth);
  visit(reads.relation, depth);
  return steps;
}

function textOf(node: Relation, names: ColumnNames): string | undefined {
  switch (node.type) {
    case "filter":
      return `FILTER ${names.ofConditions(node.conditions)}`;
    case "join": {
      const conditions = [...node.comparisons.map(columnComparison), ...node.conditions];
      return `${joinNames[node.kind]} ON ${names.ofConditions(conditions) || "TRUE"}`;
    }
    case "aggregate":
      return `${node.calls.length > 0 ? "AGGREGATE" : "DISTINCT"}${names.by(node.groupBy.map((column) => ({ column })))}`;
    case "ordered": {
      const kind = node.calls.some(({ limit }) => limit !== undefined) ? "FIRST ROWS" : "WINDOW";
      return kind + names.by(node.order) + (node.partitionBy.length > 0 ? ` PER ${names.list(node.partitionBy)}` : "");
    }
    case "expand":
      return "UNNEST";
    case "union":
      return "UNION ALL";
    default:
      return undefined;
  }
}

/** The name of a computed column has its expression, so it is shown as `f(…)` of the columns that it comes from. */
class ColumnNames {
  readonly #names = new Map<Column, string>();
  readonly #visited = new Set<Relation>();
  readonly #isQualified: boolean;

  constructor(root: Relation, isQualified: boolean) {
    this.#isQualified = isQualified;
    this.#visit(root);
  }

  list(columns: readonly Column[]): string {
    return [...new Set(columns.map((column) => this.#of(column)))].join(", ").slice(0, textLengthMax);
  }

  by(order: readonly (Pick<SortColumn, "column"> & Partial<SortColumn>)[]): string {
    const texts = order.map(({ column, isDescending }) => this.#of(column) + (isDescending ? " DESC" : ""));
    return texts.length === 0 ? "" : ` BY ${texts.join(", ")}`;
  }

  ofConditions(conditions: readonly Scalar[]): string {
    const texts = conditions.map((condition) => {
      const { comparison, restriction } = condition;
      if (comparison !== undefined)
        return `${this.#ofScalar(comparison.left)} ${comparison.operator} ${this.#ofScalar(comparison.right)}`;
      return restriction === undefined ? this.#ofScalar(condition) : `${this.#of(restriction.column)} IN (?)`;
    });
    return [...new Set(texts)].join(" AND ");
  }

  #of(column: Column): string {
    return this.#names.get(column) ?? "…";
  }

  #ofScalar({ column, inputs }: Scalar): string {
    if (column !== undefined) return this.#of(column);
    return inputs.length === 0 ? "?" : `f(${this.list(inputs)})`;
  }

  #visit(node: Relation): void {
    if (this.#visited.has(node)) return;
    this.#visited.add(node);
    for (const input of inputsOf(node)) this.#visit(input);
    const names = this.#names;
    if (node.type === "scan") {
      const { source } = node;
      const prefix = this.#isQualified ? `${defaultSpelling(source.name)}.` : "";
      for (const [at, { name }] of relationOfSource(source, source.name).columns.entries())
        names.set(node.columns[at] as Column, prefix + spellingOfColumn(source, name));
    } else if (node.type === "extend") names.set(node.column, this.#ofScalar(node.definition));
    else if (node.type === "rename") for (const [from, to] of node.renamed) names.set(to, this.#of(from));
    else if (node.type === "join" && node.kind === "mark" && node.mark) names.set(node.mark, "match");
    else if (node.type === "aggregate")
      for (const { column, value } of node.calls) names.set(column, `aggregate(${this.list(value.inputs) || "*"})`);
    else if (node.type === "union")
      for (const [at, column] of node.columns.entries())
        names.set(column, this.#of(node.branches[0]?.columns[at] as Column));
  }
}
