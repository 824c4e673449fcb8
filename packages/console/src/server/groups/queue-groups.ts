/** A queue has two consumer groups besides its share group. Their lag and their missing offsets are no fault. */
import type { Admin } from "@samsa/client";
import { delayedTopicOf, listQueueNames, schedulerTopicOf } from "@samsa/client/internals";

/** `delays`: the group waits for the times of delayed jobs. `election`: it elects the scheduler, and reads nothing. */
export type QueueGroupRole = "delays" | "election";

/** Returns the roles of those groups that belong to a queue in this way. */
export async function findQueueGroups(
  admin: Admin,
  groups: readonly string[],
): Promise<ReadonlyMap<string, QueueGroupRole>> {
  const roles = new Map<string, QueueGroupRole>();
  if (!groups.some((name) => name.endsWith(delayedTopicOf("")) || name.endsWith(schedulerTopicOf("")))) return roles;
  for (const queue of await listQueueNames(admin)) {
    if (groups.includes(delayedTopicOf(queue))) roles.set(delayedTopicOf(queue), "delays");
    if (groups.includes(schedulerTopicOf(queue))) roles.set(schedulerTopicOf(queue), "election");
  }
  return roles;
}
