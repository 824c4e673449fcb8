/** Combines the parts of a node into the services of request handlers. */

import { ShareGroupRequests } from "@samsa/coordinator";
import { scaledBudget, type World } from "@samsa/env";
import type { ControllerRequests, MetadataRecord } from "@samsa/metadata";
import { usesSasl } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import type { RaftClient } from "@samsa/raft";
import type { TopicRecoveryService } from "@samsa/tiered";
import { AuditTrail } from "../../audit/audit-trail.ts";
import { ClientStateLimit } from "../../client-state/client-state-limit.ts";
import type { EffectiveConfiguration } from "../../configuration/effective-configuration.ts";
import type { RequestListener } from "../../connections/request-listener.ts";
import type { QuorumAdministration } from "../../controller-channel/quorum-administration.ts";
import { GroupCoordinator } from "../../coordinators/group-coordinator.ts";
import { ShareCoordinator } from "../../coordinators/share-states/share-coordinator.ts";
import { HangingTransactions } from "../../coordinators/transactions/hanging-transactions.ts";
import { ProducerIdAllocator } from "../../coordinators/transactions/producer-ids.ts";
import { TransactionCoordinator } from "../../coordinators/transactions/transaction-coordinator.ts";
import { DelayedFetches } from "../../fetching/delayed-fetches.ts";
import { FetchSessions } from "../../fetching/sessions/fetch-sessions.ts";
import { UnsentFetchBytes } from "../../fetching/unsent-fetch-bytes.ts";
import { handlersByListenerRole } from "../../handlers/handler-tables.ts";
import type { NodeServices } from "../../handlers/node-services.ts";
import { fetchBytesUnsentMax } from "../../limits.ts";
import { effectiveListenerSaslConfig } from "../../logins/login-conversation.ts";
import { OauthTokenValidators, tokenSettingsWarnings } from "../../logins/tokens/token-checks.ts";
import type { HostedPartitions } from "../../partitions/partitions.ts";
import type { ReplicationService } from "../../replication/replication.ts";
import { LeaderSharePartitions, type LeaderSharePartitionsOptions } from "../../share-groups/share-groups.ts";
import { ClientMetrics } from "../../telemetry/client-metrics.ts";
import { AutoTopicCreator } from "../../topics/auto-creation.ts";
import { BackupRetentionHolds } from "../../topics/backup-holds.ts";
import { StreamsInternalTopicCreator } from "../../topics/streams-internal-topic-creator.ts";
import type { NodeStartupContext } from "./node-startup.ts";

export interface NodeServiceDependencies {
  readonly configuration: EffectiveConfiguration;
  readonly listeners: readonly RequestListener[];
  readonly raft: RaftClient<MetadataRecord>;
  readonly controller: ControllerRequests;
  readonly quorum: QuorumAdministration;
  readonly partitions: HostedPartitions;
  readonly replication: ReplicationService;
  readonly brokerEpoch: () => number;
  readonly recoveries: TopicRecoveryService | undefined;
  readonly producerBudget: NodeServices["producerBudget"];
  readonly health: () => Omit<ReturnType<NodeServices["health"]>, "clientState" | "endedTransactions">;
}

export function createNodeServices(startup: NodeStartupContext, parts: NodeServiceDependencies): NodeServices {
  const { world, options } = startup;
  const { config, clusterId, authorizer, interNodeSecurity, tls } = options;
  const { configuration, listeners, raft, controller, quorum, partitions, replication, brokerEpoch, recoveries } =
    parts;
  const { clock, random } = world;
  const coordinated = { world, config, configuration, controller, partitions, brokerEpoch };
  const groups = new GroupCoordinator(coordinated);
  const shareCoordinator = new ShareCoordinator({ ...coordinated, security: interNodeSecurity.atBrokers });
  const producerIds = new ProducerIdAllocator({ controller, brokerId: config.nodeId, brokerEpoch });
  const transactions = new TransactionCoordinator({
    ...coordinated,
    groups,
    producerIds,
    security: interNodeSecurity.atBrokers,
  });
  const hangingTransactions = new HangingTransactions(world, { configuration, partitions, transactions });
  startup.closeWith(async () => hangingTransactions.close());
  const { producerBudget } = parts;
  const producerLimit = new ClientStateLimit("producers", coordinated, () => producerBudget);
  const limits = [producerLimit, transactions.limit, groups.limit];
  const backupHolds = new BackupRetentionHolds(clock, partitions);
  startup.closeWith(async () => backupHolds.close());
  const audit = new AuditTrail(config.properties, {
    world,
    nodeId: config.nodeId,
    partitions,
    brokers: shareCoordinator.brokers,
    controller,
  });
  startup.closeWith(async () => audit.close());
  return {
    world,
    config,
    configuration,
    clusterId,
    authorizer,
    audit,
    tls,
    tokenChecks: openTokenChecks(startup, configuration),
    raft,
    controller,
    quorum,
    partitions,
    replication,
    recoveries,
    backupHolds,
    health: () => ({
      ...parts.health(),
      clientState: limits.map(({ usage }) => usage),
      endedTransactions: hangingTransactions.recentlyEnded,
      missingInternalTopics: [groups, transactions, shareCoordinator].flatMap(({ topic }) => topic.missing ?? []),
    }),
    groups,
    transactions,
    hangingTransactions,
    producerBudget,
    producerLimit,
    shareCoordinator,
    shareGroups: openShareGroups(startup, {
      world,
      partitions,
      configuration,
      store: shareCoordinator.states,
      deadLetters: { nodeId: config.nodeId, brokers: shareCoordinator.brokers, controller },
    }),
    clientMetrics: new ClientMetrics({
      clock,
      random,
      configurations: () => partitions.visible.configurations,
      bytesMax: () => configuration.current.number("telemetry.max.bytes"),
    }),
    shareGroupRequests: new ShareGroupRequests(groups, shareCoordinator.states),
    producerIds,
    parkedFetches: new DelayedFetches(clock),
    unsentFetchBytes: new UnsentFetchBytes({
      clock,
      readers: listeners,
      bytesMax: scaledBudget(world, fetchBytesUnsentMax),
    }),
    fetchSessions: new FetchSessions({
      clock,
      random,
      slots: config.fetch.sessionCacheSlots,
      permissions: () => authorizer.acls,
    }),
    autoCreation: new AutoTopicCreator({
      controller,
      config,
      audit,
      logger: world.logger.child("AutoCreation"),
    }),
    applicationTopics: new StreamsInternalTopicCreator({
      clock,
      logger: world.logger.child("ApplicationTopics"),
      controller,
      requestTimeoutMs: config.requestTimeoutMs,
    }),
    handlers: handlersByListenerRole,
    randomAliveBrokerId: () => randomAliveBrokerId(partitions.visible, random),
  };
}

function openShareGroups(startup: NodeStartupContext, options: LeaderSharePartitionsOptions): LeaderSharePartitions {
  const groups = new LeaderSharePartitions(options);
  startup.closeWith(async () => groups.close());
  return groups;
}

/** Loads the keys now, so that they are available for the first login, and a wrong address is logged at the start. */
function openTokenChecks(startup: NodeStartupContext, configuration: EffectiveConfiguration): OauthTokenValidators {
  const { listeners, readTokenKeys = noTokenKeys } = startup.options.config;
  const checks = new OauthTokenValidators(startup.world, readTokenKeys);
  startup.closeWith(async () => checks.close());
  for (const { name, securityProtocol } of listeners) {
    const tokens = usesSasl(securityProtocol)
      ? effectiveListenerSaslConfig(configuration.current, name).tokens
      : undefined;
    if (tokens === undefined) continue;
    checks.checkBy(tokens);
    for (const warning of tokenSettingsWarnings(tokens)) startup.world.logger.warn(`Listener ${name}: ${warning}`);
  }
  return checks;
}

async function noTokenKeys(): Promise<never> {
  throw new Error("the JWKS cannot be loaded, because this node was created without an HTTP client");
}

function randomAliveBrokerId(image: MetadataImage, random: World["random"]): number {
  const alive = image.cluster.aliveBrokers();
  return alive[random.integer(Math.max(1, alive.length))]?.id ?? -1;
}
