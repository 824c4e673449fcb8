/**
 * Definitions of functions, both built-in and user-defined. A function may have several overloads, which differ in
 * their parameter types.
 *
 * Parameter and result types are written as text, for example `BIGINT` or `MAP<K, V>`. A single capital letter is a
 * type variable. `DECIMAL` without a precision accepts every DECIMAL, `T...` any number of further arguments, and
 * `(K, V) => R` a lambda, which is passed as a function. `UNIT` accepts words like DAYS, which are passed as
 * milliseconds.
 */
import { checkCall } from "@samsa/client/internals";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { functions } from "../../generated/calls.ts";

/** The argument types of one call. */
export interface CallTypes {
  /** For a lambda, this is its result type. */
  readonly arguments: readonly SqlType[];
  readonly result: SqlType;
}

/** The parameter types follow from the signature text, which TypeScript cannot check. */
export type FunctionImplementation = (...values: never[]) => SqlValue;

/** The result type as text, or a function that derives it from the argument types. */
export type FunctionResultType = string | ((argumentTypes: readonly SqlType[]) => SqlType);

interface Signature {
  readonly name: string;
  readonly parameters: readonly string[];
  readonly result: FunctionResultType;
  /** One or two sentences for DESCRIBE FUNCTION. */
  readonly description: string;
}

export interface ScalarFunction extends Signature {
  readonly kind: "scalar";
  /** Called once for each call in a statement, so it can prepare and cache. */
  readonly create: (types: CallTypes) => FunctionImplementation;
  /** If false, a NULL argument makes the result NULL without a call. */
  readonly takesNull: boolean;
}

/** A function that turns one row into several: it returns an array with an item for each. */
export interface TableFunction extends Signature {
  readonly kind: "table";
  readonly create: (types: CallTypes) => (...values: never[]) => readonly SqlValue[];
}

/**
 * The state of a group is an SqlValue that must not be mutated: `add` returns a new one. `Arguments` are the values of
 * one row.
 */
export interface Aggregator<State extends SqlValue = SqlValue, Arguments extends readonly SqlValue[] = never[]> {
  readonly initial: () => State;
  readonly add: (state: State, ...values: Arguments) => State;
  /** Removes a row, for when the rows of a table change. Without it the function is refused over tables. */
  readonly subtract?: (state: State, ...values: Arguments) => State;
  /** Merges the states of two sessions. */
  readonly merge: (one: State, other: State) => State;
  readonly result: (state: State) => SqlValue;
  /** Why the result is not the exact one, which the query reports. Undefined if it is. */
  readonly misfit?: (state: State) => string | undefined;
}

export interface AggregateFunction extends Signature {
  readonly kind: "aggregate";
  /** How many of the last parameters must be literals, such as `3` in TOPK(price, 3). */
  readonly constantParameters: number;
  readonly create: (types: CallTypes, constants: readonly SqlValue[]) => Aggregator<never, never[]>;
}

/** A user-defined function, for the option `functions`. */
export type SqlFunction = ScalarFunction | TableFunction | AggregateFunction;

const kinds: readonly unknown[] = ["scalar", "table", "aggregate"] satisfies SqlFunction["kind"][];

/** Whether an export of a module is a function for SQL. */
export function isSqlFunction(value: unknown): value is SqlFunction {
  return (
    typeof value === "object" && value !== null && "kind" in value && kinds.includes(value.kind) && "create" in value
  );
}

export interface FunctionOptions {
  /** The text that `DESCRIBE FUNCTION` shows. */
  readonly description?: string;
}

export interface ScalarFunctionOptions extends FunctionOptions {
  /** Calls the function also with NULL arguments. By default the result is then NULL. */
  readonly takesNull?: boolean;
}

/**
 * Defines a function of single values. `common/values/sql-value.ts` describes how `evaluate` gets arguments and returns the
 * result.
 */
export function scalar(
  name: string,
  parameters: readonly string[],
  result: FunctionResultType,
  evaluate: FunctionImplementation,
  options?: ScalarFunctionOptions,
): ScalarFunction {
  checkCall(functions.scalar, [name, parameters, result, evaluate, options]);
  return typedScalar(name, parameters, result, () => evaluate, options);
}

/** Like `scalar`, for functions that need the argument types, or that prepare something for each call. */
export function typedScalar(
  name: string,
  parameters: readonly string[],
  result: FunctionResultType,
  create: ScalarFunction["create"],
  options: ScalarFunctionOptions = {},
): ScalarFunction {
  checkCall(functions.typedScalar, [name, parameters, result, create, options]);
  const { description = "", takesNull = false } = options;
  return { kind: "scalar", name, parameters, result, create, description, takesNull };
}

/** Defines a function that turns one row into several. */
export function tableFunction(
  name: string,
  parameters: readonly string[],
  result: FunctionResultType,
  create: TableFunction["create"],
  options: FunctionOptions = {},
): TableFunction {
  checkCall(functions.tableFunction, [name, parameters, result, create, options]);
  const { description = "" } = options;
  return { kind: "table", name, parameters, result, create, description };
}

/** Defines a function that folds the rows of a group into one value. */
export function aggregate<State extends SqlValue, Arguments extends readonly SqlValue[]>(
  name: string,
  parameters: readonly string[],
  result: FunctionResultType,
  aggregator: Aggregator<State, Arguments>,
  options?: FunctionOptions,
): AggregateFunction {
  checkCall(functions.aggregate, [name, parameters, result, aggregator, options]);
  return typedAggregate(name, parameters, result, () => aggregator, options);
}

/** Like `aggregate`, for functions that need the argument types, or whose last parameters are literals. */
export function typedAggregate<State extends SqlValue, Arguments extends readonly SqlValue[]>(
  name: string,
  parameters: readonly string[],
  result: FunctionResultType,
  create: (types: CallTypes, constants: readonly SqlValue[]) => Aggregator<State, Arguments>,
  options: FunctionOptions & { readonly constantParameters?: number } = {},
): AggregateFunction {
  checkCall(functions.typedAggregate, [name, parameters, result, create, options]);
  const { description = "", constantParameters = 0 } = options;
  return {
    kind: "aggregate",
    name,
    parameters,
    result,
    description,
    constantParameters,
    create: create as unknown as AggregateFunction["create"],
  };
}
