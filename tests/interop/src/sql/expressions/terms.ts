/**
 * An expression in two notations: for ksqlDB with only the necessary parentheses, and for PostgreSQL with all of them.
 */
import type { ColumnType } from "../finished-input.ts";

/** The precedence of operators. `atom` never needs parentheses. */
export const operatorPrecedence = {
  or: 1,
  and: 2,
  not: 3,
  comparison: 4,
  sum: 5,
  product: 6,
  sign: 7,
  atom: 9,
} as const;

export interface Term {
  readonly ksqldb: string;
  readonly postgres: string;
  readonly power: number;
  /** Conditions under which PostgreSQL evaluates the expression: no operand is NULL, and no divisor is zero. */
  readonly needs: readonly string[];
}

export interface Column {
  readonly ksqldb: string;
  readonly postgres: string;
  readonly type: ColumnType;
}

export function term(
  ksqldb: string,
  postgres: string,
  needs: readonly string[] = [],
  own: number = operatorPrecedence.atom,
): Term {
  return { ksqldb, postgres, needs, power: own };
}

/** `$1`, `$2` … are replaced by the parts. */
export function call(ksqldb: string, postgres: string, parts: readonly Term[]): Term {
  const filled = (text: string, dialect: "ksqldb" | "postgres") =>
    text.replaceAll(/\$(\d)/g, (_, number: string) => parts[Number(number) - 1]?.[dialect] ?? "");
  return term(
    filled(ksqldb, "ksqldb"),
    filled(postgres, "postgres"),
    parts.flatMap(({ needs }) => needs),
  );
}

/** `operator` is ksqlDB's; `postgres` is the whole expression with `$1` and `$2` for the operands. */
export function infix(operator: string, own: number, left: Term, right: Term, postgres: string): Term {
  const ksqldb = `${parenthesize(left, own)} ${operator} ${parenthesize(right, own + 1)}`;
  return { ...call("", postgres, [left, right]), ksqldb, power: own };
}

/** Adds parentheses if the outer operator has a higher precedence. */
export function parenthesize({ ksqldb, power: own }: Term, beside: number): string {
  return own < beside ? `(${ksqldb})` : ksqldb;
}
