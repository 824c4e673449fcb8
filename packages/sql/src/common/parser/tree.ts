/**
 * The nodes that all syntax trees share: names, literals and positions. A node is plain data. Its `at` is its range in
 * the text, so that an error can point to it.
 */

/** Half-open range of characters. 0 and 0 if the tree was not parsed from a text. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

export interface SyntaxNode {
  readonly at: TextRange;
}

/** `name` is as the catalogue has it: in upper case, unless it was quoted. */
export interface Identifier extends SyntaxNode {
  readonly name: string;
  /** The spelling in the text, without quotes. Only in standard queries. */
  readonly written?: string;
  /** The name with its quotes. Only in the dialect `postgresql`, which folds an unquoted `written` to lower case. */
  readonly token?: string;
  /** The schema that was written. Unless that is `public`, the other fields begin with it: `billing.invoices`. */
  readonly schema?: string;
}

/** `name = value` in WITH. The parser does not check the names. */
export interface WithClauseProperty extends SyntaxNode {
  readonly name: Identifier;
  readonly value: Literal;
}

export type Literal = NullLiteral | BooleanLiteral | NumberLiteral | TextLiteral;

interface NullLiteral extends SyntaxNode {
  readonly type: "null";
}

interface BooleanLiteral extends SyntaxNode {
  readonly type: "boolean";
  readonly value: boolean;
  /** Set if a program has passed the value as a parameter of a template. */
  readonly isParameter?: true;
}

/** The digits as written, so that a DECIMAL keeps its zeros and a BIGINT all its digits. */
export interface NumberLiteral extends SyntaxNode {
  readonly type: "number";
  readonly digits: string;
  /** Set if a program has passed the value as a parameter of a template. */
  readonly isParameter?: true;
}

export interface TextLiteral extends SyntaxNode {
  readonly type: "text";
  readonly value: string;
}

/** A node without its position. */
export type WithoutTextRange<Type> = Type extends SyntaxNode ? Omit<Type, "at"> : never;

/** For spreading an optional property: returns `{ [key]: value }`, or `{}` if the value is undefined. */
export function present<Key extends string, Value>(key: Key, value: Value | undefined): { [name in Key]?: Value } {
  return value === undefined ? {} : ({ [key]: value } as { [name in Key]?: Value });
}
