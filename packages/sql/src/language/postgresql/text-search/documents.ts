/**
 * A document is the expression that a search index has the terms of. PostgreSQL's catalogue and each ORM spell it in
 * their own way, so indexes and conditions are compared in a normal form:
 *
 *     to_tsvector('english'::regconfig, COALESCE((body)::text, ''))      to_tsvector(?, coalesce($, ?))
 *
 * It has only functions whose results depend on nothing but their arguments.
 */

import type { Expression } from "../../../common/parser/expression-tree.ts";
import { printTextLiteral } from "../../../common/parser/names.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";

export interface DocumentForm<Column, Constant> {
  /** It has `$` for each of the columns, and `?` for each of the constants. */
  readonly shape: string;
  readonly columns: readonly Column[];
  readonly constants: readonly Constant[];
}

export interface DocumentScope<Column> {
  readonly typeOf: (node: Expression) => SqlType | null;
  readonly columnOf: (node: Expression) => Column | undefined;
  /** Returns undefined unless the value is the same for all rows. */
  readonly constantOf: (node: Expression) => CompiledExpression | undefined;
  /** The configuration of a `to_tsvector` that names none. */
  readonly configuration: string;
}

export const documentFunctions: readonly string[] =
  "to_tsvector setweight coalesce nullif lower upper btrim replace translate concat concat_ws array_to_string".split(
    " ",
  );
const operators: readonly string[] = ["||", "->", "->>"];
const depthMax = 64;

export const isOpaque = (type: SqlType | null, name: string): boolean =>
  type?.variant === "opaque" && type.name === name;

/** An untyped literal is a text too. */
export const isPlainText = (type: SqlType | null): boolean =>
  type === null || (type.kind === "VARCHAR" && (type.variant ?? "varchar") === "varchar");

/** The texts of other types, such as times, depend on the session. */
const hasFixedText = (type: SqlType | null): boolean =>
  type?.kind === "ARRAY" ? hasFixedText(type.items) : ["VARCHAR", "INT", "BIGINT"].includes(type?.kind ?? "");

/** Returns undefined for an expression that no search index can have. */
export function documentFormOf<Column>(
  root: Expression,
  { typeOf, columnOf, constantOf, configuration }: DocumentScope<Column>,
): DocumentForm<Column, CompiledExpression> | undefined {
  const [columns, constants]: [Column[], CompiledExpression[]] = [[], []];
  const addConstant = (node: Expression, fits: (type: SqlType | null) => boolean): string | undefined => {
    const value = constantOf(node);
    return value && fits(value.type) && constants.push(value) ? "?" : undefined;
  };
  const shapeOf = (node: Expression, depth: number): string | undefined => {
    const shapesOf = (nodes: readonly Expression[]): string[] | undefined => {
      const shapes = nodes.map((each) => (depth < depthMax ? shapeOf(each, depth + 1) : undefined));
      return shapes.every((each) => each !== undefined) ? shapes : undefined;
    };
    if (node.type === "column") {
      const column = hasFixedText(typeOf(node)) ? columnOf(node) : undefined;
      return column !== undefined && columns.push(column) ? "$" : undefined;
    }
    if (addConstant(node, isPlainText)) return "?";
    if (addConstant(node, (type) => isOpaque(type, "tsvector"))) return "?::tsvector";
    if (node.type === "cast") {
      const type = typeOf(node);
      const [value] = (isPlainText(type) && type?.modifier === undefined && shapesOf([node.value])) || [];
      return value && (isPlainText(typeOf(node.value)) ? value : `${value}::text`);
    }
    const [name, operands] = callOf(node);
    if (operators.includes(name)) return shapesOf(operands)?.join(` ${name} `).replace(/.+/s, "($&)");
    if (!documentFunctions.includes(name)) return undefined;
    const [first, second] = operands as [Expression, Expression?];
    const shapes =
      name === "to_tsvector"
        ? [
            addConstant(second ? first : { type: "text", value: configuration, at: node.at }, isPlainText),
            shapesOf([second ?? first])?.[0],
          ]
        : name === "setweight" && second && operands.length === 2
          ? [shapesOf([first])?.[0], addConstant(second, (type) => isPlainText(type) || type?.variant === "char")]
          : shapesOf(operands);
    return shapes?.every(Boolean) ? `${name}(${shapes.join(", ")})` : undefined;
  };
  const shape = shapeOf(root, 0);
  return shape === undefined || columns.length === 0 ? undefined : { shape, columns, constants };
}

function callOf(node: Expression): readonly [name: string, operands: readonly Expression[]] {
  if (node.type === "infix") return [node.operator, [node.left, node.right]];
  return node.type === "call" && node.arguments !== "*" ? [node.name.name.toLowerCase(), node.arguments] : ["", []];
}

/** Returns its SQL. The columns are names with their quotes. */
export function printDocument({ shape, columns, constants }: DocumentForm<string, string>): string {
  const [names, texts] = [columns.values(), constants.map(printTextLiteral).values()];
  return shape.replaceAll(/[$?]/g, (sign) => (sign === "$" ? names : texts).next().value as string);
}
