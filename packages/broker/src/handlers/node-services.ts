/** The parts of the node that request handlers use, put together in `create-services.ts`. */

import type { BrokerHealth } from "@samsa/client/connections";
import type { ShareGroupRequests } from "@samsa/coordinator";
import type { World } from "@samsa/env";
import type { ProducerBudget } from "@samsa/log";
import type { ControllerRequests, MetadataRecord } from "@samsa/metadata";
import type { RaftClient } from "@samsa/raft";
import type { TopicRecoveryService } from "@samsa/tiered";
import type { AuditTrail } from "../audit/audit-trail.ts";
import type { Authorizer } from "../authorization/authorizer.ts";
import type { ClientStateLimit } from "../client-state/client-state-limit.ts";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { QuorumAdministration } from "../controller-channel/quorum-administration.ts";
import type { GroupCoordinator } from "../coordinators/group-coordinator.ts";
import type { ShareCoordinator } from "../coordinators/share-states/share-coordinator.ts";
import type { HangingTransactions } from "../coordinators/transactions/hanging-transactions.ts";
import type { ProducerIdAllocator } from "../coordinators/transactions/producer-ids.ts";
import type { TransactionCoordinator } from "../coordinators/transactions/transaction-coordinator.ts";
import type { DelayedFetches } from "../fetching/delayed-fetches.ts";
import type { FetchSessions } from "../fetching/sessions/fetch-sessions.ts";
import type { UnsentFetchBytes } from "../fetching/unsent-fetch-bytes.ts";
import type { OauthTokenValidators } from "../logins/tokens/token-checks.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import type { ReplicationService } from "../replication/replication.ts";
import type { LeaderSharePartitions } from "../share-groups/share-groups.ts";
import type { ClientMetrics } from "../telemetry/client-metrics.ts";
import type { NodeCertificates } from "../tls/node-tls.ts";
import type { AutoTopicCreator } from "../topics/auto-creation.ts";
import type { BackupRetentionHolds } from "../topics/backup-holds.ts";
import type { StreamsInternalTopicCreator } from "../topics/streams-internal-topic-creator.ts";
import type { ListenerRole } from "./client-connection.ts";
import type { RequestHandler } from "./handler.ts";

export interface NodeServices {
  readonly world: World;
  readonly config: NodeConfig;
  /** `config` with the dynamic configuration applied. */
  readonly configuration: EffectiveConfiguration;
  readonly clusterId: string;
  /** Handlers use `connection.allows` instead, which calls it. */
  readonly authorizer: Authorizer;
  readonly audit: AuditTrail;
  readonly tls: NodeCertificates;
  readonly tokenChecks: OauthTokenValidators;
  readonly raft: RaftClient<MetadataRecord>;
  readonly controller: ControllerRequests;
  /** Notifies this node's own controller; only on a controller's listener. */
  readonly heartbeatConnectionClosed?: (brokerId: number) => void;
  /** Administration of the quorum: by the node's own replica or by the leader, as with `controller`. */
  readonly quorum: QuorumAdministration;
  readonly partitions: HostedPartitions;
  readonly replication: ReplicationService;
  readonly parkedFetches: DelayedFetches;
  readonly unsentFetchBytes: UnsentFetchBytes;
  readonly fetchSessions: FetchSessions;
  readonly shareGroups: LeaderSharePartitions;
  /** Metrics that clients push. */
  readonly clientMetrics: ClientMetrics;
  readonly producerIds: ProducerIdAllocator;
  readonly producerBudget: ProducerBudget;
  readonly producerLimit: ClientStateLimit;
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  readonly hangingTransactions: Pick<HangingTransactions, "endedCount">;
  /** Coordinates some share partitions; its `states` reaches those of all. */
  readonly shareCoordinator: ShareCoordinator;
  /** Requests of the share group coordinator to other parts of the node. */
  readonly shareGroupRequests: ShareGroupRequests;
  /** Undefined without remote storage. */
  readonly recoveries: TopicRecoveryService | undefined;
  readonly backupHolds: BackupRetentionHolds;
  readonly health: () => BrokerHealth;
  readonly autoCreation: AutoTopicCreator;
  readonly applicationTopics: StreamsInternalTopicCreator;
  /** The handlers of each kind of listener, by API key. */
  readonly handlers: Readonly<Record<ListenerRole, ReadonlyMap<number, RequestHandler>>>;
  /** A random live broker, to which clients may send requests for the controller; -1 if none is alive. */
  randomAliveBrokerId(): number;
}
