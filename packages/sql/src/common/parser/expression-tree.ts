/** The syntax tree of expressions, for all dialects. `a + 1` is an `infix` node over a `column` and a `number`. */

import type { DataType } from "./data-types.ts";
import type { CallClauses, SubqueryExpression } from "./query-tree.ts";
import type { Identifier, Literal, SyntaxNode } from "./tree.ts";

export type Expression = PlainExpression & {
  /** Set for COLLATE "C" or "default". It counts only beside other collations, so it changes no stored plan. */
  readonly plainCollation?: string;
};

type PlainExpression =
  | Literal
  | ColumnReference
  | PrefixExpression
  | InfixExpression
  | PredicateExpression
  | StructFieldAccess
  | SubscriptExpression
  | FunctionCall
  | CastExpression
  | CaseExpression
  | ArrayConstructor
  | MapConstructor
  | StructConstructor
  | LambdaExpression
  | SubqueryExpression;

/** `name` or `source.name`. */
export interface ColumnReference extends SyntaxNode {
  readonly type: "column";
  readonly source?: Identifier;
  readonly name: Identifier;
}

export interface PrefixExpression extends SyntaxNode {
  readonly type: "prefix";
  readonly operator: PrefixOperator;
  readonly operand: Expression;
}

export interface InfixExpression extends SyntaxNode {
  readonly type: "infix";
  readonly operator: InfixOperator;
  readonly left: Expression;
  readonly right: Expression;
}

export type PrefixOperator = "NOT" | "-" | "+";

export type InfixOperator = "OR" | "AND" | "=" | "<>" | "<" | "<=" | ">" | ">=" | "||" | "+" | "-" | "*" | "/" | "%";

/** `IS NULL`, `BETWEEN`, `LIKE` and `IN`. `IS NOT NULL` and `NOT IN` are a NOT around them. */
export type PredicateExpression =
  IsNullPredicate | IsDistinctPredicate | BetweenPredicate | LikePredicate | InPredicate;

export interface IsNullPredicate extends SyntaxNode {
  readonly type: "is null";
  readonly value: Expression;
}

/** `value IS DISTINCT FROM from`: unlike `<>`, it is also defined for NULL. */
export interface IsDistinctPredicate extends SyntaxNode {
  readonly type: "is distinct";
  readonly value: Expression;
  readonly from: Expression;
}

export interface BetweenPredicate extends SyntaxNode {
  readonly type: "between";
  readonly value: Expression;
  readonly low: Expression;
  readonly high: Expression;
}

export interface LikePredicate extends SyntaxNode {
  readonly type: "like";
  readonly value: Expression;
  readonly pattern: Expression;
  /** The escape character. */
  readonly escape?: string;
}

export interface InPredicate extends SyntaxNode {
  readonly type: "in";
  readonly value: Expression;
  readonly list: readonly Expression[];
}

/** `struct->name`. */
export interface StructFieldAccess extends SyntaxNode {
  readonly type: "field";
  readonly of: Expression;
  readonly name: Identifier;
}

/** `array[index]` or `map[key]`. */
export interface SubscriptExpression extends SyntaxNode {
  readonly type: "subscript";
  readonly of: Expression;
  readonly index: Expression;
}

/** `COUNT(*)` has `"*"` as its arguments. */
export interface FunctionCall extends SyntaxNode, CallClauses {
  readonly type: "call";
  readonly name: Identifier;
  readonly arguments: readonly Expression[] | "*";
}

export interface CastExpression extends SyntaxNode {
  readonly type: "cast";
  readonly value: Expression;
  readonly to: DataType;
}

/** With a subject, each WHEN is compared with it; without one, each is a condition. */
export interface CaseExpression extends SyntaxNode {
  readonly type: "case";
  readonly subject?: Expression;
  readonly branches: readonly CaseBranch[];
  readonly otherwise?: Expression;
}

export interface CaseBranch extends SyntaxNode {
  readonly when: Expression;
  readonly result: Expression;
}

export interface ArrayConstructor extends SyntaxNode {
  readonly type: "array";
  readonly items: readonly Expression[];
}

export interface MapConstructor extends SyntaxNode {
  readonly type: "map";
  readonly entries: readonly (SyntaxNode & { readonly key: Expression; readonly value: Expression })[];
}

export interface StructConstructor extends SyntaxNode {
  readonly type: "struct";
  readonly fields: readonly (SyntaxNode & { readonly name: Identifier; readonly value: Expression })[];
}

/** `x => …` or `(x, y) => …`. */
export interface LambdaExpression extends SyntaxNode {
  readonly type: "lambda";
  readonly parameters: readonly Identifier[];
  readonly body: Expression;
}
