/** Shared by all formats when they compare two schemas, whose types may be recursive. */

import type { Incompatibility } from "./schema.ts";
import { SchemaComplexityLimiter } from "./work-budget.ts";

export class SchemaComparison<Type> {
  readonly #compared = new Map<Type, Map<Type, readonly Incompatibility[]>>();
  readonly #effort = new SchemaComplexityLimiter();

  /** Counts one step of work that grows with both schemas. Throws InvalidSchema above the limit. */
  step(): void {
    this.#effort.step();
  }

  /**
   * Returns the result of `compare`. For a pair that was compared before, or is being compared, it returns only the
   * first incompatibility, because a type may be used any number of times. Throws InvalidSchema if the comparison
   * exceeds its limits.
   */
  once(reader: Type, writer: Type, compare: () => readonly Incompatibility[]): readonly Incompatibility[] {
    const known = this.#compared.get(reader)?.get(writer);
    if (known !== undefined) return known.slice(0, 1);
    const byWriter = this.#compared.get(reader) ?? new Map<Type, readonly Incompatibility[]>();
    this.#compared.set(reader, byWriter.set(writer, []));
    const found = this.#effort.deeper(compare);
    byWriter.set(writer, found);
    return found;
  }
}
