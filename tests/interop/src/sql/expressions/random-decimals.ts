/**
 * Random DECIMAL expressions. Their number of decimal places depends on their operands, and must be the same in
 * PostgreSQL.
 */
import { ksqldbRules as rules } from "../ksqldb-rules.ts";
import { operators, type RandomExpressions } from "./random-expressions.ts";
import { call, infix, operatorPrecedence, type Term, term } from "./terms.ts";

interface Decimal extends Term {
  readonly precision: number;
  readonly scale: number;
}

const literals = ["1.5", "0.25", "10.00", "3.0", "0.001"];
/** The type of the DECIMAL columns. */
const defaults = { precision: 12, scale: 3 };

export function randomDecimal(make: RandomExpressions, depth: number): Decimal {
  const { random } = make;
  const column = (): Decimal => ({ ...make.leaf("DECIMAL(12, 3)"), ...defaults });
  const next = depth + 1;
  if (make.isDeep(depth)) return random.chance(0.6) ? column() : literal(make);
  return random.pick<() => Decimal>([
    column,
    () => literal(make),
    () => calculated(make, next),
    () => calculated(make, next),
    () => {
      const value = randomDecimal(make, next);
      return { ...value, ...call("ABS($1)", "abs($1)", [value]) };
    },
    () => {
      const [ksqldb, postgres] = random.pick([
        ["FLOOR($1)", "floor($1)"],
        ["CEIL($1)", "ceil($1)"],
        ["ROUND($1, 1)", `${rules.round("$1 * 10")} / 10`],
      ] as const);
      return { ...call(ksqldb, `(${postgres})::numeric(30, 3)`, [rules.roundable(column())]), ...defaults };
    },
    () => {
      const value = random.chance(0.5) ? randomDecimal(make, next) : make.of("INT", next);
      const type = { precision: 200, scale: random.integer(5) };
      const name = `(${type.precision}, ${type.scale})`;
      return { ...call(`CAST($1 AS DECIMAL${name})`, `($1)::numeric${name}`, [value]), ...type };
    },
    () => {
      const text = `${random.pick(["COALESCE", "GREATEST", "LEAST"])}($1, $2)`;
      return { ...call(text, text, [column(), column()]), ...defaults };
    },
  ])();
}

function literal({ random }: RandomExpressions): Decimal {
  const digits = random.pick(literals);
  const scale = digits.length - digits.indexOf(".") - 1;
  const precision = Math.max(digits.replace(".", "").replace(/^0+/, "").length, scale);
  return { ...term(digits, `${digits}::numeric`), precision, scale };
}

/** Both arguments of IFNULL have the same type, because another one would change the number of decimal places. */
function present(make: RandomExpressions): Decimal {
  return { ...call("IFNULL($1, 1.500)", "COALESCE($1, 1.500)", [make.leaf("DECIMAL(12, 3)")]), ...defaults };
}

function calculated(make: RandomExpressions, depth: number): Decimal {
  const operator = make.random.pick(operators);
  const [one, other] = make.isLazy
    ? [present(make), literal(make)]
    : [randomDecimal(make, depth), randomDecimal(make, depth)];
  const [left, right] = make.isLazy ? [one, other] : make.operands(one, other, operator, "");
  const scale = Math.max(one.scale, other.scale);
  const wholes = [one.precision - one.scale, other.precision - other.scale];
  const plain = `($1 ${operator} $2)`;
  switch (operator) {
    case "+":
    case "-": {
      const type = { precision: Math.max(...wholes) + scale + 1, scale };
      return { ...infix(operator, operatorPrecedence.sum, left, right, plain), ...type };
    }
    case "*": {
      const type = { precision: one.precision + other.precision + 1, scale: one.scale + other.scale };
      return { ...infix(operator, operatorPrecedence.product, left, right, plain), ...type };
    }
    case "%": {
      const type = { precision: Math.min(...wholes) + scale, scale };
      return { ...infix(operator, operatorPrecedence.product, left, right, plain), ...type };
    }
    case "/": {
      const quotientScale = Math.max(6, one.scale + other.precision + 1);
      const type = { precision: one.precision - one.scale + other.scale + quotientScale, scale: quotientScale };
      const quotient = rules.decimalDivision("$1", "$2", quotientScale);
      return { ...infix(operator, operatorPrecedence.product, left, right, quotient), ...type };
    }
  }
}
