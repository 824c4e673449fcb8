/** Thrown if a valid statement could not be executed, or is not supported yet. */
import type { Entity } from "./entities.ts";

/** A statement was refused. `entities` has the results of the statements before it. */
export class StatementFailed extends Error {
  override readonly name = "StatementFailed";
  /** The statement as SQL. */
  readonly statementText: string;
  /** The results of the preceding statements in the same text. */
  readonly entities: readonly Entity[];

  constructor(reason: string, statementText: string, entities: readonly Entity[], options?: ErrorOptions) {
    super(reason, options);
    this.statementText = statementText;
    this.entities = entities;
  }
}
