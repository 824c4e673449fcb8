/**
 * Tracks common subplans, so that a view keeps their state only once. *Twins* are relations with the same rows, whose
 * columns correspond by position. For example, `WITH w AS (…) SELECT … FROM w a, w b` plans `w` twice, and each node of
 * the second plan is the twin of a node of the first. All scans of one source are twins too.
 *
 * Relations are immutable. So a relation that a rule has rewritten is a new object, and has no twin.
 */
import type { Relation } from "./relation.ts";
import { inputsOf } from "./traverse.ts";

export class Twins {
  readonly #firstUses = new Map<object, Relation>();
  readonly #origins = new Map<Relation, object>();

  /** Registers one use of a WITH query. All its uses must be bound from the same syntax tree in the same scope. */
  addUse(query: object, use: Relation): void {
    const first = this.#firstUses.get(query);
    if (first === undefined) return void this.#firstUses.set(query, use);
    const pairs = new Map([[use, first]]);
    for (const [own, other] of pairs) {
      this.#origins.set(own, this.originOf(other));
      for (const [index, input] of inputsOf(own).entries()) pairs.set(input, inputsOf(other)[index] as Relation);
    }
  }

  /** Returns an object that is the same for all twins of the relation. */
  originOf(relation: Relation): object {
    return relation.type === "scan" ? relation.source : (this.#origins.get(relation) ?? relation);
  }
}
