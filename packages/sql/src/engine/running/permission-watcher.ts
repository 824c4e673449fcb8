/**
 * Regularly checks whether the authors of queries still have the necessary permissions, and stops the queries of those
 * who do not.
 */
import type { Kafka } from "@samsa/client";
import type { Clock, Logger, Timer } from "@samsa/env";
import type { AclLoader } from "../users/user.ts";
import type { RunningQuery } from "./running-query.ts";

/** The longest time that a query runs after its author has lost a permission. */
const checkIntervalMs = 2000;

export interface PermissionWatcherOptions {
  readonly kafka: Kafka;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly readRules: AclLoader;
  readonly queries: ReadonlyMap<string, RunningQuery>;
}

export class PermissionWatcher {
  readonly #options: PermissionWatcherOptions;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: PermissionWatcherOptions) {
    this.#options = options;
    this.#checkLater();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #checkLater(): void {
    if (!this.#isClosed) this.#timer = this.#options.clock.setTimer(checkIntervalMs, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { kafka, logger, readRules, queries } = this.#options;
    const ofAuthors = [...queries.values()].filter(({ query }) => query.author !== undefined);
    try {
      const authorize = ofAuthors.length === 0 ? () => undefined : await readRules(kafka);
      for (const running of ofAuthors) running.checkAccess(authorize);
    } catch (error) {
      // This failure is not critical, because the queries cannot continue without the cluster either.
      logger.warn("Could not read the permissions of the queries' authors", { error });
    }
    this.#checkLater();
  }
}
