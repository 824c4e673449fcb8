/** Compiles what one row or value must fulfil: CHECK, NOT NULL, MATCH FULL and the constraints of domains. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { violationError } from "../../../common/parser/violations.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import type { PlanContext } from "../../planning/plan-context.ts";
import { type Domain, enumOf, type ForeignKey, type RowRule } from "../../sources/constraints.ts";
import type { DataSource } from "../../sources/source.ts";
import type { Field } from "../binding/scope.ts";
import { compileCondition, declaredFieldsOf } from "./stored-expressions.ts";

/** `existing` rows are those that a new constraint finds. */
export type RowAge = "new" | "existing";

/** The function throws for a row that breaks a rule. The row is laid out as in `ReadNode`. */
export function compileRowRules(
  rules: readonly RowRule[],
  source: DataSource,
  context: PlanContext,
  age: RowAge,
): (row: Row) => void {
  const checks = rules.map((rule) => compileRule(rule, source, context, age));
  return (row) => {
    for (const check of checks) check(row);
  };
}

function compileRule(rule: RowRule, source: DataSource, context: PlanContext, age: RowAge): (row: Row) => void {
  const [fields, table] = [declaredFieldsOf(source), defaultSpelling(source.name)];
  const positionOf = (name: string): number => fields.findIndex((field) => field?.name === name);
  switch (rule.kind) {
    case "check": {
      const { evaluate } = compileCondition(rule.condition, rule, fields, context);
      const message =
        age === "new"
          ? `new row for relation "${table}" violates check constraint "${rule.name}"`
          : `check constraint "${rule.name}" of relation "${table}" is violated by some row`;
      return (row) => {
        if (evaluate(row) === false) throw violationError("check_violation", { message, table, constraint: rule.name });
      };
    }
    case "not null": {
      const [at, column] = [positionOf(rule.column), defaultSpelling(rule.column)];
      const subject = `column "${column}" of relation "${table}"`;
      const message =
        age === "new" ? `null value in ${subject} violates not-null constraint` : `${subject} contains null values`;
      return (row) => {
        if ((row[at] ?? null) === null) throw violationError("not_null_violation", { message, table, column });
      };
    }
    case "enum": {
      const at = positionOf(rule.column);
      const { name, labels = [] } = enumOf((fields[at] as Field).column.type) as SqlType;
      const check = (value: SqlValue): void => {
        if (Array.isArray(value)) value.forEach(check);
        else if (value !== null && !labels.includes(value as string))
          throw conditionError(
            "invalid_text_representation",
            `invalid input value for enum ${name}: "${value}". UPDATE or DELETE the rows with that value in ${table}.${defaultSpelling(rule.column)} first.`,
          );
      };
      return (row) => check(row[at] ?? null);
    }
    case "domain": {
      const at = positionOf(rule.column);
      const check = compileDomain(rule.domain, (fields[at] as Field).column.type, context);
      return (row) => check(row[at] ?? null);
    }
    case "foreign key": {
      const positions = rule.columns.map(positionOf);
      return (row) => {
        const nulls = positions.filter((at) => (row[at] ?? null) === null).length;
        if (nulls > 0 && nulls < positions.length)
          throw missingParentError(source, rule, "MATCH FULL does not allow mixing of null and nonnull key values.");
      };
    }
  }
}

export function missingParentError(child: DataSource, { name }: ForeignKey, detail: string): Error {
  const table = defaultSpelling(child.name);
  const message = `insert or update on table "${table}" violates foreign key constraint "${name}"`;
  return violationError("foreign_key_violation", { message, detail, table, constraint: name });
}

/** The function throws for a value that the domain does not have. */
export function compileDomain(domain: Domain, type: SqlType, context: PlanContext): (value: SqlValue) => void {
  const { name: dataType, isNotNull } = domain;
  const fields = [{ name: "VALUE", written: "value", column: { name: "VALUE", type } }];
  const checks = domain.checks.map((check) => ({
    constraint: check.name,
    evaluate: compileCondition(check.condition, check, fields, context).evaluate,
  }));
  return (value) => {
    if (isNotNull && value === null)
      throw violationError("not_null_violation", {
        message: `domain ${dataType} does not allow null values`,
        dataType,
      });
    const constraint = checks.find(({ evaluate }) => evaluate([value]) === false)?.constraint;
    if (constraint === undefined) return;
    const message = `value for domain ${dataType} violates check constraint "${constraint}"`;
    throw violationError("check_violation", { message, dataType, constraint });
  };
}
