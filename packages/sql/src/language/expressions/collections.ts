/** Compiles the constructors ARRAY[…], MAP(…) and STRUCT(…), and ksqlDB's access with `[…]` and `->`. */

import type {
  ArrayConstructor,
  MapConstructor,
  StructConstructor,
  StructFieldAccess,
  SubscriptExpression,
} from "../../common/parser/expression-tree.ts";
import { findClosestName } from "../../common/parser/nearest-name.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { createSqlMap, findEqualMapKey } from "../../common/values/maps.ts";
import { bigintType, type SqlType, type StructField } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { reportValueLoss } from "../../common/values/value-losses.ts";
import { coerceToCommonType, coerceToType, withConversion } from "./coerce.ts";
import { type CompiledExpression, composeExpression, formatTypeOf } from "./compiled.ts";
import type { ExpressionCompiler } from "./compiler.ts";

export function compileArray(node: ArrayConstructor, compiler: ExpressionCompiler): CompiledExpression {
  const items = node.items.map((item) => compiler.compile(item));
  const { type, values } = coerceToCommonType(node, "items", items, node.items);
  return composeExpression({ kind: "ARRAY", items: type }, values, (row) =>
    values.map(({ evaluate }) => evaluate(row)),
  );
}

/** A NULL key becomes the text `null`, as in ksqlDB. */
export function compileMap(node: MapConstructor, compiler: ExpressionCompiler): CompiledExpression {
  const keyNodes = node.entries.map(({ key }) => key);
  const itemNodes = node.entries.map(({ value }) => value);
  const keys = keyNodes.map((part) => compiler.compile(part));
  const items = itemNodes.map((part) => compiler.compile(part));
  const key = coerceToCommonType(node, "keys", keys, keyNodes);
  const item = coerceToCommonType(node, "values", items, itemNodes);
  const nullKey = (): SqlValue => {
    if (key.type.kind !== "VARCHAR") return null;
    reportValueLoss("A key of the MAP is NULL, so it is the text 'null'.");
    return "null";
  };
  return composeExpression({ kind: "MAP", keys: key.type, values: item.type }, [...key.values, ...item.values], (row) =>
    createSqlMap(
      key.values.map(({ evaluate }, index) => [evaluate(row) ?? nullKey(), item.values[index]?.evaluate(row) ?? null]),
    ),
  );
}

export function compileStruct(node: StructConstructor, compiler: ExpressionCompiler): CompiledExpression {
  const values = node.fields.map(({ value }) => compiler.compile(value));
  const fields = node.fields.map((field, index) => {
    const type = values[index]?.type ?? null;
    if (type === null) throw new StatementError(field, "The type of this NULL is unknown. Use CAST(NULL AS …).");
    const first = node.fields.find(({ name }) => name.name === field.name.name);
    if (first !== field) throw new StatementError(field, `Field ${field.name.name} is specified twice.`);
    return { name: field.name.name, type };
  });
  return composeExpression({ kind: "STRUCT", fields }, values, (row) => values.map(({ evaluate }) => evaluate(row)));
}

export function compileStructFieldAccess(node: StructFieldAccess, struct: CompiledExpression): CompiledExpression {
  const { type } = struct;
  if (type?.kind !== "STRUCT")
    throw new StatementError(node, `-> accesses a field of a STRUCT, but this is ${formatTypeOf(struct)}.`);
  const index = type.fields.findIndex(({ name }) => name === node.name.name);
  const field = type.fields[index];
  if (field === undefined) throw unknownFieldError(node.name, type.fields);
  return withConversion(struct, field.type, (value) => (value as Row)[index] ?? null);
}

function unknownFieldError(field: Identifier, fields: readonly StructField[]): StatementError {
  const names = fields.map(({ name }) => name);
  const nearest = findClosestName(field.name, names);
  const hint = nearest === undefined ? `Expected one of ${names.join(", ")}` : `Did you mean ${nearest}?`;
  return new StatementError(field, `Field ${field.name} does not exist. ${hint}`);
}

export function compileSubscript(
  node: SubscriptExpression,
  of: CompiledExpression,
  index: CompiledExpression,
): CompiledExpression {
  if (of.type?.kind === "ARRAY") return compileItem(of, of.type.items, coerceToType(index, bigintType, node.index));
  if (of.type?.kind === "MAP") return compileEntry(of, of.type.values, coerceToType(index, of.type.keys, node.index));
  throw new StatementError(node, `[…] accesses an item of an ARRAY or a MAP, but this is ${formatTypeOf(of)}.`);
}

/** Indexes start at 1; negative ones count from the end. */
function compileItem(array: CompiledExpression, type: SqlType, index: CompiledExpression): CompiledExpression {
  return {
    type,
    evaluate: (row) => {
      const items = array.evaluate(row) as Row | null;
      const position = index.evaluate(row);
      if (items === null || position === null) return null;
      const number = Number(position);
      return items[number < 0 ? items.length + number : number - 1] ?? null;
    },
  };
}

function compileEntry(map: CompiledExpression, type: SqlType, key: CompiledExpression): CompiledExpression {
  return {
    type,
    evaluate: (row) => {
      const entries = map.evaluate(row) as ReadonlyMap<SqlValue, SqlValue> | null;
      return entries?.get(findEqualMapKey(entries, key.evaluate(row))) ?? null;
    },
  };
}
