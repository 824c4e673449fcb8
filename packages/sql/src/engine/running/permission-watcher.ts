/**
 * Regularly checks whether the authors of queries still have the necessary permissions, and stops the queries of those
 * who do not.
 */
import { sleep } from "@samsa/env";
import type { QueryEnvironment, RunningQuery } from "./running-query.ts";

/** The longest time that a query runs after its author has lost a permission. */
const checkIntervalMs = 2000;

/** Runs until the signal aborts, unless this server cannot read permissions. Never rejects. */
export async function watchPermissions(
  { admin, world, logger, readRules }: QueryEnvironment,
  queries: ReadonlyMap<string, RunningQuery>,
  signal: AbortSignal,
): Promise<void> {
  if (readRules === undefined) return;
  for (;;) {
    await sleep(world.clock, checkIntervalMs, { signal });
    if (signal.aborted) return;
    const ofAuthors = [...queries.values()].filter(({ query }) => query.author !== undefined);
    if (ofAuthors.length === 0) continue;
    try {
      const authorize = await readRules(admin);
      for (const running of ofAuthors) running.checkAccess(authorize);
    } catch (error) {
      // This failure is not critical, because the queries cannot continue without the cluster either.
      logger.warn("Could not read the permissions of the queries' authors", { error });
    }
  }
}
