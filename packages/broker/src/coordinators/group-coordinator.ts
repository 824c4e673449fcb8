/**
 * The group coordinator of this broker: finds the partition of a group and passes its requests on to that partition's
 * coordinator.
 */
import {
  type CoordinatorOperation,
  CoordinatorRuntime,
  GroupCoordinatorState,
  type GroupRecord,
  groupRecordSerde,
  type ProducerIdAndEpoch,
  type RequestContext,
} from "@samsa/coordinator";
import type { World } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import { compression } from "@samsa/protocol/records";
import { ClientStateLimit, totalClientStateSize } from "../client-state/client-state-limit.ts";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import { internalReplicationFactor } from "../topics/internal-replication-factor.ts";
import { CoordinatorTopic } from "./coordinator-topic.ts";
import { readGroupSettings } from "./group-settings.ts";

const offsetsTopic = "__consumer_offsets";

export interface GroupCoordinatorOptions {
  readonly world: World;
  readonly config: NodeConfig;
  readonly configuration: EffectiveConfiguration;
  readonly controller: ControllerRequests;
  readonly partitions: HostedPartitions;
  /** The broker epoch of this start's registration; -1 before it. */
  readonly brokerEpoch: () => number;
}

export class GroupCoordinator {
  readonly topic: CoordinatorTopic;
  readonly limit: ClientStateLimit;
  readonly #runtime: CoordinatorRuntime<GroupCoordinatorState, GroupRecord>;

  constructor({ world, config, configuration, controller, partitions, brokerEpoch }: GroupCoordinatorOptions) {
    const { clock, random } = world;
    const logger = world.logger.child("GroupCoordinator");
    const settings = () => readGroupSettings(configuration.current, partitions.visible.configurations);
    this.#runtime = new CoordinatorRuntime({
      clock,
      random,
      logger,
      serde: groupRecordSerde,
      image: () => partitions.visible,
      compression: () => compressionTypeFromId(configuration.current.number("offsets.topic.compression.codec")),
      commitTimeoutMs: () => configuration.current.number("offsets.commit.timeout.ms"),
      needsCommittedLog: false,
      createState: (services) => new GroupCoordinatorState(services, settings),
    });
    this.limit = new ClientStateLimit("groups", { world, config }, () => totalClientStateSize(this.states()));
    this.topic = new CoordinatorTopic({
      topic: offsetsTopic,
      logger,
      controller,
      partitions,
      nodeId: config.nodeId,
      brokerEpoch,
      requestTimeoutMs: config.requestTimeoutMs,
      coordinators: this.#runtime,
      settings: () => ({
        partitions: configuration.current.number("offsets.topic.num.partitions"),
        replicationFactor: internalReplicationFactor("offsets.topic.replication.factor", {
          config,
          configuration,
          partitions,
        }),
        configs: {
          "cleanup.policy": "compact",
          "compression.type": "producer",
          "segment.bytes": String(configuration.current.number("offsets.topic.segment.bytes")),
        },
      }),
    });
  }

  /**
   * Runs the operation at the group's coordinator. If it is refused, or the coordinator is not here, the response has
   * the error.
   */
  run<Request, Response>(
    groupId: string,
    operation: CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    const partition = this.topic.partitionOf(groupId);
    const isNew = operation.createsGroup && this.#runtime.stateOf(partition)?.groups.has(groupId) === false;
    if (isNew && !this.limit.admit(context))
      return Promise.resolve(operation.refuse(request, errorCode.COORDINATOR_NOT_AVAILABLE, context));
    return this.#runtime.run(partition, operation, request, context);
  }

  /**
   * Like `run`, for operations that need a group id; only offsets may be stored without one. Every broker refuses an
   * empty id, whether it coordinates the group or not.
   */
  runNamed<Request, Response>(
    groupId: string,
    operation: CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    if (groupId === "") return Promise.resolve(operation.refuse(request, errorCode.INVALID_GROUP_ID, context));
    return this.run(groupId, operation, request, context);
  }

  /** Runs the operation at each partition that is coordinated here, for lists. */
  runAll<Request, Response>(
    operation: CoordinatorOperation<GroupCoordinatorState, GroupRecord, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response[]> {
    return this.#runtime.runAll(operation, request, context);
  }

  /** The state of each partition that is coordinated here. */
  states(): IterableIterator<GroupCoordinatorState> {
    return this.#runtime.states();
  }

  /** A marker was written to a partition of `__consumer_offsets`. Call the returned function when it is committed. */
  markerWritten(partition: number, producer: ProducerIdAndEpoch, isCommitted: boolean): () => void {
    return this.#runtime.markerWritten(partition, producer, isCommitted);
  }

  close(): void {
    this.#runtime.close();
  }
}

/** The codec with Kafka's number `code`. An unknown number means no compression. */
export function compressionTypeFromId(code: number): (typeof compression)[keyof typeof compression] {
  return Object.values(compression).find((codec) => codec === code) ?? compression.NONE;
}
