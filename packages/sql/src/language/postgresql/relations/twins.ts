/**
 * Tracks common subplans, so that a view keeps their state once. Twins are relations with the same rows, whose columns
 * correspond by position: the scans of one source, and the parts of a WITH query in its uses. Relations never change,
 * so one that a rule has rewritten is a new one, and nobody's twin.
 */
import type { Relation } from "./relation.ts";
import { inputsOf } from "./traverse.ts";

export class Twins {
  readonly #firstUses = new Map<object, Relation>();
  readonly #origins = new Map<Relation, object>();

  /** All uses of `query` must be bound from the same syntax tree in the same scope. */
  addUse(query: object, use: Relation): void {
    const first = this.#firstUses.get(query);
    if (first === undefined) return void this.#firstUses.set(query, use);
    const pairs = new Map([[use, first]]);
    for (const [own, other] of pairs) {
      this.#origins.set(own, this.originOf(other));
      for (const [index, input] of inputsOf(own).entries()) pairs.set(input, inputsOf(other)[index] as Relation);
    }
  }

  /** The same object for twins. */
  originOf(relation: Relation): object {
    return relation.type === "scan" ? relation.source : (this.#origins.get(relation) ?? relation);
  }
}
