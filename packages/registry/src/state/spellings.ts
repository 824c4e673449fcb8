/**
 * Other spellings of the same keys, from older registries. Compaction treats them as different keys, so a deleted
 * schema would reappear if only one of them were deleted.
 */

export class Spellings {
  /** Canonical spelling → other spellings whose last record is not a deletion. */
  readonly #others = new Map<string, Set<string>>();
  /** Keys that must still be deleted, because only another spelling was deleted. */
  readonly #left = new Set<string>();

  get left(): ReadonlySet<string> {
    return this.#left;
  }

  stored(usual: string, written: string): void {
    this.#left.delete(written);
    if (written === usual) return;
    const others = this.#others.get(usual) ?? new Set();
    this.#others.set(usual, others.add(written));
  }

  deleted(usual: string, written: string): void {
    this.#left.delete(written);
    const others = this.#others.get(usual);
    this.#others.delete(usual);
    for (const other of others ?? []) if (other !== written) this.#left.add(other);
    // There may be a value for the canonical spelling too.
    if (written !== usual) this.#left.add(usual);
  }

  /** Returns all spellings to delete, the canonical one first. */
  of(usual: string): readonly string[] {
    return [usual, ...(this.#others.get(usual) ?? [])];
  }
}
