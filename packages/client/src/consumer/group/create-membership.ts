/** Creates the membership that the options require. */
import type { Logger } from "@samsa/env";
import { groupMembership } from "#groups";
import type { Cluster } from "../../cluster/cluster.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { ConsumerOptions, ConsumerSettings } from "../consumer-options.ts";
import type { WaitExplainer } from "./idle-member-log.ts";
import { ManualAssignment } from "./manual-assignment.ts";
import type { Membership } from "./membership.ts";
import type { SubscribedTopics } from "./subscribed-topics.ts";

export interface MembershipOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly explainWait: WaitExplainer;
  /** Undefined when the application has chosen the partitions itself. */
  readonly topics: SubscribedTopics | undefined;
}

/** Throws KafkaError when the options do not fit together. */
export function createMembership(context: MembershipOptions, options: ConsumerOptions<never, never>): Membership {
  const { cluster, settings, topics } = context;
  const { group: groupId } = settings;
  if (options.partitions !== undefined) {
    if (topics !== undefined)
      throw new KafkaError("BAD_OPTION", "a consumer accepts either `topics` or `partitions`, not both");
    return new ManualAssignment(cluster, options.partitions, groupId);
  }
  if (topics === undefined) throw new KafkaError("BAD_OPTION", "a consumer requires `topics` or `partitions`");
  if (groupId === undefined) return new ManualAssignment(cluster, topics);
  return groupMembership({ ...context, groupId, topics }, options.assignors);
}
