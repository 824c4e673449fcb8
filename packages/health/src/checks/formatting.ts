/** Parts of the sentences and commands of findings. The console's pages import it, so it must not need `@samsa/env`. */

import type { TopicPartition } from "@samsa/client";
import { nodeOfBroker } from "@samsa/metadata/node-brokers";

const listedNamesMax = 5;

/** Such as "1 partition" or "2 partitions". With a locale, the digits are grouped. */
export function formatCount(count: number, noun: string, locale?: "en"): string {
  return `${locale ? count.toLocaleString(locale) : count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Such as "a, b, c, d, e and 7 more". */
export function formatNameList(names: readonly (string | number)[]): string {
  const more = names.length - listedNamesMax;
  return `${names.slice(0, listedNamesMax).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

/** Such as "node 1" or "nodes 1, 2", for the ids of brokers. */
export function formatNodeList(brokerIds: readonly number[]): string {
  const ids = [...new Set(brokerIds.map(nodeOfBroker))];
  return `node${ids.length === 1 ? "" : "s"} ${formatNameList(ids)}`;
}

export function topicNamesOfPartitions(partitions: readonly TopicPartition[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))];
}

/** Such as "3 partitions of orders, paid". */
export function formatPartitionSummary(partitions: readonly TopicPartition[]): string {
  return `${formatCount(partitions.length, "partition")} of ${formatNameList(topicNamesOfPartitions(partitions))}`;
}

/** Users choose the names of connectors, so a command must not run parts of them. */
export function quoteShellArgument(text: string): string {
  return /^[\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
