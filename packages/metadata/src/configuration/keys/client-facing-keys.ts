/** The broker settings that clients notice, so that nodes of a cluster, or a standby and its source, should agree. */
import { topicConfigSynonyms } from "../synonyms.ts";

const keys: readonly string[] = [
  ...[...topicConfigSynonyms.values()].flat().map(({ name }) => name),
  "offsets.retention.minutes",
  "transactional.id.expiration.ms",
  "producer.id.expiration.ms",
  "auto.create.topics.enable",
  "num.partitions",
  "delete.topic.enable",
  "transaction.max.timeout.ms",
  "offset.metadata.max.bytes",
  "socket.request.max.bytes",
  "fetch.max.bytes",
  "replica.fetch.max.bytes",
  "replica.selector.class",
  "connections.max.idle.ms",
];

export function isNoticedByClients(key: string): boolean {
  return keys.includes(key) || key.startsWith("group.");
}
