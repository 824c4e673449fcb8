/** An error with a message for users, which names what to do. */

/**
 * `missing`: there is no such table. `conflict`: somebody else has changed the table. `refused`: it stays so until
 * somebody changes something. `waiting`: the table exists, and its next records need something that is not there.
 */
export type LakeErrorKind = "missing" | "conflict" | "refused" | "waiting";

export class LakeError extends Error {
  override readonly name = "LakeError";
  readonly problem: LakeErrorKind;
  constructor(problem: LakeErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.problem = problem;
  }
}
