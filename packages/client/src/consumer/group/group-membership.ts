/** Creates the membership in a group, with the protocol that the options name. */
import { KafkaError } from "../../kafka-error.ts";
import type { AssignorName } from "../consumer-options.ts";
import { cooperativeStickyAssignor } from "./classic/assignors/cooperative-sticky.ts";
import type { CustomAssignor } from "./classic/assignors/custom-assignor.ts";
import { rangeAssignor } from "./classic/assignors/range.ts";
import { roundRobinAssignor } from "./classic/assignors/round-robin.ts";
import { ClassicMembership } from "./classic/classic-membership.ts";
import type { MembershipOptions } from "./create-membership.ts";
import { createConsumerMembership } from "./epochs/consumer-membership.ts";
import type { Membership } from "./membership.ts";
import type { SubscribedTopics } from "./subscribed-topics.ts";

const assignors = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  "cooperative-sticky": cooperativeStickyAssignor,
  // kafkajs has this name for its assignor.
  RoundRobinAssigner: { ...roundRobinAssignor, name: "RoundRobinAssigner" },
} as const;
/**
 * The first two are the defaults of Java's consumer. The others let a service move from another client one instance
 * after the other.
 */
const defaultAssignors: readonly AssignorName[] = ["range", "cooperative-sticky", "roundrobin", "RoundRobinAssigner"];

export function groupMembership(
  context: MembershipOptions & { readonly groupId: string; readonly topics: SubscribedTopics },
  offered: readonly (AssignorName | CustomAssignor)[] = defaultAssignors,
): Membership {
  const { protocol, heartbeatIntervalMs = 0, sessionTimeoutMs } = context.settings;
  if (protocol === "consumer") {
    if (offered.every((each) => typeof each === "string")) return createConsumerMembership(context);
    throw new KafkaError("BAD_OPTION", 'custom assignors require protocol: "classic"');
  }
  if (heartbeatIntervalMs >= sessionTimeoutMs)
    throw new KafkaError("BAD_OPTION", "heartbeatIntervalMs must be less than sessionTimeoutMs");
  const chosen = offered.map((each) =>
    typeof each === "string" ? assignors[each] : { name: each.name, custom: each },
  );
  return new ClassicMembership({ ...context, assignors: chosen });
}
