/**
 * Which fault comes next, determined by the seed. The errors are those that Kafka's brokers can return from each API at
 * any time; errors that depend on the contents of the log are never used.
 */
import type { Random } from "@samsa/env";
import type { ErrorName } from "@samsa/protocol";
import type { RefusableName } from "./refusable-apis.ts";
import type { Refusals } from "./refusals.ts";

/** The clients and APIs that can have faults. */
export interface FaultTargets {
  /** For example `orders-1`. */
  readonly partitions: readonly string[];
  /** APIs that can refuse single partitions. */
  readonly partitionApis: readonly (keyof typeof ofPartitions)[];
  readonly groups?: readonly string[];
  readonly groupApis?: readonly RefusableName[];
  readonly transactionalIds?: readonly string[];
  /** The brokers' hosts. */
  readonly brokers: readonly string[];
  /** APIs whose responses can be lost or late. */
  readonly responses: readonly RefusableName[];
  /** Whether records may be refused permanently. */
  readonly mayFail?: boolean;
}

const ofPartitions = {
  PRODUCE: ["NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "NOT_ENOUGH_REPLICAS", "KAFKA_STORAGE_ERROR"],
  FETCH: [
    "NOT_LEADER_OR_FOLLOWER",
    "UNKNOWN_TOPIC_OR_PARTITION",
    "KAFKA_STORAGE_ERROR",
    "FENCED_LEADER_EPOCH",
    "UNKNOWN_LEADER_EPOCH",
    "OFFSET_NOT_AVAILABLE",
    "UNKNOWN_SERVER_ERROR",
  ],
  LIST_OFFSETS: ["NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "KAFKA_STORAGE_ERROR", "OFFSET_NOT_AVAILABLE"],
  METADATA: ["LEADER_NOT_AVAILABLE"],
  OFFSET_COMMIT: ["UNKNOWN_TOPIC_OR_PARTITION"],
  TXN_OFFSET_COMMIT: ["UNKNOWN_TOPIC_OR_PARTITION"],
  ADD_PARTITIONS_TO_TXN: ["UNKNOWN_TOPIC_OR_PARTITION"],
} as const satisfies Partial<Record<RefusableName, readonly ErrorName[]>>;
/**
 * A leader that is replaced while it waits for its followers also returns these errors for records that are in the log.
 */
export const errorsAfterAppend: readonly ErrorName[] = [
  "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
  "REQUEST_TIMED_OUT",
  "NOT_LEADER_OR_FOLLOWER",
  "UNKNOWN_TOPIC_OR_PARTITION",
  "KAFKA_STORAGE_ERROR",
];
const forGood: readonly ErrorName[] = ["INVALID_RECORD", "TOPIC_AUTHORIZATION_FAILED", "UNKNOWN_SERVER_ERROR"];
const ofCoordinators: readonly ErrorName[] = [
  "COORDINATOR_LOAD_IN_PROGRESS",
  "COORDINATOR_NOT_AVAILABLE",
  "NOT_COORDINATOR",
];
const ofTransactions: readonly RefusableName[] = [
  "FIND_COORDINATOR",
  "INIT_PRODUCER_ID",
  "ADD_PARTITIONS_TO_TXN",
  "ADD_OFFSETS_TO_TXN",
  "END_TXN",
];

export function injectRandomFault(refusals: Refusals, random: Random, targets: FaultTargets): void {
  const one = <Item>(items: readonly Item[]): Item => items[random.integer(items.length)] as Item;
  const { groups = [], groupApis = [], transactionalIds = [], responses, brokers, partitionApis } = targets;
  const item = one(targets.partitions);
  const forMs = random.integer(3) === 0 ? 500 + random.integer(5000) : 10 + random.integer(500);
  const times = random.integer(2) === 0 ? 1 + random.integer(3) : Number.POSITIVE_INFINITY;
  const refusePartition = (): void => {
    const api = one(partitionApis);
    refusals.refuse({ apis: [api], item, error: one<ErrorName>(ofPartitions[api]), forMs, times });
  };
  const loseLeader = (): void => {
    refusals.refuse({ apis: ["METADATA"], item, error: "LEADER_NOT_AVAILABLE", forMs });
    refusals.refuse({ apis: ["PRODUCE", "FETCH", "LIST_OFFSETS"], item, error: "NOT_LEADER_OR_FOLLOWER", forMs });
  };
  const refuseDoneWork = (): void =>
    refusals.refuse({ apis: ["PRODUCE"], item, error: one(errorsAfterAppend), forMs, times: 1, isAfterWork: true });
  const refuseRecords = (): void => refusals.refuse({ apis: ["PRODUCE"], item, error: one(forGood), forMs, times: 1 });
  const refuseGroup = (): void => {
    const apis = [one(["FIND_COORDINATOR", "OFFSET_FETCH", ...groupApis] as const)];
    refusals.refuse({ apis, item: one(groups), error: one(ofCoordinators), forMs, times });
  };
  const refuseTransaction = (): void => {
    const error = one([...ofCoordinators, "CONCURRENT_TRANSACTIONS"] as const);
    refusals.refuse({ apis: [one(ofTransactions)], item: one(transactionalIds), error, forMs, times });
  };
  const refuseLogin = (): void => {
    // Clients only log in with a new connection.
    refusals.refuseLogins(1);
    refusals.endanger(one(responses), "lost");
  };
  const faults = [
    ...[refusePartition, refusePartition, refusePartition, loseLeader, refuseDoneWork, refuseLogin],
    () => refusals.endanger(one(responses), "lost"),
    () => refusals.endanger(one(responses), { lateMs: 100 + random.integer(5000) }),
    () => refusals.endanger(one(responses), { throttledMs: 100 + random.integer(5000) }),
    () => refusals.hang(one(brokers), 2 * forMs),
    ...(targets.mayFail === true ? [refuseRecords] : []),
    ...(groups.length > 0 ? [refuseGroup] : []),
    ...(transactionalIds.length > 0 ? [refuseTransaction] : []),
  ];
  one(faults)();
}
