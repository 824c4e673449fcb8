/**
 * The parameters of a prepared statement: `$1`, `$2` and so on, and the time. The statement is planned once, and its
 * compiled expressions read the values of the current *run* from this object. So one run at a time can use a plan.
 *
 * A plan can depend on values, as with `LIMIT $1`, or on a test, as with `$1 IS NULL OR team = $1`. `pin` and `decide`
 * note that during planning, and `bind` checks whether the values of a later run still fit the plan.
 */

import { withZone } from "../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { scaleOfText, withoutTrailingZeros } from "../../common/values/trailing-zeros.ts";
import { memoizeLast } from "../functions/collections/memoize-last.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";

export class QueryParameters {
  /** Set if the run is in a transaction. It is the value of `now()`. */
  transactionStartMs: number | undefined;
  /** `$1` comes first. An undefined type is inferred from the parameter's first use. */
  readonly #types: (SqlType | undefined)[];
  readonly #tentativeTypes = new Map<number, SqlType>();
  /** The values that have become a part of the plan. */
  readonly #planned = new Map<number, SqlValue>();
  /** Each returns whether the values still take a branch that the plan has taken. */
  readonly #decisions: (() => boolean)[] = [];
  readonly #hasValues: boolean;
  /** Undefined until the run has read it. */
  #time: SqlValue | undefined;
  #values: Row;

  /** Without values, the plan only serves to find types. */
  constructor(types: readonly (SqlType | undefined)[], values?: Row) {
    this.#types = [...types];
    this.#values = values ?? [];
    this.#hasValues = values !== undefined;
  }

  get types(): SqlType[] {
    return Array.from(this.#types, (type, index) => type ?? this.#tentativeTypes.get(index) ?? varcharType);
  }

  /** Begins a run. Returns false if these values need another plan. */
  bind(values: Row): boolean {
    for (const [index, value] of this.#planned) if ((values[index] ?? null) !== value) return false;
    this.#values = values;
    this.#time = undefined;
    return this.#decisions.every((holds) => holds());
  }

  compile(index: number): CompiledExpression {
    const type = this.#types[index];
    if (type?.kind === "DECIMAL") {
      const digitsOf = memoizeLast((value: SqlValue) => withoutTrailingZeros(value, type));
      return { type, evaluate: () => digitsOf(this.#values[index] ?? null) };
    }
    if (type !== undefined) return { type, evaluate: () => this.#values[index] ?? null };
    this.#types[index] = undefined;
    const infer: CompiledExpression["infer"] = (used, certainty) => {
      // A prepared statement keeps its types when its session changes the zone.
      const found = withZone(used, undefined);
      if (certainty === "tentative") this.#tentativeTypes.set(index, found);
      else this.#types[index] ??= found;
    };
    return { ...compiledLiteral(null, null), infer };
  }

  /** Null unless the parameter is a `numeric` with trailing zeros. */
  scaleOf(index: number): number | null {
    return scaleOfText(this.#values[index]);
  }

  /** Makes the plan depend on the parameter's value. */
  pin(index: number): void {
    this.#planned.set(index, this.#values[index] ?? null);
  }

  /**
   * Makes the plan depend on the result of a test of the values. Without values the test is not even prepared, because a
   * parameter gets its type from its first use. Such a plan then serves no run.
   */
  decide(prepare: () => () => boolean | undefined): boolean | undefined {
    const test = this.#hasValues ? prepare() : undefined;
    const result = test?.();
    this.#decisions.push(() => test !== undefined && test() === result);
    return result;
  }

  /** The time is read once in each run. */
  timeOfRun(type: SqlType, read: () => SqlValue): CompiledExpression {
    return { type, evaluate: () => (this.#time ??= read()) };
  }
}
