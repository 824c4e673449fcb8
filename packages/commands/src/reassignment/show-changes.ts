/** Shows the planned changes of partitions, and their effect on the brokers. */
import type { Admin } from "@samsa/client";
import { readableSize } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { PartitionReplicas } from "./placement.ts";
import { partitionReplicasOfTopic } from "./requested-changes.ts";
import { fetchReplicaSizes, formatPartitionName, largestReplicaBytes } from "./sizes.ts";
import { addedReplicaIds, type PartitionReplicasChange } from "./throttle.ts";

/** More rows would push the totals off the screen. */
const rowsMax = 40;

export async function showReassignmentChanges(
  terminal: Terminal,
  admin: Admin,
  changes: readonly PartitionReplicasChange[],
): Promise<void> {
  const sizes = await fetchReplicaSizes(admin);
  const rows = changes.map(({ before, after }) => ({ before, after, copies: addedReplicaIds(before, after) }));
  const partitions = formatTable(rows.slice(0, rowsMax), {
    TOPIC: ({ after }) => after.topic,
    PARTITION: ({ after }) => after.partition,
    REPLICAS: ({ before }) => before.replicas.join(),
    "NEW-REPLICAS": ({ after }) => after.replicas.join(),
    "COPIED-TO": ({ copies }) => copies.join() || "-",
    SIZE: ({ after }) => readableSize(largestReplicaBytes(sizes, after)),
  });
  const more = rows.length > rowsMax ? `and ${rows.length - rowsMax} more partitions; --json shows all\n` : "";
  const copied = rows.reduce((sum, { copies }) => sum + copies.length, 0);
  const bytes = rows.reduce((sum, { after, copies }) => sum + copies.length * largestReplicaBytes(sizes, after), 0);
  const sum = `${copied} ${copied === 1 ? "replica is" : "replicas are"} copied: ${readableSize(bytes)}.\n`;
  terminal.write(`${partitions}${more}\n${await brokersTable(admin, changes)}\n${sum}`);
}

/** Counts all topics, also the unchanged ones. */
async function brokersTable(admin: Admin, changes: readonly PartitionReplicasChange[]): Promise<string> {
  const before = (await admin.topics.list()).flatMap(partitionReplicasOfTopic);
  const changed = new Map(changes.map(({ after }) => [formatPartitionName(after), after]));
  const after = before.map((each) => changed.get(formatPartitionName(each)) ?? each);
  const ids = [...new Set([...before, ...after].flatMap(({ replicas }) => replicas))].toSorted((a, b) => a - b);
  const replicas = (all: readonly PartitionReplicas[], id: number) =>
    all.filter((each) => each.replicas.includes(id)).length;
  const leaders = (all: readonly PartitionReplicas[], id: number) =>
    all.filter((each) => each.replicas[0] === id).length;
  return formatTable(ids, {
    BROKER: (id) => id,
    REPLICAS: (id) => replicas(before, id),
    "NEW-REPLICAS": (id) => replicas(after, id),
    LEADERS: (id) => leaders(before, id),
    "NEW-LEADERS": (id) => leaders(after, id),
  });
}
