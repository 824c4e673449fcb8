/**
 * All metrics of a node for Prometheus. Counters are plain numbers; names and text are created only for a page.
 */
import type { World } from "@samsa/env";
import type { Controller } from "@samsa/metadata";
import type { RequestListener } from "../connections/request-listener.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { ChannelTraffic } from "../quorum/channel-traffic.ts";
import type { NodeQuotas } from "../quotas/node-quotas.ts";
import type { RemoteStorage } from "../remote-storage/remote-storage.ts";
import { clientFamilies } from "./families/client-families.ts";
import { controllerFamilies, QuorumFamilies } from "./families/controller-families.ts";
import { groupFamilies } from "./families/group-families.ts";
import { NodeFamilies, type ProcessMetrics } from "./families/node-families.ts";
import { partitionFamilies } from "./families/partition-families.ts";
import { remoteStorageFamilies } from "./families/remote-storage-families.ts";
import { requestFamilies } from "./families/request-families.ts";
import { topicFamilies } from "./families/topic-families.ts";
import { LogEnds } from "./log-ends.ts";
import { metricsPage } from "./metrics-page.ts";
import type { MetricsPageSteps, MetricsText } from "./metrics-text.ts";

export interface NodeMetricsParts {
  readonly services: NodeServices;
  readonly listeners: readonly RequestListener[];
  readonly ownController: Controller;
  readonly quorumTraffic: ChannelTraffic;
  readonly quotas: NodeQuotas;
  readonly remoteStorage: RemoteStorage | undefined;
}

export class NodeMetrics {
  readonly #world: World;
  readonly #parts: NodeMetricsParts;
  readonly #node: NodeFamilies;
  readonly #quorum: QuorumFamilies;
  readonly #logEnds: LogEnds;

  constructor(world: World, parts: NodeMetricsParts) {
    const { services } = parts;
    this.#world = world;
    this.#parts = parts;
    this.#node = new NodeFamilies(world, parts);
    this.#quorum = new QuorumFamilies(services.raft, parts.quorumTraffic, world.clock.monotonicMs());
    this.#logEnds = new LogEnds({ clock: world.clock, ...services });
  }

  /** Writes the page, in chunks. */
  write(process: ProcessMetrics): AsyncGenerator<string> {
    return metricsPage(this.#world.clock, (text) => this.#families(text, process));
  }

  /** Writes the page of the metrics that clients push. */
  writeClients(): AsyncGenerator<string> {
    const { clientMetrics } = this.#parts.services;
    return metricsPage(this.#world.clock, (text) => clientFamilies(text, clientMetrics.pushing()));
  }

  *#families(text: MetricsText, process: ProcessMetrics): MetricsPageSteps {
    const { clock } = this.#world;
    const { services, listeners, ownController: own } = this.#parts;
    const { roles } = services.config;
    yield* this.#node.write(text, process);
    yield* this.#quorum.write(text, clock.monotonicMs());
    const image = services.partitions.visible;
    if (roles.includes("controller")) yield* controllerFamilies(text, { image, own, nowMs: clock.nowMs() });
    // All listeners share their counters.
    for (const { counters } of listeners.slice(0, 1)) yield* requestFamilies(text, counters, clock.monotonicMs());
    if (!roles.includes("broker")) return;
    yield* topicFamilies(text, services.replication.traffic);
    yield* partitionFamilies(text, services);
    const { remoteStorage } = this.#parts;
    if (remoteStorage !== undefined) yield* remoteStorageFamilies(text, remoteStorage);
    yield* groupFamilies(text, services.groups, this.#logEnds);
  }
}
