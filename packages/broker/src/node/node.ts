/**
 * One node, composed of its packages: logs, consensus, metadata, controller, broker, listeners.
 *
 * It starts in Kafka's order: it checks that no other node uses its id, binds listeners (requests wait) and locks
 * directories. From then on the node follows the metadata log, and as a controller votes and serves the others, while
 * its logs are still loading. When there is a leader and the metadata has arrived, controller and broker register, the
 * broker catches up and is unfenced, and clients are served. It stops in the reverse order: the broker gives up its
 * leaderships, waiting fetches get their responses, connections close, the metadata log is closed, logs are flushed and
 * checkpointed.
 *
 * Every node has the same parts. A role only changes what is registered and which listeners there are: without the
 * broker role it hosts no partitions, without the controller role it is never the active controller.
 *
 * Invariants: `start` and `stop` run once; after a failed start everything that was opened is closed; `stopped`
 * resolves once.
 */

import assert from "node:assert";
import { describeServersApi, type PeerServerRequest } from "@samsa/client/connections";
import {
  type BufferPool,
  createBufferPool,
  scaledBudget,
  type TlsListenerOptions,
  toError,
  type World,
} from "@samsa/env";
import { readMetaProperties, type SegmentDescription } from "@samsa/log";
import { readAuthorizerSettings } from "@samsa/metadata/configuration";
import type { CreateTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import type { CreateTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import type { AuditEvent } from "../audit/audit-event.ts";
import { AuditLog } from "../authorization/audit-log.ts";
import { type Authorizer, allowAllAuthorizer } from "../authorization/authorizer.ts";
import { StandardAuthorizer } from "../authorization/standard-authorizer.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import { validateNodeConfig } from "../configuration/node-config-check.ts";
import { NodeStartError } from "../configuration/node-start-error.ts";
import type { FaultInjector } from "../faults/fault-injector.ts";
import { bufferPoolIdleBytesMax, bufferRegionBytes, shutdownDrainTimeoutMs } from "../limits.ts";
import type { ProcessMetrics } from "../metrics/families/node-families.ts";
import { NodeMetrics } from "../metrics/node-metrics.ts";
import { notReadyReasons, otherBrokersBehindReasons, replicasOutOfSyncReasons } from "../metrics/readiness.ts";
import type { RemoteLogSummary } from "../partitions/partition.ts";
import type { TableTopicRegistry } from "../topics/table-topic-registry.ts";
import { type NodeComponents, openNode } from "./node-parts.ts";
import {
  inspectAcquiredRecords,
  inspectNode,
  inspectRemoteSegments,
  inspectSegments,
  type NodeInspection,
} from "./node-view.ts";

export interface NodeListener {
  readonly name: string;
  readonly host: string;
  /** The bound port, also if the configured one is 0. */
  readonly port: number;
  /** The address to which clients or other nodes connect. */
  readonly advertised: { readonly host: string; readonly port: number };
}

export interface KafkaNode {
  /** Empty until `start` has bound them. */
  readonly listeners: readonly NodeListener[];
  /** Resolves when the broker is unfenced and serves clients; on failure everything is closed again. */
  start(): Promise<void>;
  /**
   * In Kafka's order: responds to fetches, closes connections, flushes logs, writes checkpoints. A start in progress is
   * aborted and rejects. Idempotent.
   */
  stop(): Promise<void>;
  /** Resolves when the node has stopped: with the error if it stopped itself because of one. */
  readonly stopped: Promise<Error | undefined>;
  /** Creates topics as for a client, and resolves when their partitions can be used. Requires a running node. */
  createTopics(request: CreateTopicsRequest): Promise<CreateTopicsResponse>;
  /** Adds the change of a sidecar server to the audit trail. */
  recordChange(event: AuditEvent): void;
  /** The current state of the node; undefined unless it runs. */
  inspect(): NodeInspection | undefined;
  /** Metrics in Prometheus' text format, in chunks; undefined unless the node runs. */
  metrics(process: ProcessMetrics): AsyncIterable<string> | undefined;
  /** The metrics that clients push (KIP-714), in the same format. */
  clientMetrics(): AsyncIterable<string> | undefined;
  /**
   * Why clients cannot use the node now; empty if it is ready. With `caughtUp` its replicas must be in sync, too, until
   * a call has found that once: a follower that is slow later must not take its node out of service.
   */
  reasonsAgainstReadiness(options?: {
    readonly caughtUp?: boolean;
    readonly othersInSync?: boolean;
  }): readonly string[];
  /** The segments of the topic's partitions on this node, by partition index; empty unless the node runs. */
  inspectSegments(topic: string): Promise<ReadonlyMap<number, readonly SegmentDescription[]>>;
  /** What remote storage has of the topic's partitions on this node, by partition index; empty unless the node runs. */
  inspectStored(topic: string): ReadonlyMap<number, RemoteLogSummary>;
  /**
   * The number of records that members of a share group are working on, in each of the topic's partitions that this
   * node leads, by partition index; empty unless the node runs.
   */
  inspectAcquired(groupId: string, topic: string): ReadonlyMap<number, number>;
  /** The topics that are tables. Requires a running node. */
  readonly tables: Pick<TableTopicRegistry, "follow" | "written">;
  /**
   * Returns the certificate of a listener, for a sidecar server; `renewed` gets each later one. Undefined if the
   * listener does not use TLS, or if the node does not run.
   */
  shareCertificate(
    listener: string,
    renewed: (certificate: TlsListenerOptions) => void,
  ): TlsListenerOptions | undefined;
  /** Resolves to undefined if the broker cannot be reached, or if its server has no response. */
  requestServerOf(brokerId: number, request: PeerServerRequest): Promise<string | undefined>;
}

export interface NodeOptions {
  /** The pool for frame and read buffers; by default the node creates one. */
  readonly pool?: BufferPool;
  /** Defaults to the configured authorizer. */
  readonly authorizer?: Authorizer;
  readonly faults?: FaultInjector;
}

/** Rejects with `NodeStartError` if the configuration cannot be served or the metadata directory is not formatted. */
export async function createNode(world: World, config: NodeConfig, options: NodeOptions = {}): Promise<KafkaNode> {
  validateNodeConfig(config);
  const directory = config.metadataLogDirectory;
  const properties = await readMetaProperties(world, directory);
  if (properties === undefined) {
    throw new NodeStartError(`No meta.properties in ${directory}: the directory must be formatted first`);
  }
  if (properties.nodeId !== config.nodeId) {
    throw new NodeStartError(
      `node.id is ${config.nodeId}, but ${directory} was formatted for node ${properties.nodeId}`,
    );
  }
  const pool =
    options.pool ??
    createBufferPool({
      bytesMax: scaledBudget(world, bufferPoolIdleBytesMax),
      regionBytes: scaledBudget(world, bufferRegionBytes),
    });
  const authorizer = options.authorizer ?? configuredAuthorizer(world, config);
  return new RunningNode(world, { config, pool, authorizer, faults: options.faults, clusterId: properties.clusterId });
}

function configuredAuthorizer(world: World, { properties }: NodeConfig): Authorizer {
  const settings = readAuthorizerSettings(properties);
  return settings === undefined ? allowAllAuthorizer : new StandardAuthorizer(settings, new AuditLog(world));
}

/** Has error messages, and -1 for defaults. */
const createTopicsVersion = 7;

interface NodeIdentity {
  readonly config: NodeConfig;
  readonly pool: BufferPool;
  readonly authorizer: Authorizer;
  readonly faults: FaultInjector | undefined;
  readonly clusterId: string;
}

class RunningNode implements KafkaNode {
  readonly stopped: Promise<Error | undefined>;
  readonly #world: World;
  readonly #identity: NodeIdentity;
  readonly #settleStopped: (error: Error | undefined) => void;
  #parts: NodeComponents | undefined;
  /** Created when metrics are first requested. */
  #watched: NodeMetrics | undefined;
  #starting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #fault: Error | undefined;
  #hasCaughtUp = false;
  readonly #abort = Promise.withResolvers<never>();

  constructor(world: World, identity: NodeIdentity) {
    this.#world = world;
    this.#identity = identity;
    const stopped = Promise.withResolvers<Error | undefined>();
    this.stopped = stopped.promise;
    this.#settleStopped = stopped.resolve;
    this.#abort.promise.catch(() => {});
  }

  get listeners(): readonly NodeListener[] {
    const { listeners = [], advertised = [] } = this.#parts ?? {};
    return listeners.map(({ config: { name, host }, port }) => {
      const published = advertised.find((each) => each.name === name);
      return { name, host, port, advertised: { host: published?.host ?? host, port: published?.port ?? port } };
    });
  }

  start(): Promise<void> {
    assert(this.#starting === undefined && this.#stopping === undefined, "a node can only be started once");
    this.#starting = this.#startOnce();
    return this.#starting;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stopOnce();
    return this.#stopping;
  }

  async createTopics(request: CreateTopicsRequest): Promise<CreateTopicsResponse> {
    const services = this.#parts?.services;
    assert(services !== undefined, "topics can only be created while the node is running");
    const response = await services.controller.createTopics(request, { apiVersion: createTopicsVersion });
    await services.partitions.settled();
    return response;
  }

  recordChange(event: AuditEvent): void {
    this.#parts?.services?.audit.record(event);
  }

  inspect(): NodeInspection | undefined {
    const parts = this.#parts;
    if (parts?.services === undefined) return undefined;
    const connections = parts.listeners.reduce((count, listener) => count + listener.connectionCount, 0);
    return inspectNode(parts.services, this.#identity.pool, connections);
  }

  metrics(process: ProcessMetrics): AsyncIterable<string> | undefined {
    return this.#watch()?.write(process);
  }

  clientMetrics(): AsyncIterable<string> | undefined {
    return this.#watch()?.writeClients();
  }

  #watch(): NodeMetrics | undefined {
    if (this.#parts === undefined || this.#stopping !== undefined) return undefined;
    this.#watched ??= new NodeMetrics(this.#world, this.#parts);
    return this.#watched;
  }

  reasonsAgainstReadiness({ caughtUp = false, othersInSync = false } = {}): readonly string[] {
    if (this.#stopping !== undefined) return ["The node is shutting down."];
    const services = this.#parts?.services;
    if (services === undefined) return ["The node is starting."];
    const reasons = notReadyReasons(services);
    if (othersInSync) reasons.push(...otherBrokersBehindReasons(services));
    if (!caughtUp || this.#hasCaughtUp || reasons.length > 0) return reasons;
    const behind = replicasOutOfSyncReasons(services);
    this.#hasCaughtUp = behind.length === 0;
    return behind;
  }

  async inspectSegments(topic: string): Promise<ReadonlyMap<number, readonly SegmentDescription[]>> {
    const services = this.#parts?.services;
    return services === undefined ? new Map() : inspectSegments(services, topic);
  }

  inspectStored(topic: string): ReadonlyMap<number, RemoteLogSummary> {
    const services = this.#parts?.services;
    return services === undefined ? new Map() : inspectRemoteSegments(services, topic);
  }

  inspectAcquired(groupId: string, topic: string): ReadonlyMap<number, number> {
    const services = this.#parts?.services;
    return services === undefined ? new Map() : inspectAcquiredRecords(services, groupId, topic);
  }

  get tables(): Pick<TableTopicRegistry, "follow" | "written"> {
    assert(this.#parts !== undefined, "tables can only be followed while the node is running");
    return this.#parts.tables;
  }

  shareCertificate(
    listener: string,
    renewed: (certificate: TlsListenerOptions) => void,
  ): TlsListenerOptions | undefined {
    return this.#parts?.tls.share(listener, renewed);
  }

  async requestServerOf(brokerId: number, serverRequest: PeerServerRequest): Promise<string | undefined> {
    const response = await this.#parts?.serverPeers
      .call(brokerId, "requests", describeServersApi, { includeServers: true, serverRequest })
      .catch(() => undefined);
    return response?.ofBroker?.serverResponse;
  }

  async #startOnce(): Promise<void> {
    const world = this.#world;
    const identity = this.#identity;
    const startedMs = world.clock.monotonicMs();
    void world.journal?.ended.then((reason) => this.#stopping === undefined && this.#fail(reason));
    try {
      const { promise: aborted } = this.#abort;
      this.#parts = await openNode(world, { ...identity, aborted, onFault: (error) => this.#fail(error) });
    } catch (error) {
      this.#stopping ??= Promise.resolve();
      if (error !== stoppedDuringStart) this.#fault ??= toError(error);
      this.#settleStopped(this.#fault);
      throw error;
    }
    const durationMs = Math.round(world.clock.monotonicMs() - startedMs);
    world.logger.debug(`Node ${identity.config.nodeId} started`, { durationMs, listeners: this.listeners });
  }

  async #stopOnce(): Promise<void> {
    if (this.#parts === undefined) this.#abort.reject(stoppedDuringStart);
    try {
      await this.#starting;
    } catch {
      return;
    }
    const audit = this.#parts?.services?.audit;
    if (audit?.topic !== undefined && this.#fault === undefined) await audit.flush();
    if (this.#parts !== undefined) await this.#parts.close({ waitMsMax: shutdownDrainTimeoutMs });
    this.#identity.authorizer.close?.();
    this.#world.logger.info(`Node ${this.#identity.config.nodeId} stopped`);
    this.#settleStopped(this.#fault);
  }

  /** A part has failed without which the node cannot continue. */
  #fail(error: unknown): void {
    this.#fault ??= toError(error);
    // The end of a journal fails several parts, and its owner logs the reason.
    if (this.#world.journal?.hasEnded !== true)
      this.#world.logger.error("The node shuts down because of an error", { error });
    void this.stop();
  }
}

const stoppedDuringStart = new Error("The node was stopped during its startup");
