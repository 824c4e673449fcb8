/**
 * The types of parameters and results as function definitions write them: `ARRAY<T>`, `DECIMAL`, `(K, V) => R`. A
 * single capital letter is a type variable. `UNIT` is a word like DAYS, which is passed as its milliseconds.
 */
import {
  bigintType,
  booleanType,
  doubleType,
  formatSqlType,
  intType,
  type SqlType,
  varcharType,
} from "../../../common/values/sql-type.ts";
import { asDecimalType } from "../../../common/values/widening.ts";

export type TypePattern =
  | { readonly kind: "type"; readonly type: SqlType }
  | { readonly kind: "any"; readonly name: string }
  | { readonly kind: "any DECIMAL" }
  | { readonly kind: "unit" }
  | { readonly kind: "array"; readonly items: TypePattern }
  | { readonly kind: "map"; readonly keys: TypePattern; readonly values: TypePattern }
  | { readonly kind: "struct"; readonly fields: readonly FieldPattern[] }
  | LambdaPattern;

interface FieldPattern {
  readonly name: string;
  readonly type: TypePattern;
}

export interface LambdaPattern {
  readonly kind: "lambda";
  readonly parameters: readonly TypePattern[];
  readonly result: TypePattern;
}

/** The type variables of one call. */
export type TypeBindings = Map<string, SqlType>;

/** A pattern can have the kind of such a type, or ksqlDB's name for it. */
const plainTypes: readonly SqlType[] = [
  booleanType,
  intType,
  bigintType,
  doubleType,
  varcharType,
  ...(["BYTES", "DATE", "TIME", "TIMESTAMP"] as const).map((kind) => ({ kind })),
];

/** Patterns are written by programmers, so errors have no position. */
export function parseTypePattern(text: string): TypePattern {
  const tokens: string[] = text.match(/=>|[A-Za-z0-9_]+|[^\s]/g) ?? [];
  const fail = (): never => {
    throw new Error(`'${text}' is not a valid type in a function signature: unexpected ${tokens[0] ?? "end"}.`);
  };
  const advance = (): string => tokens.shift() ?? fail();
  const take = (token: string): boolean => tokens[0] === token && advance() === token;
  const readList = <Item>(opening: string, closing: string, readItem: () => Item): Item[] => {
    const items = [take(opening) ? readItem() : fail()];
    while (take(",")) items.push(readItem());
    return take(closing) ? items : fail();
  };
  const read = (): TypePattern => {
    const plain = plainTypes.find((type) => take(type.kind) || take(formatSqlType(type)));
    if (plain !== undefined) return { kind: "type", type: plain };
    if (/^[A-Z]$/.test(tokens[0] ?? "")) return { kind: "any", name: advance() };
    if (take("UNIT")) return { kind: "unit" };
    if (take("DECIMAL")) {
      if (tokens[0] !== "(") return { kind: "any DECIMAL" };
      const [precision = fail(), scale = fail()] = readList("(", ")", () => Number(advance()));
      return { kind: "type", type: { kind: "DECIMAL", precision, scale } };
    }
    if (take("ARRAY")) return { kind: "array", items: readList("<", ">", read)[0] ?? fail() };
    if (take("MAP")) {
      const [keys = fail(), values = fail()] = readList("<", ">", read);
      return { kind: "map", keys, values };
    }
    if (take("STRUCT"))
      return { kind: "struct", fields: readList("<", ">", () => ({ name: advance(), type: read() })) };
    const parameters = readList("(", ")", read);
    return take("=>") ? { kind: "lambda", parameters, result: read() } : fail();
  };
  const pattern = read();
  return tokens.length === 0 ? pattern : fail();
}

/**
 * Returns the type of the pattern in that call; undefined if it has an unbound type variable. `given` is the argument's
 * type, which determines the precision of a DECIMAL.
 */
export function resolveTypePattern(pattern: TypePattern, bindings: TypeBindings, given?: SqlType): SqlType | undefined {
  switch (pattern.kind) {
    case "type":
      return pattern.type;
    case "any":
      return bindings.get(pattern.name);
    case "any DECIMAL":
      return asDecimalType(given ?? intType);
    case "array": {
      const items = resolveTypePattern(pattern.items, bindings, given?.kind === "ARRAY" ? given.items : undefined);
      return items && { kind: "ARRAY", items };
    }
    case "map": {
      const { keys: givenKeys, values: givenValues } = given?.kind === "MAP" ? given : {};
      const keys = resolveTypePattern(pattern.keys, bindings, givenKeys);
      const values = resolveTypePattern(pattern.values, bindings, givenValues);
      return keys && values && { kind: "MAP", keys, values };
    }
    case "struct": {
      const fields = pattern.fields.flatMap(({ name, type }) => {
        const bound = resolveTypePattern(type, bindings);
        return bound === undefined ? [] : [{ name, type: bound }];
      });
      return fields.length === pattern.fields.length ? { kind: "STRUCT", fields } : undefined;
    }
    default:
      return undefined;
  }
}

export function formatTypePattern(pattern: TypePattern): string {
  switch (pattern.kind) {
    case "type":
      return formatSqlType(pattern.type);
    case "any":
      return pattern.name;
    case "any DECIMAL":
      return "DECIMAL";
    case "unit":
      return "UNIT";
    case "array":
      return `ARRAY<${formatTypePattern(pattern.items)}>`;
    case "map":
      return `MAP<${formatTypePattern(pattern.keys)}, ${formatTypePattern(pattern.values)}>`;
    case "struct":
      return `STRUCT<${pattern.fields.map(({ name, type }) => `${name} ${formatTypePattern(type)}`).join(", ")}>`;
    case "lambda":
      return `(${pattern.parameters.map(formatTypePattern).join(", ")}) => ${formatTypePattern(pattern.result)}`;
  }
}
