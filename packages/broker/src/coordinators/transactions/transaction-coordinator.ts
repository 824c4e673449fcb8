/**
 * The transaction coordinator of this broker: finds the partition of a transactional id, passes its requests on to that
 * partition's coordinator, and delivers markers to partitions.
 */
import {
  addPartitionsToTransaction,
  type CoordinatorOperation,
  CoordinatorRuntime,
  endTransaction,
  initTransactionalProducerId,
  type RequestContext,
  TransactionCoordinatorState,
  type TransactionPartitions,
  type TransactionRecord,
  type TransactionServices,
  type TransactionSettings,
  toPartitionSet,
  transactionRecordSerde,
} from "@samsa/coordinator";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import type { EndTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import type { InitProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { compression } from "@samsa/protocol/records";
import { ClientStateLimit, totalClientStateSize } from "../../client-state/client-state-limit.ts";
import type { ConnectionSecurity } from "../../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import type { HostedPartition } from "../../partitions/partition.ts";
import { coordinatorTopicReplication } from "../../topics/internal-replication-factor.ts";
import { CoordinatorTopic } from "../coordinator-topic.ts";
import type { GroupCoordinator, GroupCoordinatorOptions } from "../group-coordinator.ts";
import { AddPartitionsToTxnClient } from "./add-partitions-requests.ts";
import { isOnlyHere, syncBeforeCommit } from "./commit-syncs.ts";
import { TransactionMarkerAppender } from "./marker-appender.ts";
import { TransactionMarkerSender } from "./marker-sender.ts";
import { waitForMarkers } from "./marker-wait.ts";
import type { ProducerIdAllocator } from "./producer-ids.ts";
import { TransactionLookup } from "./transaction-lookup.ts";
import { TransactionVerifier } from "./transaction-verifier.ts";

const transactionsTopic = "__transaction_state";

export interface TransactionCoordinatorOptions extends GroupCoordinatorOptions {
  readonly groups: GroupCoordinator;
  readonly producerIds: ProducerIdAllocator;
  /** The connections to other brokers. */
  readonly security: ConnectionSecurity;
}

type Operation<Request, Response> = CoordinatorOperation<
  TransactionCoordinatorState,
  TransactionRecord,
  Request,
  Response
>;

export class TransactionCoordinator {
  readonly topic: CoordinatorTopic;
  readonly markers: TransactionMarkerAppender;
  readonly admission: TransactionVerifier;
  readonly lookup: TransactionLookup;
  readonly limit: ClientStateLimit;
  readonly #brokers: InterBrokerClient;
  readonly #sender: TransactionMarkerSender;
  readonly #runtime: CoordinatorRuntime<TransactionCoordinatorState, TransactionRecord>;
  readonly #options: TransactionCoordinatorOptions;

  constructor(options: TransactionCoordinatorOptions) {
    const { world, config, configuration, controller, partitions, brokerEpoch, groups } = options;
    const { clock, random } = world;
    const logger = world.logger.child("TransactionCoordinator");
    this.#options = options;
    this.#runtime = new CoordinatorRuntime({
      clock,
      random,
      logger,
      serde: transactionRecordSerde(() => partitions.visible.features.level("transaction.version")),
      image: () => partitions.visible,
      compression: () => compression.NONE,
      commitTimeoutMs: () => config.requestTimeoutMs,
      needsCommittedLog: true,
      createState: (services, partition) => new TransactionCoordinatorState(services, this.#servicesOf(partition)),
    });
    this.limit = new ClientStateLimit("transactional-ids", options, () => totalClientStateSize(this.#runtime.states()));
    this.topic = new CoordinatorTopic({
      topic: transactionsTopic,
      logger,
      controller,
      partitions,
      requestTimeoutMs: config.requestTimeoutMs,
      nodeId: config.nodeId,
      brokerEpoch,
      coordinators: {
        begin: (partition, log) => this.#runtime.begin(partition, log),
        end: (partition) => this.#runtime.end(partition),
        metadataChanged: () => {
          this.#brokers.metadataChanged();
          this.#runtime.metadataChanged();
        },
      },
      settings: () => {
        const { replicationFactor, configs } = coordinatorTopicReplication("transaction.state.log", {
          config,
          configuration,
          partitions,
        });
        return {
          partitions: configuration.current.number("transaction.state.log.num.partitions"),
          replicationFactor,
          configs: { ...topicConfigs(configuration.current), ...configs },
        };
      },
    });
    const image = () => partitions.visible;
    const { nodeId } = config;
    this.#brokers = new InterBrokerClient(world, config, {
      subject: "transactions",
      image,
      security: options.security,
    });
    const together = { nodeId, clock, logger, brokers: this.#brokers };
    const coordinator = new AddPartitionsToTxnClient({
      ...together,
      coordinatorOf: (transactionalId) => this.topic.leaderOf(transactionalId),
      local: this,
    });
    this.lookup = new TransactionLookup({ ...together, startedMs: clock.nowMs(), image, local: this, coordinator });
    this.admission = new TransactionVerifier({
      clock,
      coordinator,
      leaderEpochOf: ({ topic, partition }) => partitions.get(topic, partition)?.leaderEpoch,
      settings: () => ({
        isVerified: configuration.current.boolean("transaction.partition.verification.enable"),
        waitMsMax: configuration.current.number("add.partitions.to.txn.retry.backoff.max.ms"),
        retryDelayMsMax: configuration.current.number("add.partitions.to.txn.retry.backoff.ms"),
      }),
    });
    this.markers = new TransactionMarkerAppender({ clock, partitions, groups, admission: this.admission });
    this.#sender = new TransactionMarkerSender({ ...together, image, appender: this.markers });
  }

  /**
   * Runs the operation at the transactional id's coordinator. If it is refused, or the coordinator is not here, the
   * response has the error.
   */
  run<Request, Response>(
    transactionalId: string,
    operation: Operation<Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    // Every broker refuses an empty id, whether it coordinates it or not.
    if (transactionalId === "") return Promise.resolve(operation.refuse(request, errorCode.INVALID_REQUEST, context));
    return this.#runtime.run(this.topic.partitionOf(transactionalId), operation, request, context);
  }

  /** Runs the operation at each partition that is coordinated here, for lists. */
  runAll<Request, Response>(
    operation: Operation<Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response[]> {
    return this.#runtime.runAll(operation, request, context);
  }

  /** A new transactional id may need a producer id, and the coordinator's state machine cannot wait for one. */
  async initProducerId(transactionalId: string, request: InitProducerIdRequest, context: RequestContext) {
    await this.#options.producerIds.ready();
    const state = this.#runtime.stateOf(this.topic.partitionOf(transactionalId));
    const isNew = state !== undefined && state.get(transactionalId) === undefined;
    if (isNew && !this.limit.admit(context))
      return initTransactionalProducerId.refuse(request, errorCode.COORDINATOR_NOT_AVAILABLE, context);
    return this.run(transactionalId, initTransactionalProducerId, request, context);
  }

  /** Resolves with an error code. The producer's previous transaction may still be ending, and is waited for. */
  async addPartitions(request: TransactionPartitions, context: RequestContext): Promise<number> {
    const { transactionalId } = request;
    const { world, configuration } = this.#options;
    const state = this.#runtime.stateOf(this.topic.partitionOf(transactionalId));
    const waitMsMax = configuration.current.number("add.partitions.to.txn.retry.backoff.max.ms");
    const waiting = state && waitForMarkers(world.clock, state, transactionalId, waitMsMax);
    if (waiting !== undefined) await waiting;
    return this.run(transactionalId, addPartitionsToTransaction, request, context);
  }

  /** Whether the transaction's records in this partition may be acknowledged without a sync. */
  isSyncedAtCommit(transactionalId: string, partition: HostedPartition): boolean {
    return isOnlyHere(partition) && this.#isOnlyHere(this.topic.partitionOf(transactionalId));
  }

  /** Commits or aborts a transaction. */
  async end(request: EndTxnRequest, context: RequestContext) {
    const { transactionalId, committed } = request;
    const transaction = this.#runtime.stateOf(this.topic.partitionOf(transactionalId))?.get(transactionalId);
    const needsSync = committed && transaction?.status === "Ongoing";
    if (needsSync && !(await syncBeforeCommit(this.#options.partitions, transaction.partitions)))
      return endTransaction.refuse(request, errorCode.COORDINATOR_NOT_AVAILABLE, context);
    return this.run(transactionalId, endTransaction, request, context);
  }

  #isOnlyHere(partition: number | undefined): boolean {
    return partition !== undefined && isOnlyHere(this.#options.partitions.get(transactionsTopic, partition));
  }

  /** Resolves when no request to another broker is pending. */
  async close(): Promise<void> {
    this.#runtime.close();
    await this.#brokers.close();
  }

  #servicesOf(partition: number): TransactionServices {
    const { configuration, producerIds, partitions } = this.#options;
    // This coordinator's epoch. Partitions refuse its markers once they have seen those of a newer one.
    const coordinatorEpoch = this.topic.epochOf(partition) ?? 0;
    return {
      settings: () => transactionSettings(configuration.current),
      nextProducerId: () => producerIds.take(),
      isSyncedAtCommit: (at) => this.#isOnlyHere(partition) && isOnlyHere(partitions.get(at.topic, at.partition)),
      openPartitions: ({ producerId, producerEpoch }) =>
        toPartitionSet(
          [...partitions.all()]
            .filter(({ log }) => log.hasOpenTransaction(producerId, producerEpoch))
            .map(({ topic, index }) => ({ name: topic, partitions: [index] })),
        ),
      writeMarker: (marker, at, done) => this.#sender.send({ ...marker, coordinatorEpoch }, at, done),
    };
  }
}

function topicConfigs(broker: BrokerConfig): Readonly<Record<string, string>> {
  return {
    "cleanup.policy": "compact",
    "compression.type": "uncompressed",
    "segment.bytes": String(broker.number("transaction.state.log.segment.bytes")),
    "unclean.leader.election.enable": "false",
  };
}

function transactionSettings(broker: BrokerConfig): TransactionSettings {
  return {
    timeoutCheckIntervalMs: broker.number("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
    expirationMs: broker.number("transactional.id.expiration.ms"),
    expirationCheckIntervalMs: broker.number("transaction.remove.expired.transaction.cleanup.interval.ms"),
  };
}
