/**
 * Samsa's own topic settings. Apache Kafka's are in `@samsa/protocol/config-keys`, which is regenerated for each
 * release of Kafka.
 *
 * Invariants: the names begin with `samsa.`, so that no release of Kafka takes them. The keys are internal: a topic
 * that does not set them is described as Kafka describes it.
 */
import type { ConfigKeyFacts } from "@samsa/protocol/config-keys";
import { retentionResumeKey, unfinishedRestoreKey } from "./backup-keys.ts";
import { waitForAllReplicasKey } from "./election-keys.ts";
import { keyIndexKey } from "./key-index-key.ts";
import { standbySourceKey, standbyStateKey } from "./standby-keys.ts";

interface SamsaTopicKey extends Pick<ConfigKeyFacts, "type" | "valid"> {
  readonly name: `samsa.${string}`;
  /** For all topics that do not set the key. */
  readonly default: string;
  /** One sentence of documentation. */
  readonly documentation: string;
}

export const samsaTopicKeys: readonly SamsaTopicKey[] = [
  {
    name: "samsa.scrub.enable",
    type: "BOOLEAN",
    default: "true",
    documentation: "Whether brokers check the topic's files for corruption in the background.",
  },
  {
    name: keyIndexKey,
    type: "STRING",
    default: "off",
    valid: "[off, on, strict]",
    documentation:
      "Whether brokers index the topic's keys: `off`, `on` or `strict`. A strict topic also refuses new partitions, and records that are not in the partition of their key. Only a new topic can be strict.",
  },
  {
    name: waitForAllReplicasKey,
    type: "BOOLEAN",
    default: "true",
    documentation:
      "Whether an election without a clean candidate waits for all replicas, instead of one broker session. The cluster's setting of that name is the default. If neither is set, a topic with `unclean.leader.election.enable` does not wait.",
  },
  {
    name: "samsa.table.name",
    type: "STRING",
    default: "",
    documentation:
      "The name of the table that has the topic's records; empty for none. `samsa topics create --table` sets it.",
  },
  {
    name: "samsa.table.latest",
    type: "BOOLEAN",
    default: "false",
    documentation:
      "Whether a new table of the topic has only the latest row of each key. `samsa topics create --table --latest` sets it.",
  },
  {
    name: "samsa.table.columns",
    type: "STRING",
    default: "",
    documentation:
      "The types of fields in the topic's table, such as `placed timestamptz`. `samsa topics create --table --columns` sets it.",
  },
  {
    name: "samsa.table.definition",
    type: "STRING",
    default: "",
    documentation:
      "The columns of the database table that the topic's table follows. A source with `profile=copy` sets it.",
  },
  {
    name: unfinishedRestoreKey,
    type: "STRING",
    default: "",
    documentation:
      "The id of the backup from which `samsa restore` is filling the topic. Clients can use the topic only while this is empty.",
  },
  {
    name: retentionResumeKey,
    type: "LONG",
    default: "0",
    documentation:
      "The time in milliseconds since 1970 before which `retention.ms` deletes nothing. `samsa restore` and `samsa standby promote` set it.",
  },
  {
    name: standbySourceKey,
    type: "STRING",
    default: "",
    documentation:
      "The ids of the cluster and the topic that `samsa standby follow` copies. Clients can write to the topic only while this is empty.",
  },
  {
    name: standbyStateKey,
    type: "STRING",
    default: "",
    documentation: "Whether a standby topic is complete, stopped or promoted. `samsa standby` sets and shows it.",
  },
];

export const samsaTopicKeyDefinitions: readonly ConfigKeyFacts[] = samsaTopicKeys.map(
  ({ documentation: _, ...key }) => ({
    ...key,
    scope: "topic",
    importance: "LOW",
    internal: true,
  }),
);
