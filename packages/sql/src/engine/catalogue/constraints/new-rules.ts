/**
 * Finds the constraints that a statement adds to tables with their own topics, by comparing the catalogue before and
 * after it. The caller checks the existing rows against them. A *row rule* needs only one row, as CHECK and NOT NULL
 * do.
 */

import {
  earlierColumnOf,
  type ForeignKey,
  needsLabelCheck,
  type RowRule,
  type UniqueConstraint,
} from "../../../language/sources/constraints.ts";
import type { DataSource, SourceColumn } from "../../../language/sources/source.ts";
import { printConstraintDefinition } from "../../../language/statements/postgresql/constraints.ts";
import { fieldNameOf } from "../../../storage/formats/row-format.ts";
import type { Catalogue } from "../catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "../catalogue-statement.ts";
import { columnsOfConstraint } from "./define-constraint.ts";
import { printDomain } from "./domains.ts";

export interface TableRules {
  readonly table: DataSource;
  readonly rowRules: readonly RowRule[];
  readonly uniques: readonly UniqueConstraint[];
  readonly foreignKeys: readonly ForeignKey[];
}

/** With NOT VALID, the existing rows are not checked. */
export const isValidated = (rule: RowRule | UniqueConstraint): boolean => !("state" in rule) || rule.state === "valid";

export function newRulesOf(statement: CatalogueStatement, outcome: StatementOutcome, before: Catalogue): TableRules[] {
  const isRename =
    statement.type === "alter table" &&
    statement.constraints === undefined &&
    statement.changes.every((change) => change.type === "change" && change.to.name !== undefined);
  if (isRename) return [];
  return [...outcome.catalogue.sources.values()].flatMap((table) => {
    const found = before.sources.get(table.name);
    if (table === found || !table.ownsTopic) return [];
    const old = found?.ownsTopic ? found : undefined;
    const { rowRules = [], uniques = [], foreignKeys = [] } = old?.constraints ?? {};
    const known = new Set([...rowRules, ...uniques, ...foreignKeys].map((rule) => identityOf(rule, old as DataSource)));
    const newAmong = <Rule extends RowRule | UniqueConstraint>(rules: readonly Rule[] = []): Rule[] =>
      rules.filter((rule) => !known.has(identityOf(rule, table)));
    const required = old ? table.columns.filter((column) => mayHaveNull(column, old, outcome)) : [];
    const relabelled = table.columns.filter((column) => {
      const earlier = old && earlierColumnOf(column, old);
      return earlier !== undefined && needsLabelCheck(earlier.type, column.type);
    });
    const rules = {
      rowRules: [
        ...relabelled.map(({ name }): RowRule => ({ kind: "enum", column: name })),
        ...required.map(({ name }): RowRule => ({ kind: "not null", column: name })),
        ...newAmong(table.constraints?.rowRules),
      ],
      uniques: newAmong(table.constraints?.uniques),
      foreignKeys: newAmong(table.constraints?.foreignKeys),
    };
    return Object.values(rules).some(({ length }) => length > 0) ? { table, ...rules } : [];
  });
}

/** Whether the column has become NOT NULL, and existing rows can lack a value. */
function mayHaveNull(column: SourceColumn, old: DataSource, { addedColumns }: StatementOutcome): boolean {
  if (column.role !== "value" || !column.isNotNull) return false;
  const before = earlierColumnOf(column, old);
  const isFilled = addedColumns?.filledColumns.some((each) => each.column.name === column.name);
  return !before?.isNotNull && !isFilled && (addedColumns?.missingFields[fieldNameOf(column)] ?? "null") === "null";
}

/**
 * Equal for the same rule on the same fields of the records. A converted column has a new field, so its rules are new.
 */
function identityOf(rule: RowRule | UniqueConstraint, { columns }: DataSource): string {
  const names = "column" in rule ? [rule.column] : columnsOfConstraint(rule, columns);
  const fields = columns.filter(({ name }) => names.includes(name)).map(fieldNameOf);
  const text =
    rule.kind === "domain" ? printDomain(rule.domain) : "column" in rule ? "" : printConstraintDefinition(rule);
  return JSON.stringify([rule.kind, text, fields]);
}
