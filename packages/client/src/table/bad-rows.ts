/**
 * The keys whose last record a table cannot read, while the table loads. A later record of the key replaces the bad one,
 * as compaction would, so only the errors that remain at the end of the load count. For example, a schema refuses the
 * records from before a migration, and their writer has since written all rows again.
 */

/** With more errors than this, the next one counts at once. */
const errorsMax = 100_000;

export class BadRows<Failure> {
  readonly #errors = new Map<string, Failure>();

  /** Returns false if the error must be handled at once. */
  hold(key: Buffer | null, error: Failure): boolean {
    if (key === null || this.#errors.size >= errorsMax) return false;
    this.#errors.set(key.toString("latin1"), error);
    return true;
  }

  /** Takes the key of a record that was applied. */
  replace(key: Buffer | null): void {
    if (key !== null && this.#errors.size > 0) this.#errors.delete(key.toString("latin1"));
  }

  get errors(): Iterable<Failure> {
    return this.#errors.values();
  }
}
