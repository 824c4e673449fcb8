/** Limits the work that a schema can cause, because a small text can require a very large number of steps. */
import { InvalidSchema } from "./schema.ts";

/** About a second. The largest schemas in practice need some thousands. */
const stepsMax = 100_000;
/** The maximum nesting depth. The stack has room for several times as much. */
const depthMax = 250;

export class SchemaComplexityLimiter {
  #steps = 0;
  #depth = 0;

  /** Counts one step. Throws InvalidSchema above the limit. */
  step(): void {
    if (++this.#steps > stepsMax) throw new InvalidSchema(`the schema needs more than ${stepsMax} steps to check`);
  }

  /** Runs `work` one level deeper. Throws InvalidSchema above one of the limits. */
  deeper<T>(work: () => T): T {
    this.step();
    if (this.#depth === depthMax) throw new InvalidSchema(`the types are nested more than ${depthMax} levels deep`);
    this.#depth++;
    try {
      return work();
    } finally {
      this.#depth--;
    }
  }
}
