/**
 * The share coordinator of this broker: finds the partition of `__share_group_state` that has the state of a share
 * partition, and passes requests on to its coordinator. `states` reaches the coordinators of all brokers.
 */
import {
  type CoordinatorOperation,
  CoordinatorRuntime,
  type RequestContext,
  ShareCoordinatorState,
  type SharePartitionKey,
  type ShareStateRecord,
  type ShareStateStore,
  shareCoordinatorKey,
  shareStateRecordSerde,
} from "@samsa/coordinator";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import type { ConnectionSecurity } from "../../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { coordinatorTopicReplication } from "../../topics/internal-replication-factor.ts";
import { CoordinatorTopic } from "../coordinator-topic.ts";
import { compressionTypeFromId, type GroupCoordinatorOptions } from "../group-coordinator.ts";
import { ShareStateClient } from "./share-state-requests.ts";

const shareStateTopic = "__share_group_state";

export interface ShareCoordinatorOptions extends GroupCoordinatorOptions {
  /** The connections to other brokers. */
  readonly security: ConnectionSecurity;
}

export class ShareCoordinator {
  readonly topic: CoordinatorTopic;
  readonly states: ShareStateStore;
  readonly #requests: ShareStateClient;
  readonly brokers: InterBrokerClient;
  readonly #runtime: CoordinatorRuntime<ShareCoordinatorState, ShareStateRecord>;
  readonly #options: ShareCoordinatorOptions;

  constructor(options: ShareCoordinatorOptions) {
    const { world, config, configuration, controller, partitions, brokerEpoch, security } = options;
    const { clock, random } = world;
    const { nodeId, requestTimeoutMs } = config;
    const logger = world.logger.child("ShareCoordinator");
    const image = () => partitions.visible;
    this.#options = options;
    this.#runtime = new CoordinatorRuntime({
      clock,
      random,
      logger,
      image,
      serde: shareStateRecordSerde,
      compression: () =>
        compressionTypeFromId(configuration.current.number("share.coordinator.state.topic.compression.codec")),
      commitTimeoutMs: () => configuration.current.number("share.coordinator.write.timeout.ms"),
      // Partition leaders continue from the state that they have read, and what lies before a snapshot is deleted for
      // good.
      needsCommittedLog: true,
      createState: (services, partition) =>
        new ShareCoordinatorState(services, {
          settings: () => stateSettings(configuration.current),
          deleteRecordsBefore: (offset) => void this.#deleteRecords(partition, offset),
        }),
    });
    this.topic = new CoordinatorTopic({
      topic: shareStateTopic,
      logger,
      controller,
      partitions,
      nodeId,
      brokerEpoch,
      requestTimeoutMs,
      coordinators: {
        begin: (partition, log) => this.#runtime.begin(partition, log),
        end: (partition) => this.#runtime.end(partition),
        metadataChanged: () => {
          this.brokers.metadataChanged();
          this.#runtime.metadataChanged();
        },
      },
      settings: () => {
        const { replicationFactor, configs } = coordinatorTopicReplication("share.coordinator.state.topic", options);
        return {
          partitions: configuration.current.number("share.coordinator.state.topic.num.partitions"),
          replicationFactor,
          configs: { ...topicConfigs(configuration.current), ...configs },
        };
      },
    });
    this.brokers = new InterBrokerClient(world, config, { image, security, subject: "share-groups" });
    this.#requests = new ShareStateClient({
      world,
      nodeId,
      logger,
      image,
      brokers: this.brokers,
      topic: this.topic,
      run: (operation, request, context) => this.run(operation, request, context),
    });
    this.states = this.#requests;
  }

  /**
   * Runs the operation at the share partition's coordinator on this broker. If it is refused, or the coordinator is not
   * here, the response has the error.
   */
  run<Request extends SharePartitionKey, Response>(
    operation: CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    return this.#runtime.run(this.topic.partitionOf(shareCoordinatorKey(request)), operation, request, context);
  }

  /** Resolves when no request to another broker is pending. */
  async close(): Promise<void> {
    this.#requests.close();
    this.#runtime.close();
    await this.brokers.close();
  }

  async #deleteRecords(index: number, offset: number): Promise<void> {
    const partition = this.#options.partitions.get(shareStateTopic, index);
    if (partition?.checkLeader(-1) !== errorCode.NONE || offset <= partition.log.logStartOffset) return;
    try {
      await partition.log.incrementLogStartOffset(offset);
    } catch {
      // The log has failed and logged the reason.
    }
  }
}

function topicConfigs(broker: BrokerConfig): Readonly<Record<string, string>> {
  return {
    "cleanup.policy": "delete",
    "compression.type": "producer",
    "retention.ms": "-1",
    "segment.bytes": String(broker.number("share.coordinator.state.topic.segment.bytes")),
  };
}

function stateSettings(broker: BrokerConfig) {
  return {
    updatesPerSnapshot: broker.number("share.coordinator.snapshot.update.records.per.snapshot"),
    coldSnapshotIntervalMs: broker.number("share.coordinator.cold.partition.snapshot.interval.ms"),
    pruneIntervalMs: broker.number("share.coordinator.state.topic.prune.interval.ms"),
  };
}
