/**
 * Other spellings of the same keys, from older registries. Compaction treats them as different keys, so a deleted
 * schema would reappear if only one of them were deleted.
 */

export class LegacyRecordKeyTracker {
  /** Canonical spelling → other spellings whose last record is not a deletion. */
  readonly #others = new Map<string, Set<string>>();
  /** Keys that must still be deleted, because only another spelling was deleted. */
  readonly #left = new Set<string>();

  get left(): ReadonlySet<string> {
    return this.#left;
  }

  stored(canonical: string, written: string): void {
    this.#left.delete(written);
    if (written === canonical) return;
    const others = this.#others.get(canonical) ?? new Set();
    this.#others.set(canonical, others.add(written));
  }

  deleted(canonical: string, written: string): void {
    this.#left.delete(written);
    const others = this.#others.get(canonical);
    this.#others.delete(canonical);
    for (const other of others ?? []) if (other !== written) this.#left.add(other);
    // There may be a value for the canonical spelling too.
    if (written !== canonical) this.#left.add(canonical);
  }

  /** Returns all spellings to delete, the canonical one first. */
  of(canonical: string): readonly string[] {
    return [canonical, ...(this.#others.get(canonical) ?? [])];
  }
}
