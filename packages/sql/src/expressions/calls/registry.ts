/** All functions by name, and overload resolution. */
import type { World } from "@samsa/env";
import { builtInFunctions } from "../../functions/built-in.ts";
import type { SqlFunction } from "../../functions/sql-function.ts";
import type { Call } from "../../parser/expression-tree.ts";
import { nearestName } from "../../parser/nearest-name.ts";
import { Refusal } from "../../refusal.ts";
import { typeText } from "../../values/sql-type.ts";
import { type Argument, type Match, matchSignature, type Signature, signatureOf, signatureText } from "./signatures.ts";

/**
 * The built-in functions and `userDefined`. A user-defined function with the name of a built-in one is another overload of it.
 */
export function createFunctionRegistry(
  world: Pick<World, "clock" | "random">,
  userDefined: readonly SqlFunction[] = [],
): FunctionRegistry {
  return new FunctionRegistry(builtInFunctions(world), userDefined);
}

export class FunctionRegistry {
  readonly #signatures = new Map<string, Signature[]>();

  constructor(...lists: readonly (readonly SqlFunction[])[]) {
    for (const definition of lists.flat()) {
      const signature = signatureOf(definition);
      const others = this.#signatures.get(signature.definition.name);
      if (others === undefined) this.#signatures.set(signature.definition.name, [signature]);
      else others.push(signature);
    }
  }

  /** In alphabetical order. */
  names(): string[] {
    return [...this.#signatures.keys()].sort();
  }

  /** All overloads of that name; empty if there is no such function. */
  find(name: string): readonly SqlFunction[] {
    return (this.#signatures.get(name) ?? []).map(({ definition }) => definition);
  }

  isAggregate(name: string): boolean {
    return this.find(name)[0]?.kind === "aggregate";
  }

  /** Whether that argument is a unit of time, and so not a column. */
  takesUnit(name: string, index: number): boolean {
    return this.#signatures.get(name)?.some(({ parameters }) => parameters[index]?.kind === "unit") ?? false;
  }

  /** The overload that matches best; the first of several. */
  choose(call: Call, given: readonly Argument[]): Match {
    const { name } = call.name;
    const signatures = this.#signatures.get(name);
    if (signatures === undefined) {
      const nearest = nearestName(name, this.#signatures.keys());
      throw new Refusal(
        call.name,
        `Function ${name} does not exist.${nearest === undefined ? "" : ` Did you mean ${nearest}?`}`,
      );
    }
    let best: Match | undefined;
    for (const signature of signatures) {
      const found = matchSignature(signature, given);
      if (found !== undefined && found.cost < (best?.cost ?? Number.POSITIVE_INFINITY)) best = found;
    }
    if (best !== undefined) return best;
    const possible = [...new Set(signatures.map(signatureText))].join("\n  ");
    throw new Refusal(
      call,
      `${name} does not accept (${given.map(argumentText).join(", ")}). It accepts\n  ${possible}`,
    );
  }
}

function argumentText(argument: Argument): string {
  if (argument.type === "lambda") return `a lambda with ${argument.parameters.length} parameters`;
  return argument.type === null ? "NULL" : typeText(argument.type);
}
