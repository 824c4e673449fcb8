/**
 * Limits the number of different wrong passwords for one user name from one address, against guessing. The same wrong
 * password counts once, so a job with an outdated password blocks neither other users at its address nor the same user
 * elsewhere.
 */
import { BoundedMap, type Clock } from "@samsa/env";

const passwordsMax = 10;
const periodMs = 60_000;
/** When the map is full, the oldest entry is evicted. */
const entriesMax = 10_000;

interface Failures {
  readonly sinceMs: number;
  readonly passwords: Set<string>;
}

export class FailedLoginLimiter {
  readonly #clock: Clock;
  readonly #failures = new BoundedMap<string, Failures>(entriesMax);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns false if there were too many wrong passwords. An attempt counts as failed until `discardAttempt` is called,
   * because many may run in parallel. `key`: the address and the user name. `password`: a digest of it.
   */
  allowsAttempt(key: string, password: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#failures.get(key);
    if (known !== undefined && nowMs - known.sinceMs < periodMs) {
      const { passwords } = known;
      if (!passwords.has(password) && passwords.size >= passwordsMax) return false;
      passwords.add(password);
      return true;
    }
    this.#failures.delete(key);
    this.#failures.set(key, { sinceMs: nowMs, passwords: new Set([password]) });
    return true;
  }

  discardAttempt(key: string, password: string): void {
    this.#failures.get(key)?.passwords.delete(password);
  }
}
