/** Prints why members of groups get no records. It goes to standard error, so tables and JSON stay as they are. */
import { subscriptionOf } from "@samsa/client/internals";
import type { Terminal } from "../terminal/terminal.ts";

interface Group {
  readonly groupId: string;
  readonly members: Parameters<typeof subscriptionOf>[0];
}

export async function printGroupWaits<Described extends Group>(
  terminal: Terminal,
  groups: readonly Described[],
  explain: (group: Described) => Promise<readonly string[]>,
): Promise<void> {
  if (terminal.isForKafkaScripts) return;
  const explained = await Promise.all(groups.map(async (group) => ({ ...group, waits: await explain(group) })));
  for (const { groupId, members, waits } of explained) {
    const subscription = subscriptionOf(members);
    // Otherwise the assigned partitions show it.
    const isUnread = waits.length > 0 || members.every(({ partitions }) => partitions.length === 0);
    if (isUnread && subscription.length > 0)
      terminal.writeMessage(`Group ${groupId} subscribes to ${subscription.join(", ")}.`);
    for (const wait of waits) terminal.writeMessage(`Group ${groupId}: ${wait}.`);
  }
}
