/** The group that moves the delayed jobs of a queue waits for their times, so its lag and its missing offsets are no fault. */
import type { Admin } from "@samsa/client";
import { delayedTopicOf, listQueueNames } from "@samsa/client/internals";

/** Returns those of the groups that belong to a queue in this way. */
export async function findDelayGroups(admin: Admin, groups: readonly string[]): Promise<ReadonlySet<string>> {
  if (!groups.some((name) => name.endsWith(delayedTopicOf("")))) return new Set();
  const names = (await listQueueNames(admin)).map(delayedTopicOf);
  return new Set(groups.filter((name) => names.includes(name)));
}
