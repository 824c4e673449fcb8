/**
 * A broker with a slow disk steps aside, so that producers do not wait for it. As for a full disk, it reports the
 * directory of its replicas as lost (KIP-858): they lose their leadership and leave the in-sync sets, but keep copying.
 *
 * Invariants: a replica stays aside only while `min.insync.replicas` others are in sync; a broker counts as slow before
 * it asks the others and needs all of them to be fast, so two never step aside together.
 */

import { describeServersRequest, describeServersResponse } from "@samsa/client/connections";
import { type DiskLatency, type Logger, messageOf, type World } from "@samsa/env";
import { readBalancerSettings } from "@samsa/metadata/balancing";
import { directoryIdOfReplica, lostDirectoryId, type PartitionImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { NodeConfig } from "../../configuration/node-config.ts";
import { isControllerListener } from "../../configuration/node-config-check.ts";
import type { RequestListener } from "../../connections/request-listener.ts";
import type { ConnectionSecurity } from "../../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import type { HostedPartition } from "../partition.ts";
import type { HostedPartitions } from "../partitions.ts";
import type { ReplicaDirectory, ReplicaDirectoryReporter } from "./replica-directories.ts";

const healthApi = { request: describeServersRequest, response: describeServersResponse, highestVersion: 0 };
/** A single in-sync replica would lose acknowledged records in a power failure, and be offline in a restart. */
const remainingReplicasMin = 2;

export interface SlowDiskFailoverOptions {
  readonly config: NodeConfig;
  readonly security: ConnectionSecurity;
  readonly partitions: HostedPartitions;
  readonly replicaDirectories: Pick<ReplicaDirectoryReporter, "assign">;
  readonly listeners: readonly RequestListener[];
  readonly raft: { handOverLeadership(): void };
}

export class SlowDiskFailover {
  readonly #options: SlowDiskFailoverOptions;
  readonly #logger: Logger;
  readonly #brokers: InterBrokerClient;
  /** Replicas that were reported as lost, until the controller has their directories again. */
  readonly #aside = new Set<HostedPartition>();
  #isAside = false;
  #isChecking = false;
  #isClosed = false;

  constructor(world: World, options: SlowDiskFailoverOptions) {
    const { config, security, partitions } = options;
    this.#options = options;
    this.#logger = world.logger.child("SlowDisks");
    this.#brokers = new InterBrokerClient(world, config, {
      subject: "disks",
      image: () => partitions.visible,
      security,
    });
  }

  /** A broker whose disk hangs leaves its cluster until it can write again. */
  get wantsFence(): boolean {
    const { visible, store } = this.#options.partitions;
    return visible.cluster.brokers.size > 1 && store.diskLatencies.some(({ isHanging }) => isHanging);
  }

  /** Called after each measurement of the disks. */
  check(): void {
    if (this.#isClosed) return;
    const { partitions, raft, listeners, config } = this.#options;
    const disks = partitions.store.diskLatencies;
    // The broker asks to be fenced then, which its own controller could not record.
    if (disks.some(({ isHanging }) => isHanging)) raft.handOverLeadership();
    // Its metadata no longer changes, so it would keep telling clients that it leads.
    for (const listener of listeners)
      if (!isControllerListener(config, listener.config.name)) listener.setSuspended(this.wantsFence);
    this.#brokers.metadataChanged();
    const slowPaths = disks.filter(({ slowMs }) => slowMs !== null).map(({ path }) => path);
    if (this.#isChecking || (slowPaths.length === 0 && !this.#isAside && this.#aside.size === 0)) return;
    this.#isChecking = true;
    this.#update(slowPaths)
      .catch((error: unknown) => {
        if (!this.#isClosed)
          this.#logger.warn(`A slow disk could not be reported to the controller: ${messageOf(error)}`);
      })
      .finally(() => {
        this.#isChecking = false;
      });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#brokers.close();
  }

  async #update(slowPaths: readonly string[]): Promise<void> {
    const { partitions, replicaDirectories, config, raft } = this.#options;
    const balancer = readBalancerSettings(partitions.visible.configurations.properties(configResourceType.broker, ""));
    const isAside = slowPaths.length > 0 && balancer.isEnabled && (await this.#areOthersFast());
    if (this.#isClosed) return;
    if (isAside && !this.#isAside)
      this.#logger.warn("A disk is slow: its replicas leave the in-sync sets that can spare them");
    if (!isAside && this.#isAside) this.#logger.info("The replicas of the slow disk return to their in-sync sets");
    this.#isAside = isAside;
    if (isAside && slowPaths.includes(config.metadataLogDirectory)) raft.handOverLeadership();
    for (const partition of this.#aside) if (partition.isRemoved) this.#aside.delete(partition);
    const changes = [...partitions.all()].flatMap((partition) =>
      this.#changeOf(partition, isAside && !balancer.excludedTopics.includes(partition.topic) ? slowPaths : []),
    );
    await replicaDirectories.assign(changes);
  }

  /** Stepping aside needs a good report from every broker. Only a disk that counts as slow ends it. */
  async #areOthersFast(): Promise<boolean> {
    const { partitions, config } = this.#options;
    const others = partitions.visible.cluster.aliveBrokers().filter(({ id }) => id !== config.nodeId);
    const reports = await Promise.all(others.map(({ id }) => this.#requestLatencies(id)));
    if (others.length === 0 || reports.some((disks) => disks?.some(({ slowMs }) => slowMs !== null))) return false;
    return this.#isAside || reports.every((disks) => disks?.every(({ isDelayed }) => !isDelayed));
  }

  /** Undefined if the broker does not respond or does not measure its disks, like Apache Kafka. */
  async #requestLatencies(brokerId: number): Promise<readonly DiskLatency[] | undefined> {
    const request = { includeServers: true, includeHealth: true };
    const response = await this.#brokers.call(brokerId, "requests", healthApi, request).catch(() => undefined);
    return response?.ofBroker?.health?.diskLatencies;
  }

  /** A change is repeated until the metadata shows it. */
  #changeOf(partition: HostedPartition, avoidedPaths: readonly string[]): ReplicaDirectory[] {
    const { partitions, config } = this.#options;
    const { topic, topicId, index } = partition;
    const image = partitions.visible.topics.partition(topicId, index);
    const directory = partitions.store.directoryOf(topic, index);
    // Failed and full disks are reported elsewhere.
    if (image === undefined || directory?.state !== "online" || directory.context.reserve.isFull) return [];
    const isLost = directoryIdOfReplica(image, config.nodeId) === lostDirectoryId;
    if (avoidedPaths.includes(directory.path) && this.#isSpare(partition, image)) {
      if (isLost) return [];
      this.#aside.add(partition);
      return [{ topicId, index, directoryId: lostDirectoryId }];
    }
    if (!this.#aside.has(partition)) return [];
    if (!isLost) this.#aside.delete(partition);
    return [{ topicId, index, directoryId: directory.id }];
  }

  /** A move between directories assigns the replica itself, and a reassignment may need it in sync. */
  #isSpare({ topic, index, log }: HostedPartition, { isr, addingReplicas }: PartitionImage): boolean {
    const { partitions, config } = this.#options;
    if (partitions.store.targetOf(topic, index) !== undefined || addingReplicas.includes(config.nodeId)) return false;
    return (
      isr.filter((id) => id !== config.nodeId).length >= Math.max(remainingReplicasMin, log.config.minInSyncReplicas)
    );
  }
}
