/**
 * Limits the number of different wrong passwords for one user name from one address, against guessing. The same wrong
 * password counts once, so a job with an outdated password blocks neither other users at its address nor the same user
 * elsewhere.
 */
import type { Clock } from "@samsa/env";

const passwordsMax = 10;
const periodMs = 60_000;
/** When the map is full, the oldest entry is evicted. */
const placesMax = 10_000;

interface Failures {
  readonly sinceMs: number;
  readonly passwords: Set<string>;
}

export class FailedLogins {
  readonly #clock: Clock;
  readonly #places = new Map<string, Failures>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns false if there were too many wrong passwords. An attempt counts as failed until `wasNone` is called,
   * because many may run in parallel. `place`: the address and the user name. `password`: a digest of it.
   */
  mayTry(place: string, password: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#places.get(place);
    if (known !== undefined && nowMs - known.sinceMs < periodMs) {
      const { passwords } = known;
      if (!passwords.has(password) && passwords.size >= passwordsMax) return false;
      passwords.add(password);
      return true;
    }
    this.#places.delete(place);
    const [oldest] = this.#places.keys();
    if (oldest !== undefined && this.#places.size >= placesMax) this.#places.delete(oldest);
    this.#places.set(place, { sinceMs: nowMs, passwords: new Set([password]) });
    return true;
  }

  wasNone(place: string, password: string): void {
    this.#places.get(place)?.passwords.delete(password);
  }
}
