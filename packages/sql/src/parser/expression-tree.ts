/** The nodes of expressions. */
import type { DataType } from "./data-types.ts";
import type { Literal, Name, Node } from "./tree.ts";

export type Expression =
  | Literal
  | Column
  | Prefix
  | Infix
  | Predicate
  | Field
  | Subscript
  | Call
  | Cast
  | Case
  | ArrayConstructor
  | MapConstructor
  | StructConstructor
  | Lambda;

/** `name` or `source.name`. */
export interface Column extends Node {
  readonly type: "column";
  readonly source?: Name;
  readonly name: Name;
}

export interface Prefix extends Node {
  readonly type: "prefix";
  readonly operator: PrefixOperator;
  readonly operand: Expression;
}

export interface Infix extends Node {
  readonly type: "infix";
  readonly operator: InfixOperator;
  readonly left: Expression;
  readonly right: Expression;
}

export type PrefixOperator = "NOT" | "-" | "+";

export type InfixOperator = "OR" | "AND" | "=" | "<>" | "<" | "<=" | ">" | ">=" | "||" | "+" | "-" | "*" | "/" | "%";

/** `IS NULL`, `BETWEEN`, `LIKE` and `IN`. `IS NOT NULL` and `NOT IN` are a NOT around them. */
export type Predicate = IsNull | IsDistinct | Between | Like | In;

export interface IsNull extends Node {
  readonly type: "is null";
  readonly value: Expression;
}

/** `value IS DISTINCT FROM from`: unlike `<>`, it is also defined for NULL. */
export interface IsDistinct extends Node {
  readonly type: "is distinct";
  readonly value: Expression;
  readonly from: Expression;
}

export interface Between extends Node {
  readonly type: "between";
  readonly value: Expression;
  readonly low: Expression;
  readonly high: Expression;
}

export interface Like extends Node {
  readonly type: "like";
  readonly value: Expression;
  readonly pattern: Expression;
  /** The escape character. */
  readonly escape?: string;
}

export interface In extends Node {
  readonly type: "in";
  readonly value: Expression;
  readonly list: readonly Expression[];
}

/** `struct->name`. */
export interface Field extends Node {
  readonly type: "field";
  readonly of: Expression;
  readonly name: Name;
}

/** `array[index]` or `map[key]`. */
export interface Subscript extends Node {
  readonly type: "subscript";
  readonly of: Expression;
  readonly index: Expression;
}

/** `COUNT(*)` has `"*"` as its arguments. */
export interface Call extends Node {
  readonly type: "call";
  readonly name: Name;
  readonly arguments: readonly Expression[] | "*";
}

export interface Cast extends Node {
  readonly type: "cast";
  readonly value: Expression;
  readonly to: DataType;
}

/** With a subject, each WHEN is compared with it; without one, each is a condition. */
export interface Case extends Node {
  readonly type: "case";
  readonly subject?: Expression;
  readonly branches: readonly CaseBranch[];
  readonly otherwise?: Expression;
}

export interface CaseBranch extends Node {
  readonly when: Expression;
  readonly result: Expression;
}

export interface ArrayConstructor extends Node {
  readonly type: "array";
  readonly items: readonly Expression[];
}

export interface MapConstructor extends Node {
  readonly type: "map";
  readonly entries: readonly MapEntry[];
}

export interface MapEntry extends Node {
  readonly key: Expression;
  readonly value: Expression;
}

export interface StructConstructor extends Node {
  readonly type: "struct";
  readonly fields: readonly StructField[];
}

export interface StructField extends Node {
  readonly name: Name;
  readonly value: Expression;
}

/** `x => …` or `(x, y) => …`. */
export interface Lambda extends Node {
  readonly type: "lambda";
  readonly parameters: readonly Name[];
  readonly body: Expression;
}
