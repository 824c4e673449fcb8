/** Everything that the checks know about a cluster at one moment. */

import type { Admin, KafkaError, TopicPartition } from "@samsa/client";
import type { BrokerHealth, ServerDescription } from "@samsa/client/connections";
import type { DeadLetterTopic } from "@samsa/client/internals";
import type { OwnedProblem } from "../problems/problem-source.ts";
import type { CheckedQueue } from "./read-queue.ts";
import type { SqlServiceState } from "./sql-services.ts";
import type { TopicSettings } from "./topic-settings.ts";

type Result<Call extends (...parameters: never[]) => unknown> = Awaited<ReturnType<Call>>;

export type QuorumDescription = Result<Admin["cluster"]["quorum"]>;
export type QuorumReplica = QuorumDescription["voters"][number];
export type Reassignment = Result<Admin["partitions"]["reassignments"]>[number];
export type LogDirectoryDescription = NonNullable<Result<Admin["logDirs"]["describe"]>[number]["directories"]>[number];
export type ConfigEntry = NonNullable<Result<Admin["configs"]["describe"]>[number]["configs"]>[number];

export interface BrokerState {
  readonly id: number;
  /** `host:port`; undefined if only the assignments of partitions name the broker. */
  readonly address: string | undefined;
  readonly rack?: string | null;
  /** Brokers on one machine have the same. */
  readonly machine?: string;
  /** `unreachable`: the controller has not fenced the broker, but it does not respond. */
  readonly status: "up" | "fenced" | "unreachable";
  /** Undefined for Apache Kafka, and without the permission to describe the cluster. */
  readonly health?: BrokerHealth | undefined;
  readonly servers?: readonly ServerDescription[] | undefined;
}

export interface PartitionState extends TopicPartition {
  /** -1 without a leader. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
  /** `min.insync.replicas`, but at most the number of replicas, as brokers apply it. Undefined if it is unknown. */
  readonly minInSyncReplicas: number | undefined;
}

/** A request that has failed, so that some checks could not run. */
export interface FailedRequest {
  /** Such as "the log directories of node 2". */
  readonly subject: string;
  readonly reason: string;
  /** The server is not open to this client, so nothing is wrong with the cluster. */
  readonly isByDesign?: boolean;
}

/** The part of the state that decides whether a node may stop. */
export interface ReplicationState {
  readonly clusterId: string | null;
  readonly brokers: readonly BrokerState[];
  readonly partitions: readonly PartitionState[];
  /** The error is retriable if no active controller has responded. */
  readonly quorum: QuorumDescription | KafkaError;
}

export interface HangingTransactionState extends TopicPartition {
  readonly transactionStartOffset: number;
  readonly lastTimestamp: number;
}

export interface OpenTransactionState {
  readonly transactionalId: string;
  readonly startTimestamp: number;
  readonly timeoutMs: number;
  readonly partitions: readonly (TopicPartition & { readonly transactionStartOffset: number })[];
}

export interface ClusterState extends ReplicationState {
  readonly nowMs: number;
  /** By topic. */
  readonly topicConfigs: ReadonlyMap<string, TopicSettings>;
  /** By broker. */
  readonly brokerConfigs: ReadonlyMap<number, readonly ConfigEntry[]>;
  /** By broker. */
  readonly logDirectories: ReadonlyMap<number, readonly LogDirectoryDescription[]>;
  /** Undefined if they are unknown. */
  readonly reassignments: readonly Reassignment[] | undefined;
  readonly hangingTransactions: readonly HangingTransactionState[];
  /** Those that are open for long, and that their coordinators will end. */
  readonly openTransactions?: readonly OpenTransactionState[];
  /** The dynamic settings of all brokers. Apache Kafka hides the values of Samsa's, which are then empty. */
  readonly clusterConfigs: ReadonlyMap<string, string>;
  /** The eligible leader replicas of the partitions without a leader, by `<topic>-<partition>`. */
  readonly eligibleReplicas?: ReadonlyMap<string, readonly number[]>;
  readonly queues?: readonly CheckedQueue[];
  readonly deadLetterTopics?: readonly DeadLetterTopic[];
  readonly sqlServices?: readonly SqlServiceState[];
  /** The streams applications whose commits keep failing, with the hosts of those instances. */
  readonly stalledApplications?: readonly { readonly id: string; readonly hosts: readonly string[] }[];
  /** The streams applications whose final results wait for an earlier application that has stopped. */
  readonly waitingApplications?: readonly { readonly id: string; readonly writer: string }[];
  /** The committed offsets of streams applications, whose metadata counts late records. */
  readonly applicationOffsets?: ReadonlyMap<string, readonly { readonly topic: string; readonly metadata: string }[]>;
  readonly failedRequests: readonly FailedRequest[];
  /** The subjects for which the cluster has no API. */
  readonly unsupportedSubjects?: readonly string[];
}

/** What runs on the servers beside the brokers. */
export interface ServerWorkloads {
  readonly problems?: readonly OwnedProblem[];
  readonly failedConnectors?: readonly { readonly name: string; readonly reason: string }[];
  readonly failedQueries?: readonly { readonly id: string; readonly reason: string }[];
  readonly tables?: readonly {
    readonly name: string;
    /** In records; null if it is unknown. */
    readonly lag: number | null;
    readonly problem: string | null;
    /** Whether the problem remains until somebody changes something. */
    readonly isRefused: boolean;
  }[];
  readonly failedRequests?: readonly FailedRequest[];
}
