/**
 * Regularly checks whether the authors of queries still have the necessary permissions, and stops the queries of those
 * who do not.
 */
import type { Kafka } from "@samsa/client";
import { type Clock, type Logger, sleep } from "@samsa/env";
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
  readonly signal: AbortSignal;
}

/** Resolves after the abort, and never rejects. */
export async function watchPermissions(options: PermissionWatcherOptions): Promise<void> {
  const { kafka, clock, logger, readRules, queries, signal } = options;
  for (;;) {
    await sleep(clock, checkIntervalMs, { signal });
    if (signal.aborted) return;
    const ofAuthors = [...queries.values()].filter(({ query }) => query.author !== undefined);
    if (ofAuthors.length === 0) continue;
    try {
      const authorize = await readRules(kafka);
      for (const running of ofAuthors) running.checkAccess(authorize);
    } catch (error) {
      // This failure is not critical, because the queries cannot continue without the cluster either.
      logger.warn("Could not read the permissions of the queries' authors", { error });
    }
  }
}
