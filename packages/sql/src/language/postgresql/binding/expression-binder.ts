/**
 * Binds the expressions of one SELECT: resolves their names among `fields` (the named columns in scope), and turns them
 * into typed *scalars* over the columns of `relation`, the plan so far. Binding can extend that plan, because a
 * subquery becomes a join, and a value that is needed as a column is added to it.
 *
 * The binder remembers which expressions the plan already has as columns. So after GROUP BY, `sum(x) + 1` is bound to
 * the aggregate's column plus 1. A condition also gets hints for the rules, such as the `bounds` for an index.
 *
 * A `numeric` without a precision can have a hidden column with its *scale*, the number of decimals to print. The
 * context's `kind` is `pull` for a one-off SELECT, and `view`, `live` or `push` for a query that keeps running.
 */

import type { DataType } from "../../../common/parser/data-types.ts";
import type { ColumnReference, Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { Query, SortItem } from "../../../common/parser/query-tree.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { hasSubexpression, replaceSubexpressions } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { exactType } from "../../../common/values/postgresql-types.ts";
import { booleanType, varcharType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { dialectOf, versionOf } from "../../settings/statement-version.ts";
import { clockColumns } from "../clock/clock-columns.ts";
import { continuousClockError, withClockUse } from "../clock/clock-use.ts";
import { withImplicitClock } from "../expressions/calls.ts";
import { withDefaultCollation } from "../expressions/collation.ts";
import { compileStandardExpression, constantInterval } from "../expressions/compile.ts";
import { cast } from "../expressions/conversions.ts";
import { scaleCall } from "../expressions/scales.ts";
import { dayMs } from "../expressions/times.ts";
import { clockTypeOf, isVolatile } from "../expressions/volatile.ts";
import { conjunctsOf, disjunctsOf, isLongPlainList, isRow, operatorCall, simpleValueKindOf } from "../parser/nodes.ts";
import { type Bounds, unbounded } from "../relations/bounds.ts";
import { withColumn } from "../relations/build.ts";
import { withConstantColumns } from "../relations/constant-columns.ts";
import { notNullTestOf } from "../relations/not-null.ts";
import type { Relation, SortColumn } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonScalar,
  convertScalar,
  type IndexOf,
  isComparisonOperator,
  isSubset,
  type Scalar,
  unifyScalars,
  withoutRow,
} from "../relations/scalar.ts";
import { factorDisjunction } from "../rules/factor-disjunction.ts";
import { ConditionFolder } from "../rules/fold-condition.ts";
import { restrictDisjunction } from "../rules/restrict-disjunction.ts";
import { branchesMax } from "../rules/split-disjunction.ts";
import { isAggregateCall } from "./aggregate-calls.ts";
import { comparedScalars, keyFunctionOf, sortingScalar } from "./comparable.ts";
import { conditionBounds, hasStableCalls } from "./condition-bounds.ts";
import { isGroupingCall } from "./groups.ts";
import { findOuterAggregates } from "./outer-aggregates.ts";
import { compileOverRow } from "./row-expressions.ts";
import {
  type BindContext,
  type BoundTable,
  type Field,
  fieldsOfTable,
  findField,
  unknownColumnError,
} from "./scope.ts";
import { searchConditionOf } from "./search-conditions.ts";
import { asInSubquery, bindSubquery, withLeadingComparison } from "./subqueries.ts";
import { resolveRow } from "./whole-rows.ts";

/** The types whose equal values have equal keys in every format. */
const lookupKinds: ReadonlySet<string> = new Set([
  "BOOLEAN",
  "INT",
  "BIGINT",
  "DECIMAL",
  "VARCHAR",
  "DATE",
  "TIME",
  "TIMESTAMP",
]);

export class ExpressionBinder {
  relation: Relation;
  readonly fields: readonly Field[];
  readonly context: BindContext;
  /** The order of the table, until its rows are grouped. */
  order: readonly SortColumn[];
  /** After GROUP BY, for each grouped `citext` the column with one of its spellings. */
  readonly spellings: Map<Column, Column> = new Map();
  /** The expressions that the relation has as columns, by `idOf`. */
  readonly #known = new Map<string, Column>();

  constructor({ relation, fields, order = [] }: BoundTable, context: BindContext) {
    this.relation = relation;
    this.fields = fields;
    this.order = order;
    this.context = context;
  }

  forTable(table: BoundTable): ExpressionBinder {
    return new ExpressionBinder(table, this.context);
  }

  bind(expression: Expression): Scalar {
    const node = this.resolveNames(expression);
    const scalar = this.requireOwn(this.#withClockUse(this.#bind(node), node), expression);
    if (scalar.clock === undefined) return scalar;
    const column = this.#addWithScale(scalar, expression);
    this.remember(expression, column);
    return this.#scalarOf(column);
  }

  /** Returns a column with the value. */
  column(expression: Expression): Column {
    const column = this.#addWithScale(this.bind(expression), expression);
    // A literal is not remembered as a column, because its type depends on where it is used.
    if (column.definition?.inputs.length !== 0) this.remember(expression, column);
    return column;
  }

  /** Undefined unless the expression is a `numeric` that depends on a kept scale. */
  scaleOf(expression: Expression): Scalar | undefined {
    const { scales } = this.context;
    const isNumeric = scales.size > 0 && this.bind(expression).type.variant === "numeric";
    return isNumeric ? this.#derivedScaleOf(expression) : undefined;
  }

  #derivedScaleOf(expression: Expression): Scalar | undefined {
    const { scales } = this.context;
    if (scales.size === 0) return undefined;
    const call = scaleCall(expression);
    const { inputs } = this.#bind(this.resolveNames(call));
    return [...scales.values()].some((scale) => inputs.includes(scale)) ? this.bind(call) : undefined;
  }

  #addWithScale(scalar: Scalar, expression: Expression): Column {
    const column = this.add(scalar);
    const isNew = column !== scalar.column && scalar.type.variant === "numeric";
    const scale = isNew ? this.#derivedScaleOf(expression) : undefined;
    if (scale !== undefined) this.context.scales.set(column, this.add(scale));
    return column;
  }

  add(scalar: Scalar): Column {
    const [relation, column] = withColumn(this.relation, scalar);
    this.relation = relation;
    return column;
  }

  sortColumn({ value, isDescending, areNullsFirst }: SortItem): SortColumn {
    return { column: this.sortKeyOf(value, this.column(value)), isDescending, areNullsFirst };
  }

  /** Returns a column whose values sort as those of the given one do in its type. */
  sortKeyOf(node: SyntaxNode, column: Column): Column {
    this.context.plan.observer?.sort(node, column.type);
    return this.add(sortingScalar(node, this.#scalarOf(column)));
  }

  #scalarOf(column: Column): Scalar {
    const scalar = columnScalar(column);
    const { plan } = this.context;
    return dialectOf(plan).hasExactTypes
      ? { ...scalar, type: withDefaultCollation(exactType(column.type), plan) }
      : scalar;
  }

  remember(expression: Expression, column: Column): void {
    this.#known.set(this.idOf(this.resolveNames(expression)), column);
  }

  /** Yields the operands of AND, which may refer to the outer query. */
  *conditions(condition: Expression | undefined): Generator<Scalar, void, undefined> {
    for (const node of condition === undefined ? [] : this.#conjunctsOf(this.resolveNames(condition))) {
      const scalar = node.type === "subquery" ? columnScalar(bindSubquery(node, this, "false")) : this.#bind(node);
      if (scalar.type.kind !== "BOOLEAN" && scalar.inputs.length > 0)
        throw new StatementError(node, `${scalar.text} is not a condition.`, "datatype_mismatch");
      const isNotNull = node.type === "prefix" && node.operand.type === "is null";
      const strictIn = isNotNull ? this.#bind(node.operand.value).strictIn : scalar.strictIn;
      const bound = this.#withClockUse({ ...convertScalar(node, scalar, booleanType), strictIn }, node);
      const search = this.#searchOf(node);
      const inlined = search && withConstantColumns(bound, this.relation);
      if (bound.clock !== undefined) yield bound;
      else if (inlined !== undefined && inlined !== bound) yield { ...inlined, search };
      else
        yield {
          ...bound,
          comparison: this.#comparisonOf(node),
          restriction: this.#restrictionOf(node),
          bounds: this.context.kind === "pull" && !hasSubquery(node) ? this.#boundsOf(node) : undefined,
          search,
          branches: versionOf(this.context.plan).rules.includes("splitDisjunctions")
            ? this.#branchesOf(node)
            : undefined,
        };
    }
  }

  /** Throws StatementError if the expression needs a column that the relation does not have. */
  requireOwn(scalar: Scalar, node: Pick<Expression, "at">, others: readonly Column[] = []): Scalar {
    const missing = scalar.inputs.find(
      (column) => !this.relation.columns.includes(column) && !others.includes(column) && !this.isOuter(column),
    );
    if (missing === undefined) return scalar;
    const field = this.fields.find(({ column }) => column === missing);
    if (field !== undefined)
      throw new StatementError(
        node,
        `The column ${field.written} must be in GROUP BY or in an aggregate function.`,
        "grouping_error",
      );
    throw new StatementError(
      node,
      `A reference to the outer query, such as ${missing.name}, is only supported in the WHERE of a direct subquery.`,
      "feature_not_supported",
    );
  }

  /** Only a version that unnests subqueries lets any node read the columns of enclosing queries. */
  isOuter(column: Column): boolean {
    const { plan, outer, outerAggregates, scales } = this.context;
    if ([...outerAggregates.values()].includes(column)) return true;
    return (
      versionOf(plan).unnestsSubqueries &&
      outer.some((fields) => fields.some((field) => field.column === column || scales.get(field.column) === column))
    );
  }

  contextOfSubquery(query: Query): BindContext {
    const { context, fields } = this;
    const outerAggregates = new Map(context.outerAggregates);
    for (const call of versionOf(context.plan).unnestsSubqueries ? findOuterAggregates(query, this) : []) {
      const column = this.#known.get(this.idOf(this.resolveNames(call)));
      if (column !== undefined) outerAggregates.set(call.at, column);
    }
    return { ...context, outer: [fields, ...context.outer], outerAggregates };
  }

  fieldOf(node: ColumnReference): Field | undefined {
    return findField([this.fields, ...this.context.outer], node);
  }

  /** A text that is equal for parts of the query that mean the same. */
  idOf(part: object): string {
    const all = [this.fields, ...this.context.outer].flat();
    return JSON.stringify(part, (key, value: Expression | undefined) => {
      if (key === "at" || key === "written" || key === "token" || key === "plainCollation") return undefined;
      if (value?.type === "subquery") return { ...value.at, ...value.item };
      const column = value?.type === "column" ? this.fieldOf(value)?.column : undefined;
      return column === undefined ? value : all.findIndex((field) => field.column === column);
    });
  }

  #bind(expression: Expression): Scalar {
    const { plan, textOf } = this.context;
    const hasScales = plan.showsScales === true && (this.context.scales.size > 0 || hasSubquery(expression));
    const columns = new Map<Expression, Column>();
    /** The scale columns by the columns of their values. They are noted now, as an aggregate replaces them later. */
    const scales = new Map<Column, Column>();
    /** The first compilation finds the columns, which can extend the plan. Later ones only give them positions. */
    const compileWith = (indexOf: IndexOf, pass: "first" | "later"): CompiledExpression => {
      const known: ColumnScope["known"] = (node) => {
        const column = pass === "first" ? this.#columnOf(node) : columns.get(node);
        if (column !== undefined) columns.set(node, column);
        return column && { index: indexOf(column), type: column.type };
      };
      const scaleOf: ColumnScope["scaleOf"] = (node) => {
        const column = columns.get(node) as Column;
        const scale = pass === "first" ? this.#scaleColumnOf(column) : scales.get(column);
        if (scale !== undefined) scales.set(column, scale);
        return scale && indexOf(scale);
      };
      const column: ColumnScope["column"] = (node) => {
        throw unknownColumnError(this.fields, node);
      };
      return compileStandardExpression(expression, { known, column, scaleOf: hasScales ? scaleOf : undefined }, plan);
    };
    const first = compileWith(() => 0, "first");
    const { type } = first;
    const whole = columns.get(expression);
    if (whole !== undefined) return this.#scalarOf(whole);
    const inputs = [...new Set([...columns.values(), ...scales.values()])];
    const isLiteral = ["number", "text"].includes(simpleValueKindOf(expression) ?? "");
    const isReusable = isLiteral || (expression.type === "array" && isLongPlainList(expression.items));
    let last: { readonly positions: string | undefined; readonly compiled: CompiledExpression } | undefined;
    return {
      text: textOf(expression),
      label: this.context.labelOf(expression),
      type: type ?? varcharType,
      inputs,
      compile(indexOf) {
        if (isReusable && inputs.length === 0) return first;
        // Each execution of a prepared statement has new operators, so the last compilation is reused if it fits.
        const positions = plan.parameters && inputs.map(indexOf).join();
        if (last === undefined || positions === undefined || positions !== last.positions)
          last = { positions, compiled: compileWith(indexOf, "later") };
        return last.compiled;
      },
      shift: ["TIMESTAMP", "BIGINT", "INT"].includes(type?.kind ?? "")
        ? shiftOf(expression, columns, plan.timeZone === undefined)
        : undefined,
      isNotNull: notNullTestOf(expression, columns),
      isStable: () => hasStableCalls(expression),
      strictIn: strictColumnsOf(expression, columns),
    };
  }

  #scaleColumnOf(column: Column): Column | undefined {
    const scale = this.context.scales.get(column);
    return scale && (this.relation.columns.includes(scale) || this.isOuter(scale)) ? scale : undefined;
  }

  #withClockUse(scalar: Scalar, node: Expression): Scalar {
    return withClockUse(scalar, node, {
      bind: (part) => this.#bind(part),
      columnOf: (part) => this.#columnOf(part),
      isUtc: this.context.plan.timeZone === undefined,
    });
  }

  #columnOf(node: Expression): Column | undefined {
    if (node.type === "column") {
      const column = this.fieldOf(node)?.column;
      return column && (this.spellings.get(column) ?? column);
    }
    const known = this.#known.size === 0 ? undefined : this.#known.get(this.idOf(node));
    if (known !== undefined && isSubset([known], this.relation.columns)) return known;
    const aggregated = node.type === "call" ? this.context.outerAggregates.get(node.at) : undefined;
    if (aggregated !== undefined) return aggregated;
    if (node.type === "call") this.#requireScalarCall(node);
    const followsClock = this.context.kind === "view" || this.context.kind === "live";
    const clockType = node.type === "call" && followsClock ? clockTypeOf(node) : undefined;
    if (clockType !== undefined) {
      const clock = clockColumns.find(({ type }) => type === clockType);
      if (clock === undefined) throw continuousClockError(node, this.context.textOf(node));
      return clock;
    }
    if (node.type !== "subquery") return undefined;
    const column = bindSubquery(node, this, "null");
    this.remember(node, column);
    return column;
  }

  #requireScalarCall(call: FunctionCall): void {
    const { kind, plan, textOf } = this.context;
    if (call.over !== undefined)
      throw new StatementError(
        call,
        "A window function is only allowed in SELECT and ORDER BY. Filter its result in an outer query.",
        "windowing_error",
      );
    if (isAggregateCall(call, plan) || isGroupingCall(call, this))
      throw new StatementError(
        call,
        "An aggregate function is only allowed in SELECT, HAVING and ORDER BY, and not inside another one.",
        "grouping_error",
      );
    if (kind === "push" && clockTypeOf(call) !== undefined)
      throw new StatementError(
        call,
        `${textOf(call)} is not supported with EMIT CHANGES. Use it in a materialized view, and follow that view.`,
        "feature_not_supported",
      );
    if (kind !== "pull" && isVolatile(call) && clockTypeOf(call) === undefined)
      throw new StatementError(
        call,
        `${textOf(call)} is not supported in a query that keeps running, because its value changes without new input. Use it in the SELECT that reads a view.`,
        "feature_not_supported",
      );
  }

  /** Conditions with subqueries come last, so that their joins get only the rows that the others leave. */
  #conjunctsOf(condition: Expression): Expression[] {
    const written = this.context.kind === "pull" ? this.#oneOffConjunctsOf(condition) : conjunctsOf(condition);
    // A one-off SELECT has no stored plan to keep.
    if (!versionOf(this.context.plan).rewritesConditions && this.context.kind !== "pull") return written;
    const all = written.flatMap((node) => factorDisjunction(node, (part) => this.idOf(part)));
    if (!versionOf(this.context.plan).rewritesConditions) return all;
    return [...all.filter((node) => !hasSubquery(node)), ...all.filter(hasSubquery)];
  }

  #oneOffConjunctsOf(condition: Expression): Expression[] {
    // After GROUP BY, a part of a grouped expression has no value of its own.
    if (this.#known.size > 0) return conjunctsOf(condition);
    const tableOf = (node: ColumnReference): string | undefined => {
      const field = this.fieldOf(node);
      return field && this.fields.includes(field) ? field.table : undefined;
    };
    const isRestriction = (node: Expression): boolean => this.#boundsOf(node).kinds.size > 0;
    return conjunctsOf(condition)
      .flatMap((node) => conjunctsOf(this.#folded(node)))
      .map(asInSubquery)
      .flatMap(withLeadingComparison)
      .flatMap((node) => {
        if (node.type !== "infix" || node.operator !== "OR" || hasSubquery(node)) return [node];
        // The condition as it was written gives the errors, and the types of its parameters.
        this.#bind(node);
        return [node, ...restrictDisjunction(node, { tableOf, isRestriction })];
      });
  }

  /** A subquery always stays, so that a statement reads the same tables with any values. */
  #folded(node: Expression): Expression {
    const { condition, dropped } = this.#folder().fold(node);
    if (condition === node || dropped.some(hasSubquery)) return node;
    // What is dropped must be valid too.
    for (const part of hasSubquery(node) ? dropped : [node]) this.#bind(part);
    return condition;
  }

  #folder(): ConditionFolder {
    return new ConditionFolder((part) => this.#bind(part), this.context.plan.parameters);
  }

  #boundsOf(node: Expression): Bounds {
    return conditionBounds(node, (part) => {
      const scalar = this.#bind(part);
      if (scalar.inputs.length === 0 || this.#known.size > 0 || !this.#folder().skipsColumns(part)) return scalar;
      return { ...scalar, inputs: [], compile: () => withoutRow(scalar) };
    });
  }

  #searchOf(node: Expression): Scalar["search"] {
    const { kind, plan } = this.context;
    const mayUseIndex = kind === "pull" && dialectOf(plan).hasExactTypes;
    if (!mayUseIndex) return undefined;
    return searchConditionOf(
      node,
      (part) => withConstantColumns(this.#bind(part), this.relation),
      (part) => (hasSubquery(part) ? unbounded : this.#boundsOf(part)),
      plan.database,
    );
  }

  #branchesOf(node: Expression): Scalar["branches"] {
    if (node.type === "in" && node.list.length > branchesMax) return undefined;
    const branches = disjunctsOf(node);
    if (branches[0] === node || branches.length > branchesMax) return undefined;
    // A literal links no tables, and in a list its type depends on the other items.
    const isLink = (part: Expression): boolean =>
      part.type === "infix" && part.operator === "=" && part.left.type !== "text" && part.right.type !== "text";
    return branches.map((branch) =>
      conjunctsOf(branch)
        .filter(isLink)
        .flatMap((part) => this.#comparisonOf(part) ?? [])
        .map(comparisonScalar),
    );
  }

  #comparisonOf(node: Expression): Scalar["comparison"] {
    const isNullSafe = node.type === "prefix" && node.operand.type === "is distinct";
    const parts = isNullSafe
      ? { operator: "IS NOT DISTINCT FROM", left: node.operand.value, right: node.operand.from }
      : node;
    if (!("left" in parts) || !isComparisonOperator(parts.operator) || isRow(parts.left)) return undefined;
    const operands = [this.#bind(parts.left), this.#bind(parts.right)] as const;
    // Equal values of these types can have different keys, such as one month and thirty days.
    if (operands.some(({ type }) => type.kind === "STRUCT" && !type.isExact)) return undefined;
    const [left, right] = comparedScalars(node, operands, /^[<>]/.test(parts.operator) ? "order" : "equality");
    return { operator: parts.operator, left, right };
  }

  #restrictionOf(node: Expression): Scalar["restriction"] {
    if (node.type === "in" && isRow(node.value)) return undefined;
    const equal = node.type === "infix" && node.operator === "=" ? [node.left, node.right] : [];
    if (node.type === "in" && node.list.some((item) => this.#isKnownParameter(item))) return undefined;
    const integers = node.type === "in" && node.list.length > 1 ? smallIntegersOf(node.list) : undefined;
    if (node.type === "in" && integers !== undefined) {
      // The integers have one type, so the first stands for all.
      const { column } = this.#restrictionOf({ ...node, list: node.list.slice(0, 1) }) ?? {};
      if (column?.type.kind === "INT" || column?.type.kind === "BIGINT")
        return { column, values: [...new Set(integers)] };
    }
    const operands =
      node.type === "in"
        ? [this.#bind(node.value), ...node.list.map((item) => this.#bindItem(item))]
        : equal.map((each) => this.#bind(each));
    if (equal[0]?.type !== "column" && equal[1]?.type === "column") operands.reverse();
    if (operands[0]?.column === undefined || !lookupKinds.has(operands[0].type.kind)) return undefined;
    const [first, ...others] = unifyScalars(node, operands);
    const { type } = operands[0];
    // Equal values of a char(n) are identical once they are padded.
    const isPadded = type.variant === "char" && type.modifier !== undefined;
    if (first?.type.collation?.isLoose) return undefined;
    if (!isPadded && keyFunctionOf(node, type, "equality") !== undefined) return undefined;
    const constants = others.map(withoutRow).map((each) => (isPadded ? cast(each, type) : each));
    if (
      first?.type.kind !== operands[0].type.kind ||
      first.column === undefined ||
      !constants.every(({ isLiteral }) => isLiteral)
    )
      return undefined;
    return {
      column: first.column,
      values: [...new Set(constants.map(({ evaluate }) => evaluate([])))].filter((value) => value !== null),
    };
  }

  /** Whether the node is a parameter whose type is known. Only a parameter of unknown type is bound as a literal. */
  #isKnownParameter(node: Expression): boolean {
    return simpleValueKindOf(node) === "parameter" && !withoutRow(this.#bind(node)).isLiteral;
  }

  /** A list can have many thousands of literals, of which a restriction needs only the types and values. */
  #bindItem(node: Expression): Scalar {
    if (simpleValueKindOf(node) === undefined || this.#known.size > 0) return this.#bind(node);
    const compiled = compileOverRow(node, [], this.context.plan);
    return { text: "", type: compiled.type ?? varcharType, inputs: [], compile: () => compiled };
  }

  /** The clock of a view has the date and the time of UTC. */
  #asCastOfNow(call: FunctionCall): Expression | undefined {
    const { kind, plan } = this.context;
    const type = plan.timeZone !== undefined && (kind === "view" || kind === "live") ? clockTypeOf(call) : undefined;
    if (type?.kind !== "DATE" && type?.variant !== "local") return undefined;
    const { at } = call;
    const to = { type: "postgresql", name: type.kind === "DATE" ? "date" : "timestamp", modifiers: [], at } as const;
    return { type: "cast", value: operatorCall("NOW", [], at), to, at };
  }

  hasPlainCollation({ plainCollation }: Expression): boolean {
    return plainCollation !== undefined && this.context.plan.database?.collation !== undefined;
  }

  /** `address.city` is a field of a column if no table has that name, and `users` a row if no column has. */
  resolveNames(expression: Expression): Expression {
    if (simpleValueKindOf(expression) !== undefined && !this.hasPlainCollation(expression)) return expression;
    const all = [this.fields, ...this.context.outer].flat();
    return replaceSubexpressions(expression, (part) => {
      if (this.hasPlainCollation(part)) {
        const { plainCollation: value = "", ...inner } = part;
        return operatorCall("COLLATE", [this.resolveNames(inner), { type: "text", value, at: part.at }], part.at);
      }
      const row = dialectOf(this.context.plan).hasWholeRowReferences ? resolveRow(part, this) : undefined;
      if (row !== undefined) return row;
      const local = part.type === "call" ? this.#asCastOfNow(part) : undefined;
      if (local !== undefined) return local;
      const call = part.type === "call" ? withImplicitClock(part, this.context.plan) : part;
      if (call !== part) return this.resolveNames(call);
      // The word is not reserved here, so a column of that name comes first.
      const isUser = part.type === "column" && !part.source && part.name.token?.toUpperCase() === "USER";
      if (isUser && this.context.plan.findSystemFunction && !this.fieldOf(part))
        return operatorCall("CURRENT_USER", [], part.at);
      if (part.type !== "column" || part.source === undefined || fieldsOfTable(all, part.source).length > 0)
        return undefined;
      const of: ColumnReference = { type: "column", name: part.source, at: part.source.at };
      return this.fieldOf(of) && { type: "field", of, name: part.name, at: part.at };
    });
  }
}

/** Returns the length of an interval of days and less; undefined for any other expression. */
export function intervalMsOf(expression: Expression): number | undefined {
  const interval = constantInterval(expression);
  return interval?.months === 0 ? interval.days * dayMs + interval.ms : undefined;
}

export function hasSubquery(node: Expression): boolean {
  return hasSubexpression(node, ({ type }) => type === "subquery");
}

/** Recognizes a time column plus a constant. Outside UTC, neither a cast nor a day moves a time by a constant. */
function shiftOf(node: Expression, columns: ReadonlyMap<Expression, Column>, isUtc: boolean): Scalar["shift"] {
  const column = columns.get(node);
  if (column !== undefined) return { column, ms: 0 };
  if (node.type === "cast")
    return isUtc && columns.has(node.value) && node.to.type !== "DATE" && !isRounding(node.to)
      ? shiftOf(node.value, columns, isUtc)
      : undefined;
  if (node.type !== "infix" || (node.operator !== "+" && node.operator !== "-")) return undefined;
  const base = shiftOf(node.left, columns, isUtc);
  if (base?.column.type.zone !== undefined && constantInterval(node.right)?.days !== 0) return undefined;
  const ms = node.right.type === "number" ? Number(node.right.digits) : intervalMsOf(node.right);
  return base === undefined || ms === undefined
    ? undefined
    : { ...base, ms: base.ms + (node.operator === "+" ? ms : -ms) };
}

const isRounding = (to: DataType): boolean => to.type === "postgresql" && to.modifiers.length > 0;

function strictColumnsOf(node: Expression, columns: ReadonlyMap<Expression, Column>): Column[] {
  const column = columns.get(node);
  if (column !== undefined) return [column];
  if (node.type === "cast") return strictColumnsOf(node.value, columns);
  if (node.type !== "infix" || ["AND", "OR", "||"].includes(node.operator)) return [];
  return [...strictColumnsOf(node.left, columns), ...strictColumnsOf(node.right, columns)];
}

/** Returns undefined unless all are literals of the type `integer`. */
function smallIntegersOf(nodes: readonly Expression[]): number[] | undefined {
  const integers: number[] = [];
  for (const node of nodes) {
    if (node.type !== "number" || !/^\d{1,9}$/.test(node.digits)) return undefined;
    integers.push(Number(node.digits));
  }
  return integers;
}
