/** Random conditions: comparisons and logical operators. */
import { ksqldbRules as rules } from "../ksqldb-rules.ts";
import { literals, type RandomExpressions } from "./random-expressions.ts";
import { call, infix, operatorPrecedence, parenthesize, type Term, term } from "./terms.ts";

const comparisons = ["=", "<>", "<", "<=", ">", ">="];
const patterns = ["'%a%'", "'_'", "'a%'", "'%_%'", "'100%'", "'x_y'", "'%\\%'", "''", "'%''s'"];

export function randomCondition(make: RandomExpressions, depth: number): Term {
  const { random } = make;
  const next = depth + 1;
  if (make.isDeep(depth)) return comparison(make, next);
  const not = random.pick(["", "NOT "]);
  /** Postfix conditions, such as `value IS NULL`. */
  const tested = (value: Term, ksqldb: string, postgres: string): Term => ({
    ...call(`${parenthesize(value, operatorPrecedence.sum)} ${not}${ksqldb}`, `(${not}${postgres})`, [value]),
    power: operatorPrecedence.comparison,
  });
  return random.pick<() => Term>([
    () => comparison(make, next),
    () => comparison(make, next),
    () => make.leaf("BOOLEAN"),
    () => make.common("BOOLEAN", next),
    () => make.lazily(() => joined(make, "AND", operatorPrecedence.and, next)),
    () => make.lazily(() => joined(make, "OR", operatorPrecedence.or, next)),
    () => {
      const value = randomCondition(make, next);
      return term(
        `NOT ${parenthesize(value, operatorPrecedence.not)}`,
        `(NOT ${value.postgres})`,
        value.needs,
        operatorPrecedence.not,
      );
    },
    () => {
      const { term: value } = make.any(next);
      const text = `IS ${not}NULL`;
      return {
        ...call(`${parenthesize(value, operatorPrecedence.sum)} ${text}`, `(($1) ${text})`, [value]),
        power: operatorPrecedence.comparison,
      };
    },
    () => {
      const type = random.pick(["INT", "VARCHAR", "DATE"] as const);
      const [value, low, high] = [make.of(type, next), make.leaf(type), make.leaf(type)];
      const between = rules.comparison(`$1 BETWEEN ${low.postgres} AND ${high.postgres}`);
      return tested(value, `BETWEEN ${low.ksqldb} AND ${high.ksqldb}`, between);
    },
    () => {
      const type = random.pick(["INT", "BIGINT", "VARCHAR"] as const);
      const [value, first, second] = [make.of(type, next), random.pick(literals[type]), make.column(type)];
      const isIn = rules.comparison(`$1 IN (${first}, ${second.postgres})`);
      return tested(value, `IN (${first}, ${second.ksqldb})`, isIn);
    },
    () => {
      const pattern = random.pick(patterns);
      return tested(make.of("VARCHAR", next), `LIKE ${pattern}`, rules.comparison(rules.like("$1", pattern)));
    },
    () => {
      const [one, other] = pair(make, next);
      return compared(one, other, `IS ${not}DISTINCT FROM`, `($1 IS ${not}DISTINCT FROM $2)`);
    },
  ])();
}

function joined(make: RandomExpressions, word: string, own: number, depth: number): Term {
  return infix(word, own, randomCondition(make, depth), randomCondition(make, depth), `($1 ${word} $2)`);
}

function comparison(make: RandomExpressions, depth: number): Term {
  const operator = make.random.pick(comparisons);
  const [one, other] = pair(make, depth);
  return compared(one, other, operator, rules.comparison(`$1 ${operator} $2`));
}

/** Comparisons within comparisons need parentheses. */
function compared(one: Term, other: Term, operator: string, postgres: string): Term {
  return {
    ...infix(operator, operatorPrecedence.sum, one, other, postgres),
    ksqldb: `${parenthesize(one, operatorPrecedence.sum)} ${operator} ${parenthesize(other, operatorPrecedence.sum)}`,
    power: operatorPrecedence.comparison,
  };
}

/** Two values of comparable types. */
function pair(make: RandomExpressions, depth: number): readonly [Term, Term] {
  const [one, other] = make.random.pick([
    ["INT", "BIGINT"],
    ["BIGINT", "DECIMAL"],
    ["DECIMAL", "INT"],
    ["DOUBLE", "DOUBLE"],
    ["VARCHAR", "VARCHAR"],
    ["DATE", "DATE"],
  ] as const);
  return [make.of(one, depth), make.of(other, depth)];
}
