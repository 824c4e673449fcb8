/** What all nodes of the syntax tree share: plain data, with its position in the text. */

/** Half-open range of characters. 0 and 0 if the tree was not parsed from a text. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

export interface Node {
  readonly at: TextRange;
}

/** The name in upper case, unless it was quoted. */
export interface Name extends Node {
  readonly name: string;
}

/** `name = value` in WITH. The parser does not check the names. */
export interface Property extends Node {
  readonly name: Name;
  readonly value: Literal;
}

export type Literal = NullLiteral | BooleanLiteral | NumberLiteral | TextLiteral;

export interface NullLiteral extends Node {
  readonly type: "null";
}

export interface BooleanLiteral extends Node {
  readonly type: "boolean";
  readonly value: boolean;
}

/** The digits as written, so that a DECIMAL keeps its zeros and a BIGINT all its digits. */
export interface NumberLiteral extends Node {
  readonly type: "number";
  readonly digits: string;
}

export interface TextLiteral extends Node {
  readonly type: "text";
  readonly value: string;
}

/** A node without its position. */
export type WithoutRange<Type> = Type extends Node ? Omit<Type, "at"> : never;
