/**
 * A broker with a slow disk steps aside, so that producers do not wait for it.
 *
 * Invariant: a broker counts as slow before it asks the others and needs all of them to be fast, so two never step aside
 * together.
 */

import { describeServersApi } from "@samsa/client/connections";
import { type DiskLatency, type Logger, messageOf, type World } from "@samsa/env";
import { countNodes, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { NodeConfig } from "../../configuration/node-config.ts";
import { isControllerListener } from "../../configuration/node-config-check.ts";
import type { RequestListener } from "../../connections/request-listener.ts";
import type { ConnectionSecurity } from "../../other-nodes/connection-options.ts";
import { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { AsideReplicas, type AsideReplicasOptions } from "./aside-replicas.ts";

export interface SlowDiskFailoverOptions extends AsideReplicasOptions {
  readonly config: NodeConfig;
  readonly security: ConnectionSecurity;
  readonly listeners: readonly RequestListener[];
  readonly raft: { handOverLeadership(): void };
}

export class SlowDiskFailover {
  readonly #options: SlowDiskFailoverOptions;
  readonly #logger: Logger;
  readonly #brokers: InterBrokerClient;
  readonly #aside: AsideReplicas;
  #isAside = false;
  #isChecking = false;
  #isClosed = false;

  constructor(world: World, options: SlowDiskFailoverOptions) {
    const { config, security, partitions } = options;
    this.#options = options;
    this.#aside = new AsideReplicas(options);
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
    return store.diskLatencies.some(({ isHanging }) => isHanging) && countNodes(visible.cluster.brokers.values()) > 1;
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
    const { config, raft } = this.#options;
    const isAside = slowPaths.length > 0 && this.#aside.isEnabled && (await this.#areOthersFast());
    if (this.#isClosed) return;
    if (isAside && !this.#isAside)
      this.#logger.warn("A disk is slow: its replicas leave the in-sync sets that can spare them");
    if (!isAside && this.#isAside) this.#logger.info("The replicas of the slow disk return to their in-sync sets");
    this.#isAside = isAside;
    if (isAside && slowPaths.includes(config.metadataLogDirectory)) raft.handOverLeadership();
    await this.#aside.update(({ directoryPath }) => isAside && slowPaths.includes(directoryPath));
  }

  /** Stepping aside needs a good report from every broker. Only a disk that counts as slow ends it. */
  async #areOthersFast(): Promise<boolean> {
    const { partitions, config } = this.#options;
    const others = partitions.visible.cluster
      .aliveBrokers()
      .filter(({ id }) => nodeOfBroker(id) !== nodeOfBroker(config.nodeId));
    const reports = await Promise.all(others.map(({ id }) => this.#requestLatencies(id)));
    if (others.length === 0 || reports.some((disks) => disks?.some(({ slowMs }) => slowMs !== null))) return false;
    return this.#isAside || reports.every((disks) => disks?.every(({ isDelayed }) => !isDelayed));
  }

  /** Undefined if the broker does not respond or does not measure its disks, like Apache Kafka. */
  async #requestLatencies(brokerId: number): Promise<readonly DiskLatency[] | undefined> {
    const request = { includeServers: true, includeHealth: true };
    const response = await this.#brokers.call(brokerId, "requests", describeServersApi, request).catch(() => undefined);
    return response?.ofBroker?.health?.diskLatencies;
  }
}
