/**
 * Names the `streams` application of a query, and lets its group start without delay. The application id is the name of
 * the query's group and the prefix of its internal topics.
 */
import type { Kafka } from "@samsa/client";
import type { Logger } from "@samsa/env";

/**
 * A query id may have any character, but a topic name may not, so other characters are escaped. `-` is escaped too: it
 * separates the id from the rest of a topic name, so the topics of two queries cannot be confused.
 */
export function applicationIdOf(prefix: string, queryId: string): string {
  const written = queryId.replaceAll(/[^a-zA-Z0-9_]/gu, (character) => `.${character.codePointAt(0)?.toString(16)}.`);
  return `${prefix}${written}`;
}

/** Group configs that delay the first assignment until more members have joined. */
export const initialRebalanceDelayConfigs: readonly string[] = [
  "streams.initial.rebalance.delay.ms",
  "streams.assignment.interval.ms",
];

/**
 * Lets the group start with its first member. If the cluster does not allow these configs, it waits for further
 * members first.
 */
export async function skipInitialRebalanceDelay(
  { admin, logger }: { readonly admin: Kafka; readonly logger: Logger },
  group: string,
): Promise<void> {
  const changes = initialRebalanceDelayConfigs.map(
    (delay) => ({ type: "group", name: group, set: { [delay]: "0" } }) as const,
  );
  for (const { error } of await admin.admin().configs.alter(changes))
    if (error !== undefined) logger.debug(`${group} starts with a delay: ${error.message}`);
}
