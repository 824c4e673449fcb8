/** The functions that the dialect `postgresql` can call, for SHOW FUNCTIONS and DESCRIBE FUNCTION. */
import type { FunctionRegistry } from "../expressions/calls/registry.ts";
import { isUnsupportedAggregate } from "./binding/aggregate-calls.ts";
import { standardFunctions } from "./expressions/calls.ts";

export interface FunctionSignature {
  readonly kind: string;
  /** A last one with `...` repeats. */
  readonly parameters: readonly string[];
  /** A text, unless it depends on the arguments. */
  readonly result?: unknown;
  readonly description: string;
}

export interface FunctionList {
  names(): readonly string[];
  find(name: string): readonly FunctionSignature[];
}

/** The functions that the parser or the binder resolves, which have no overloads. */
const boundFunctions: readonly (readonly [kind: string, names: string, parameters: string, result?: string])[] = [
  ["aggregate", "count", "any", "bigint"],
  ["aggregate", "sum avg variance var_samp var_pop stddev stddev_samp stddev_pop", "numeric"],
  ["aggregate", "min max any_value array_agg", "any"],
  ["aggregate", "bool_and bool_or every", "boolean", "boolean"],
  ["aggregate", "string_agg", "text text", "text"],
  ["aggregate", "json_agg", "any", "json"],
  ["aggregate", "jsonb_agg", "any", "jsonb"],
  ["aggregate", "json_object_agg", "any any", "json"],
  ["aggregate", "jsonb_object_agg", "any any", "jsonb"],
  ["aggregate", "grouping", "any any*", "integer"],
  ["ordered-set aggregate", "percentile_cont percentile_disc", "double"],
  ["ordered-set aggregate", "mode", ""],
  ["window", "row_number rank dense_rank", "", "bigint"],
  ["window", "percent_rank cume_dist", "", "double"],
  ["window", "ntile", "integer", "integer"],
  ["window", "lag lead", "any integer? any?"],
  ["window", "first_value last_value", "any"],
  ["window", "nth_value", "any integer"],
  ["scalar", "now statement_timestamp transaction_timestamp", "", "timestamptz"],
  ["scalar", "gen_random_uuid uuid_generate_v4", "", "uuid"],
];

export function listPostgresqlFunctions(registry: FunctionRegistry): FunctionList {
  const all = new Map<string, readonly FunctionSignature[]>();
  const add = (name: string, kind: string, given: readonly string[], result: string | undefined): void => {
    const parameters = given.map((each) => each.replace("*", "...").replace(/(.*)\?/, "[$1]"));
    const known = all.get(name) ?? [];
    if (known.some((each) => each.parameters.join() === parameters.join())) return;
    all.set(name, [
      ...known,
      { kind, parameters, result: result?.replace("local", "timestamp"), description: "As in PostgreSQL." },
    ]);
  };
  for (const [kind, names, parameters, result] of boundFunctions)
    for (const name of names.toUpperCase().split(" ")) add(name, kind, parameters.match(/\S+/g) ?? [], result);
  for (const [key, overloads] of standardFunctions) {
    const name = key.replace("SETOF ", "");
    // The others are operators.
    if (!/^(?!(?:ANY|ALL|I?LIKE)$)\w+$/.test(name)) continue;
    for (const { parameters, result } of overloads) add(name, name === key ? "scalar" : "table", parameters, result);
  }
  for (const name of registry.names()) {
    const own = all.get(name) ?? [];
    const isCallable = ({ kind }: FunctionSignature): boolean =>
      kind === "scalar" || (kind === "aggregate" && own.length === 0 && !isUnsupportedAggregate(name));
    const signatures = [...own, ...registry.find(name).filter(isCallable)];
    if (signatures.length > 0) all.set(name, signatures);
  }
  return { names: () => [...all.keys()].sort(), find: (name) => all.get(name) ?? [] };
}
