/**
 * All metrics of a node for Prometheus. Counters are plain numbers; names and text are created only for a page.
 */
import type { World } from "@samsa/env";
import type { Controller } from "@samsa/metadata";
import type { RequestListener } from "../connections/request-listener.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { RaftTrafficCounters } from "../quorum/raft-traffic-counters.ts";
import type { NodeQuotas } from "../quotas/node-quotas.ts";
import type { RemoteStorage } from "../remote-storage/remote-storage.ts";
import { NodeMetricFamilies, type ProcessMetrics } from "./families/node-families.ts";
import { writeClientMetrics } from "./families/write-client-metrics.ts";
import { QuorumMetricFamilies, writeControllerMetrics } from "./families/write-controller-metrics.ts";
import { writeGroupMetrics } from "./families/write-group-metrics.ts";
import { writeHealthMetrics } from "./families/write-health-metrics.ts";
import { writeJournalMetrics } from "./families/write-journal-metrics.ts";
import { writePartitionMetrics } from "./families/write-partition-metrics.ts";
import { writeRemoteStorageMetrics } from "./families/write-remote-storage-metrics.ts";
import { writeRequestMetrics } from "./families/write-request-metrics.ts";
import { writeTopicMetrics } from "./families/write-topic-metrics.ts";
import { HighWatermarkLookup } from "./high-watermark-lookup.ts";
import { renderMetricsPage } from "./metrics-page.ts";
import type { IncrementalMetricsWrite, PrometheusTextWriter } from "./metrics-text.ts";

export interface NodeMetricsSources {
  readonly services: NodeServices;
  readonly listeners: readonly RequestListener[];
  readonly ownController: Controller;
  readonly quorumTraffic: RaftTrafficCounters;
  readonly quotas: NodeQuotas;
  readonly remoteStorage: RemoteStorage | undefined;
}

export class NodeMetrics {
  readonly #world: World;
  readonly #parts: NodeMetricsSources;
  readonly #node: NodeMetricFamilies;
  readonly #quorum: QuorumMetricFamilies;
  readonly #logEnds: HighWatermarkLookup;

  constructor(world: World, parts: NodeMetricsSources) {
    const { services } = parts;
    this.#world = world;
    this.#parts = parts;
    this.#node = new NodeMetricFamilies(world, parts);
    this.#quorum = new QuorumMetricFamilies(services.raft, parts.quorumTraffic, world.clock.monotonicMs());
    this.#logEnds = new HighWatermarkLookup({ clock: world.clock, ...services });
  }

  /** Writes the page, in chunks. */
  write(process: ProcessMetrics): AsyncGenerator<string> {
    return renderMetricsPage(this.#world.clock, (text) => this.#families(text, process));
  }

  /** Writes the page of the metrics that clients push. */
  writeClients(): AsyncGenerator<string> {
    const { clientMetrics } = this.#parts.services;
    return renderMetricsPage(this.#world.clock, (text) => writeClientMetrics(text, clientMetrics.pushing()));
  }

  *#families(text: PrometheusTextWriter, process: ProcessMetrics): IncrementalMetricsWrite {
    const { clock, journal } = this.#world;
    const { services, listeners, ownController: own } = this.#parts;
    const { roles } = services.config;
    yield* this.#node.write(text, process);
    yield* this.#quorum.write(text, clock.monotonicMs());
    yield* writeHealthMetrics(text, services);
    const image = services.partitions.visible;
    if (roles.includes("controller")) yield* writeControllerMetrics(text, { image, own, nowMs: clock.nowMs() });
    // All listeners share their counters.
    for (const { counters } of listeners.slice(0, 1)) yield* writeRequestMetrics(text, counters, clock.monotonicMs());
    if (!roles.includes("broker")) return;
    yield* writeTopicMetrics(text, services.replication.traffic);
    yield* writePartitionMetrics(text, services);
    const { remoteStorage } = this.#parts;
    if (remoteStorage !== undefined) yield* writeRemoteStorageMetrics(text, remoteStorage);
    if (journal !== undefined) yield* writeJournalMetrics(text, journal.status());
    yield* writeGroupMetrics(text, services.groups, this.#logEnds);
  }
}
