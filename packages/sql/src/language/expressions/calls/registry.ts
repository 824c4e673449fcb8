/**
 * The registry has ksqlDB's built-in functions and those of users by their names, and chooses the overload for a call.
 */

import type { World } from "@samsa/env";
import { distinctErrorText } from "../../../common/parser/distinct.ts";
import type { FunctionCall } from "../../../common/parser/expression-tree.ts";
import { formatDidYouMeanHint } from "../../../common/parser/nearest-name.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { builtInFunctions } from "../../functions/built-in.ts";
import type { SqlFunction } from "../../functions/sql-function.ts";
import { withResultTypeCheck } from "../../functions/user-results.ts";
import { formatTypeOf } from "../compiled.ts";
import {
  type CallArgument,
  type FunctionSignature,
  formatSignature,
  matchSignature,
  parseFunctionSignature,
  type SignatureMatch,
} from "./signatures.ts";

/**
 * The built-in functions and `userDefined`. A user-defined function with the name of a built-in one is another overload of it.
 */
export function createFunctionRegistry(
  world: Pick<World, "clock" | "random">,
  userDefined: readonly SqlFunction[] = [],
  nowMs?: () => number,
): FunctionRegistry {
  return new FunctionRegistry(builtInFunctions(world, nowMs), userDefined.map(withResultTypeCheck));
}

export class FunctionRegistry {
  readonly #signatures: ReadonlyMap<string, FunctionSignature[]>;
  /** The user-defined overloads of built-in functions, each with its name and its parameters. */
  readonly #overloads = new Map<FunctionSignature, string>();
  readonly #userDefinedNames: ReadonlySet<string>;
  /** Set while `recordOverloads` runs. */
  #chosenOverloads: Set<string> | undefined;

  constructor(builtIn: readonly SqlFunction[], userDefined: readonly SqlFunction[] = []) {
    this.#userDefinedNames = new Set(userDefined.map(({ name }) => name.toUpperCase()));
    const builtInNames = new Set(builtIn.map(({ name }) => name));
    const [own, ofUsers] = [builtIn.map(parseFunctionSignature), userDefined.map(parseFunctionSignature)];
    this.#signatures = Map.groupBy([...own, ...ofUsers], ({ definition }) => definition.name);
    for (const signature of ofUsers.filter(({ definition }) => builtInNames.has(definition.name)))
      this.#overloads.set(signature, formatSignature({ ...signature, result: undefined }));
  }

  /** In alphabetical order. */
  names(): string[] {
    return [...this.#signatures.keys()].sort();
  }

  /** All overloads of that name; empty if there is no such function. */
  find(name: string): readonly SqlFunction[] {
    return (this.#signatures.get(name) ?? []).map(({ definition }) => definition);
  }

  /** Whether one of the overloads is a user's. */
  isUserDefined(name: string): boolean {
    return this.#userDefinedNames.has(name.toUpperCase());
  }

  /** Whether that argument is a unit of time, and so not a column. */
  takesUnit(name: string, index: number): boolean {
    return this.#signatures.get(name)?.some(({ parameters }) => parameters[index]?.kind === "unit") ?? false;
  }

  /**
   * Returns the result of `plan`, which must be synchronous, and the user-defined overloads of built-in functions that it
   * has chosen. A server without them would choose the built-in function, and compute other results.
   */
  recordOverloads<Result>(plan: () => Result): { readonly result: Result; readonly overloads: readonly string[] } {
    const chosen = new Set<string>();
    this.#chosenOverloads = chosen;
    try {
      return { result: plan(), overloads: [...chosen] };
    } finally {
      this.#chosenOverloads = undefined;
    }
  }

  /** Throws if one of the overloads that `recordOverloads` has returned is missing. */
  requireOverloads(overloads: readonly string[]): void {
    const missing = overloads.find((overload) => ![...this.#overloads.values()].includes(overload));
    if (missing !== undefined) throw new Error(`The user-defined function ${missing} does not exist.`);
  }

  /** The overload that matches best; the first of several. */
  choose(call: FunctionCall, given: readonly CallArgument[]): SignatureMatch {
    const { name } = call.name;
    const signatures = this.#signatures.get(name);
    if (signatures === undefined) {
      if (name === "DISTINCT") throw new StatementError(call.name, `${distinctErrorText}.`);
      const hint = formatDidYouMeanHint(name, this.#signatures.keys());
      throw new StatementError(call.name, `Function ${name} does not exist.${hint}`);
    }
    let best: SignatureMatch | undefined;
    for (const signature of signatures) {
      const found = matchSignature(signature, given);
      if (found !== undefined && found.cost < (best?.cost ?? Number.POSITIVE_INFINITY)) best = found;
    }
    if (best !== undefined) {
      const overload = this.#overloads.get(best.signature);
      if (overload !== undefined) this.#chosenOverloads?.add(overload);
      return best;
    }
    const possible = [...new Set(signatures.map(formatSignature))].join("\n  ");
    throw new StatementError(
      call,
      `${name} does not accept (${given.map(argumentText).join(", ")}). It accepts\n  ${possible}`,
    );
  }
}

function argumentText(argument: CallArgument): string {
  if (argument.type === "lambda") return `a lambda with ${argument.parameters.length} parameters`;
  return formatTypeOf(argument);
}
