/**
 * A bounded cache of state by client name. Clients choose their names, so there can be any number of them; names that
 * are no longer used expire.
 *
 * Invariant: at most `cachedClientsMax` are kept; a name used within the last `forgottenAfterMs` is only dropped after more
 * than half of `cachedClientsMax` newer ones.
 */
export const cachedClientsMax = 20_000;
const forgottenAfterMs = 3_600_000;

export class ClientStateCache<T extends object> {
  #recent = new Map<string, T>();
  #before = new Map<string, T>();
  #turnedMs = Number.NEGATIVE_INFINITY;

  /** `make` creates the value of a new name. */
  get(name: string, nowMs: number, make: () => T): T {
    if (nowMs - this.#turnedMs >= forgottenAfterMs) this.#turn(nowMs);
    const known = this.#recent.get(name);
    if (known !== undefined) return known;
    const value = this.#before.get(name) ?? make();
    if (this.#recent.size >= cachedClientsMax / 2) this.#turn(nowMs);
    this.#recent.set(name, value);
    return value;
  }

  get size(): number {
    return this.all().size;
  }

  all(): ReadonlyMap<string, T> {
    return new Map([...this.#before, ...this.#recent]);
  }

  #turn(nowMs: number): void {
    this.#before = this.#recent;
    this.#recent = new Map();
    this.#turnedMs = nowMs;
  }
}
