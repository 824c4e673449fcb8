/**
 * Other spellings of the same keys, from older registries. Compaction treats them as different keys, so a deleted
 * schema would reappear if only one of them were deleted.
 */

export class LegacyRecordKeyTracker {
  /** Canonical spelling → other spellings whose last record is not a deletion. */
  readonly #others = new Map<string, Set<string>>();
  /** Canonical spelling of a deleted key → the spellings that must still be deleted. */
  readonly #left = new Map<string, Set<string>>();

  get left(): readonly string[] {
    return [...this.#left.values()].flatMap((spellings) => [...spellings]);
  }

  stored(canonical: string, written: string): void {
    // A deletion in any spelling would delete the new value.
    this.#left.delete(canonical);
    if (written === canonical) return;
    const others = this.#others.get(canonical) ?? new Set();
    this.#others.set(canonical, others.add(written));
  }

  deleted(canonical: string, written: string): void {
    // There may be a value for the canonical spelling too.
    const left = this.#left.get(canonical) ?? new Set(this.of(canonical));
    left.delete(written);
    this.#others.get(canonical)?.delete(written);
    if (left.size > 0) this.#left.set(canonical, left);
    else for (const spellings of [this.#left, this.#others]) spellings.delete(canonical);
  }

  /** Returns all spellings to delete, the canonical one first. */
  of(canonical: string): readonly string[] {
    return [canonical, ...(this.#others.get(canonical) ?? [])];
  }
}
