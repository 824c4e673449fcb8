/**
 * Finds the end offsets at which the topics of database sources hold only whole transactions. A topic has none, and
 * counts record by record, unless exactly one connector accounts for all its newest records.
 */
import { type Logger, messageOf } from "@samsa/env";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { FollowedSource, listStableEnds, type SourceBoundary, type TopicEnds } from "./followed-source.ts";
import { shareCalls } from "./share-calls.ts";
import {
  decideCompleteness,
  evidenceFor,
  type IgnoresColumns,
  isUnread,
  type SampledEnds,
  type SourceCompleteness,
  type SourceFault,
} from "./source-completeness.ts";
import { type KeyColumn, parseSourceProgressTopic, type SourceProgress, sourceHeartbeatMs } from "./source-progress.ts";
import { StableEnds } from "./stable-ends.ts";
import { fetchHighWatermarks } from "./topic-ends.ts";

const missedHeartbeatsMax = 3;
const discoveryIntervalMs = 5000;
const discoveryTimeoutMs = 2000;

export interface SourceBoundariesOptions {
  readonly logger: Logger;
  /** Called when a new boundary has arrived. */
  readonly changed: () => void;
  /** Returns the connector from which the topic was imported as a table. By default there is none. */
  readonly importedFrom?: (topic: string) => string | undefined;
}

export class SourceBoundaries {
  /** For the completeness of readers that have no epochs. */
  readonly stableEnds: StableEnds;
  readonly #kafka: Kafka;
  readonly #options: SourceBoundariesOptions;
  readonly #closing = new AbortController();
  /** By the id of their progress topic. */
  readonly #sources = new Map<string, FollowedSource>();
  readonly #discover = shareCalls(() => this.#listSources());
  /** The result of `#fingerprintOf` when the connector of each topic was last looked for. */
  readonly #fingerprints = new Map<string, string>();
  #topics: ReadonlyMap<string, TopicInfo> = new Map();
  #discoveredMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, options: SourceBoundariesOptions) {
    this.#kafka = kafka;
    this.#options = options;
    this.stableEnds = new StableEnds(kafka.cluster);
  }

  /**
   * `stableEnds`: last stable offsets that the caller has just fetched. Returns entries only for topics with boundaries.
   * Those of one connector are one cut of its database, at least as new as any that was visible before the call, unless
   * its progress topic does not respond. Rejects only if a topic is new and the cluster returns no metadata.
   */
  async latest(stableEnds: TopicEnds): Promise<ReadonlyMap<string, SourceBoundary>> {
    const sync = (sources: Iterable<FollowedSource>) => Promise.all([...sources].map((each) => each.sync(stableEnds)));
    await sync(this.#writersOf([...stableEnds.keys()]));
    const fingerprints = [...stableEnds].map(([topic, ends]) => [topic, this.#fingerprintOf(topic, ends)] as const);
    if (fingerprints.some(([topic, fingerprint]) => this.#fingerprints.get(topic) !== fingerprint)) {
      await this.#discover();
      await sync(this.#sources.values());
      for (const [topic, fingerprint] of fingerprints) this.#fingerprints.set(topic, fingerprint);
    } else if (this.#kafka.cluster.world.clock.monotonicMs() - this.#discoveredMs >= discoveryIntervalMs) {
      this.#discoverLater();
    }
    const boundaries = new Map<string, SourceBoundary>();
    for (const [topic, ends] of stableEnds) {
      const boundary = this.known(topic, ends.length);
      if (boundary !== undefined) boundaries.set(topic, boundary);
    }
    return boundaries;
  }

  /** Returns the boundary that has arrived so far, without a request. It does not notice another writer. */
  known(topic: string, partitions: number): SourceBoundary | undefined {
    const [only, ...others] = this.#writersOfTopic(topic).flatMap((each) => each.boundaryOf(topic, partitions) ?? []);
    return others.length === 0 ? only : undefined;
  }

  /** By partition, the offset after all records that the topic's connector has reported. */
  writtenOf(topic: string): readonly number[] | undefined {
    return this.#writersOfTopic(topic)[0]?.reader.topics.get(topic)?.written;
  }

  /** The progress of the connector that writes the topic. */
  progressOf(topic: string): SourceProgress | undefined {
    return this.#writersOfTopic(topic)[0]?.reader.source;
  }

  /** The progress of this connector that has arrived so far. It waits for no request. */
  progressOfConnector(connector: string): SourceProgress | undefined {
    if (this.#kafka.cluster.world.clock.monotonicMs() - this.#discoveredMs >= discoveryIntervalMs)
      this.#discoverLater();
    const all = [...this.#sources.values()].flatMap(({ reader }) => reader.source ?? []);
    // Two groups of workers can use the same name.
    const [only, ...others] = all.filter((source) => source.connector === connector);
    return others.length === 0 ? only : undefined;
  }

  /** Call it after `latest` or `fresh`, which read the evidence. */
  completenessOf(
    topic: string,
    sampled: SampledEnds,
    importedFrom = this.#options.importedFrom?.(topic),
  ): SourceCompleteness {
    const ofConnectors = this.#writersOfTopic(topic, importedFrom).flatMap((source) => source.evidenceOf(topic) ?? []);
    return decideCompleteness({ topic, ofConnectors, importedFrom }, sampled);
  }

  faultOf(topic: string): SourceFault | undefined {
    return this.completenessOf(topic, { ends: undefined, sampledMs: 0 }).fault;
  }

  /** The columns that the topic's table has lost. Call it after `latest` or `fresh`. */
  droppedColumnsOf(topic: string): string[] {
    return this.#writersOf([topic]).flatMap((source) => source.droppedColumnsOf(topic));
  }

  /** The topics of the tables that inherit from the topic's table, if they are known. Call it after `latest` or `fresh`. */
  descendantsOf(topic: string): readonly string[] | undefined {
    return this.#writersOf([topic])
      .map((source) => source.descendantsOf(topic))
      .find((topics) => topics !== undefined);
  }

  /** Whether the topic's table has row-level security. Call it after `latest` or `fresh`. */
  hasRowSecurity(topic: string): boolean {
    const writers = this.#writersOf([topic]).filter(({ reader }) => reader.topics.has(topic));
    // The rows outlast a deleted connector, so its last report holds until another connector reports the table.
    return (writers.length > 0 ? writers : [...this.#sources.values()]).some((source) => source.hasRowSecurity(topic));
  }

  /** The key of the topic's table, if that has had another one. Call it after `latest` or `fresh`. */
  newKeyOf(topic: string): readonly KeyColumn[] | undefined {
    return this.#writersOf([topic])
      .map((source) => source.newKeyOf(topic))
      .find((key) => key !== undefined);
  }

  /** Call it after `fresh`. Throws if a connector has responded that it does not read one of these tables, and returns the other faults. */
  requireRead(topics: readonly string[]): SourceFault[] {
    return topics.flatMap((topic) => {
      const fault = this.faultOf(topic);
      if (isUnread(fault)) throw new Error(fault?.reason);
      const [writer] = fault === undefined ? [] : this.#writersOf([topic]);
      if (writer?.reader.source?.reportsFaults && !writer.reader.topics.has(topic))
        throw new Error(
          `The connector ${writer.connector} does not read the table of ${topic}. Include it, or replace the views that read it.`,
        );
      return fault ?? [];
    });
  }

  /** A sink can subscribe to all topics of a database, where those of removed tables stay. They count only if it has no others. */
  withoutRemoved(topics: readonly string[]): readonly string[] {
    const others = topics.filter((topic) => this.faultOf(topic)?.kind !== "removed");
    return others.length > 0 ? others : topics;
  }

  /**
   * Resolves, for those of the topics that a database source writes, with ends that include everything that their
   * databases committed before the call. Concurrent calls share requests. The timeout's error names the connector.
   */
  async fresh(topics: readonly string[], deadline: Deadline, ignoresColumns?: IgnoresColumns): Promise<TopicEnds> {
    const hasWriter = (topic: string): boolean =>
      this.#topics.has(topic) && this.#writersOf([topic]).some((source) => source.writes(topic));
    if (!topics.every(hasWriter)) {
      await deadline.within(this.#discover(), "the cluster did not list its topics");
      await deadline.wait(Promise.all(Array.from(this.#sources.values(), (source) => source.sync(new Map()))));
    }
    const writers = this.#writersOf(topics);
    if (writers.length === 0) return new Map();
    const written = topics.filter((topic) => this.#writersOf([topic]).length > 0);
    // Another producer can have written to a partition that was added since the last discovery.
    const current = await this.#kafka.cluster.uncachedMetadata(written, deadline);
    const stable = await listStableEnds(this.#kafka, [...current.topics.values()], deadline);
    const before = new Map(written.map((topic) => [topic, stable.get(topic) ?? []]));
    const ends = new Map<string, readonly number[]>();
    const waitFor = async (source: FollowedSource): Promise<void> => {
      const own = new Map([...before].filter(([topic]) => this.#writersOf([topic]).includes(source)));
      await source.waitUntilFresh(own, deadline, ignoresColumns);
      for (const [topic, { length }] of own) {
        const boundary = source.writes(topic) ? this.known(topic, length) : undefined;
        const bounded = boundary && evidenceFor(topic, boundary, ignoresColumns).ends;
        if (bounded !== undefined) ends.set(topic, bounded);
      }
    };
    await Promise.all(writers.map(waitFor));
    // A connector that is deleted and added again has another progress topic.
    if (this.#writersOf(topics).some((source) => !writers.includes(source)))
      return this.fresh(topics, deadline, ignoresColumns);
    const hasSnapshot = (topic: string): boolean =>
      this.#writersOf([topic]).some(({ reader }) => reader.snapshot !== undefined);
    const unbounded = written.filter((topic) => !ends.has(topic) && (hasWriter(topic) || hasSnapshot(topic)));
    // A committed record can be behind another producer's open transaction.
    const listed = unbounded.length > 0 ? await fetchHighWatermarks(this.#kafka.cluster, unbounded, deadline) : [];
    for (const [topic, latest] of listed) {
      // The marker of the connector's last transaction may still be on its way.
      const reported = this.#writersOf([topic]).map(({ reader }) => reader.source && reader.topics.get(topic)?.ends);
      ends.set(
        topic,
        latest.map((end, partition) => Math.max(end, ...reported.map((each) => each?.[partition] ?? 0))),
      );
    }
    return ends;
  }

  /** Whether `latest` has not waited for the topic's connector, so that other readers may know a later boundary. */
  mayBeOutdated(topic: string): boolean {
    return this.#writersOf([topic]).some(({ isSlow }) => isSlow);
  }

  /** The connectors of these topics that have missed their heartbeats, by the last call of `latest`. */
  silentConnectorsOf(topics: readonly string[]): string[] {
    const oldestMs = this.#kafka.cluster.world.clock.nowMs() - missedHeartbeatsMax * sourceHeartbeatMs;
    return this.#writersOf(topics).flatMap(
      ({ reader }) => (reader.publishedMs < oldestMs && (reader.source?.connector ?? reader.awaitedConnector)) || [],
    );
  }

  /** Returns `importedFrom` if no connector accounts for the topic, as after its deletion. Call it after `latest`. */
  absentConnectorOf(topic: string, importedFrom = this.#options.importedFrom?.(topic)): string | undefined {
    return this.#writersOfTopic(topic, importedFrom).length === 0 ? importedFrom : undefined;
  }

  close(): void {
    this.#closing.abort();
    for (const { reader } of this.#sources.values()) reader.close();
    this.#sources.clear();
  }

  #writersOf(topics: readonly string[]): FollowedSource[] {
    return [...new Set(topics.flatMap((topic) => this.#writersOfTopic(topic)))];
  }

  /** A table can move from one connector to another, so only the closest relation to the topic counts. */
  #writersOfTopic(topic: string, importedFrom = this.#options.importedFrom?.(topic)): FollowedSource[] {
    if (this.#sources.size === 0) return [];
    const all = [...this.#sources.values()];
    const relations: readonly ((source: FollowedSource) => boolean)[] = [
      (source) => source.writes(topic) && source.faultOf(topic)?.kind !== "removed",
      (source) => source.isAwaitedFor(topic),
      (source) => source.reader.source !== undefined && source.reader.topics.has(topic),
      (source) => source.reader.source !== undefined && source.connector === importedFrom,
      (source) => source.takesSnapshotOf(topic, importedFrom),
    ];
    for (const relation of relations) if (all.some(relation)) return all.filter(relation);
    return [];
  }

  /** It changes when the topic gets its first record, or is created again. */
  #fingerprintOf(topic: string, ends: readonly number[]): string {
    const reportedIds = [...this.#sources.values()].flatMap(({ reader }) => reader.topics.get(topic)?.topicId ?? []);
    return `${ends.some((end) => end > 0)} ${this.#kafka.cluster.metadata.topics.get(topic)?.id} ${reportedIds}`;
  }

  #discoverLater(): void {
    this.#discover().catch((error) =>
      this.#options.logger.debug("The progress topics of sources are not listed", { error: messageOf(error) }),
    );
  }

  async #listSources(): Promise<void> {
    const { cluster } = this.#kafka;
    const { signal } = this.#closing;
    this.#discoveredMs = cluster.world.clock.monotonicMs();
    const deadline = new Deadline(cluster.world.clock, discoveryTimeoutMs, signal);
    const { topics } = await cluster.uncachedMetadata(null, deadline);
    const found = [...topics.values()].filter(
      ({ name, id }) => parseSourceProgressTopic(name) && !this.#sources.has(id),
    );
    const names = found.map(({ name }) => name);
    const readable =
      names.length === 0
        ? new Set()
        : await deadline.within(permittedTopics(this.#kafka, names, "READ"), "the cluster returned no permissions");
    deadline.check();
    this.#topics = topics;
    for (const topic of this.#fingerprints.keys()) if (!topics.has(topic)) this.#fingerprints.delete(topic);
    for (const [id, { reader }] of this.#sources) {
      if (topics.get(reader.topic.name)?.id === id) continue;
      reader.close();
      this.#sources.delete(id);
      this.#options.changed();
    }
    const describe = (topic: string): TopicInfo | undefined => this.#topics.get(topic);
    const options = { ...this.#options, signal, describe, failed: () => this.#discoverLater() };
    for (const topic of found)
      if (readable.has(topic.name)) this.#sources.set(topic.id, new FollowedSource(this.#kafka, topic, options));
  }
}
