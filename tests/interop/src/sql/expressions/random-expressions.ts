/** Random expressions over some columns. */
import type { Random } from "../../../../crash/src/random.ts";
import type { ColumnType } from "../finished-input.ts";
import { ksqldbRules as rules } from "../ksqldb-rules.ts";
import { commonFunctions, type Parameter } from "./common-functions.ts";
import { randomCondition } from "./random-conditions.ts";
import { randomDecimal } from "./random-decimals.ts";
import { type Column, call, infix, operatorPrecedence, parenthesize, type Term, term } from "./terms.ts";

type Operator = "+" | "-" | "*" | "/" | "%";
type PlainType = "INT" | "BIGINT" | "DOUBLE" | "VARCHAR" | "DATE";

export const operators: readonly Operator[] = ["+", "-", "*", "/", "%"];
const plainTypes: readonly PlainType[] = ["INT", "BIGINT", "DOUBLE", "VARCHAR", "DATE"];
const anyTypes = [...plainTypes, "DECIMAL", "BOOLEAN", "ARRAY<VARCHAR>"] as const;
const depthMax = 3;

export const literals: Readonly<Partial<Record<ColumnType, readonly string[]>>> & {
  readonly [Type in "INT" | "BIGINT" | "VARCHAR"]: readonly string[];
} = {
  INT: ["0", "1", "2", "3", "7", "100", "2147483647"],
  BIGINT: ["9007199254740993", "2147483649", "9223372036854775807"],
  DOUBLE: ["0.5e0", "2e0", "1e3"],
  VARCHAR: ["''", "'a'", "'abc'", "'%'", "' '", "'Ä'", "'it''s'"],
};
const postgresTypes: Partial<Record<ColumnType, string>> = {
  INT: "int",
  BIGINT: "bigint",
  DOUBLE: "float8",
  VARCHAR: "text",
};

/** Replacements for NULL. */
const constants: Partial<Record<ColumnType, string>> = { INT: "3", BIGINT: "3", DOUBLE: "1e0", VARCHAR: "'-'" };

export class RandomExpressions {
  readonly random: Random;
  readonly #columns: readonly Column[];
  /** Greater than 0 inside an expression that may not be evaluated. */
  #lazy = 0;

  constructor(random: Random, columns: readonly Column[]) {
    this.random = random;
    this.#columns = columns;
  }

  /**
   * Whether the expression may not be evaluated for every row. Its operands must never be NULL then, because otherwise
   * it would depend on the row whether they make the result NULL.
   */
  get isLazy(): boolean {
    return this.#lazy > 0;
  }

  isDeep(depth: number): boolean {
    return depth >= depthMax;
  }

  any(depth = 0): { readonly term: Term; readonly type: ColumnType | "DECIMAL" } {
    const type = this.random.pick(anyTypes);
    return { term: this.of(type, depth), type };
  }

  of(type: ColumnType | "DECIMAL", depth = 0): Term {
    if (type === "DECIMAL") return randomDecimal(this, depth);
    if (type === "BOOLEAN") return randomCondition(this, depth);
    if (this.isDeep(depth) || commonFunctions[type] === undefined) return this.leaf(type);
    const next = depth + 1;
    const makers = [() => this.leaf(type), () => this.common(type, next), () => this.common(type, next)];
    const plain = plainTypes.find((each) => each === type);
    if (plain !== undefined)
      makers.push(
        () => this.#held(this.of(type, next)),
        () => this.#chosen(plain, next),
      );
    if (constants[type] !== undefined)
      makers.push(
        () => this.#calculated(type, next),
        () => this.#calculated(type, next),
      );
    return this.random.pick(makers)();
  }

  common(type: ColumnType, depth: number): Term {
    const [ksqldb, postgres, ...parameters] = this.random.pick(commonFunctions[type] ?? []);
    return call(
      ksqldb,
      postgres,
      parameters.map((parameter) => this.#argument(parameter, depth)),
    );
  }

  #argument(parameter: Parameter, depth: number): Term {
    if (!parameter.startsWith("column ")) return this.of(parameter as ColumnType, depth);
    return this.column(parameter.slice("column ".length) as ColumnType);
  }

  leaf(type: ColumnType): Term {
    const given = literals[type];
    if (given === undefined || this.random.chance(0.7)) return this.column(type);
    const literal = this.random.pick(given);
    return term(literal, `${literal}::${postgresTypes[type]}`);
  }

  column(type: ColumnType): Term {
    const { ksqldb, postgres } = this.random.pick(this.#columns.filter((each) => each.type === type));
    return term(ksqldb, postgres);
  }

  lazily<Result>(make: () => Result): Result {
    this.#lazy++;
    try {
      return make();
    } finally {
      this.#lazy--;
    }
  }

  /**
   * Prepares operands for arithmetic: either the expression requires that they are not NULL, or NULL is replaced by a
   * constant.
   */
  operands(one: Term, other: Term, operator: Operator, constant: string): readonly [Term, Term] {
    const isDivision = operator === "/" || operator === "%";
    if (!this.isLazy) {
      const needs = [`(${one.postgres}) IS NOT NULL`, `(${other.postgres}) IS NOT NULL`];
      if (!isDivision) return [{ ...one, needs: [...one.needs, ...needs] }, other];
      // PostgreSQL evaluates constant divisions before it checks the condition.
      const divisor = { ...other, postgres: `NULLIF(${other.postgres}, 0)` };
      return [{ ...one, needs: [...one.needs, ...needs, `(${other.postgres}) <> 0`] }, divisor];
    }
    const present = (value: Term): Term => call(`IFNULL($1, ${constant})`, `COALESCE($1, ${constant})`, [value]);
    return [present(one), isDivision ? term(constant, constant) : present(other)];
  }

  #calculated(type: ColumnType, depth: number): Term {
    const constant = constants[type] ?? "";
    if (type !== "VARCHAR" && type !== "DOUBLE" && this.random.chance(0.2)) return this.#negative(type, depth);
    const operator = type === "VARCHAR" ? "+" : this.random.pick(type === "DOUBLE" ? operators.slice(0, 3) : operators);
    const otherType = type === "BIGINT" ? this.random.pick(["INT", "BIGINT"] as const) : type;
    const [left, right] = this.operands(this.of(type, depth), this.of(otherType, depth), operator, constant);
    const own = operator === "+" || operator === "-" ? operatorPrecedence.sum : operatorPrecedence.product;
    if (type === "VARCHAR") return infix(this.random.pick(["+", "||"]), own, left, right, "($1 || $2)");
    if (type === "DOUBLE") return infix(operator, own, left, right, `($1 ${operator} $2)`);
    const wrapped = type === "INT" ? rules.int : rules.bigint;
    const exact = operator === "/" ? rules.wholeDivision("$1", "$2") : `($1)::numeric ${operator} ($2)::numeric`;
    return infix(operator, own, left, right, wrapped(exact));
  }

  #negative(type: ColumnType, depth: number): Term {
    const [value] = this.operands(this.of(type, depth), term("1", "1"), "-", "1");
    const wrapped = type === "INT" ? rules.int : rules.bigint;
    return term(
      `- ${parenthesize(value, operatorPrecedence.sign)}`,
      wrapped(`- (${value.postgres})::numeric`),
      value.needs,
      operatorPrecedence.sign,
    );
  }

  /** Puts the value into a STRUCT, MAP or ARRAY, and reads it from there. */
  #held(value: Term): Term {
    return call(this.random.pick(["STRUCT(a := $1)->a", "MAP('a' := $1)['a']", "ARRAY[$1][1]"]), "($1)", [value]);
  }

  /** An expression that selects one of several values. */
  #chosen(type: PlainType, depth: number): Term {
    const text = this.random.pick([
      "COALESCE($1, $2)",
      "GREATEST($1, $2)",
      "LEAST($1, $2)",
      "NULLIF($1, $2)",
      "CASE WHEN $3 THEN $1 ELSE $2 END",
      "CASE $4 WHEN $5 THEN $1 WHEN $6 THEN $2 END",
    ]);
    const choose = () => {
      const [one, other, condition] = [this.of(type, depth), this.of(type, depth), this.of("BOOLEAN", depth)];
      const leaves = [this.leaf(type), this.leaf(type), this.leaf(type)];
      return call(text, text, text.startsWith("CASE") ? [one, other, condition, ...leaves] : [one, other]);
    };
    return text.startsWith("CASE") ? this.lazily(choose) : choose();
  }
}
