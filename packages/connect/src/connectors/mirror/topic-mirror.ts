/**
 * Copies the records of topics, and reports the lag and what is not copied.
 *
 * Invariant: a partition is read only when the target has it.
 */
import type { Kafka } from "@samsa/client";
import { findQueueTopics, formatTopicPartition, type RawRecord } from "@samsa/client/internals";
import { createProblem, problemIfAny } from "@samsa/health/problems";
import type { SourceBatch, SourceContext, SourceRecord } from "../../connector/index.ts";
import type { InternalSourceContext } from "../../connector/internal-source-context.ts";
import { topicHasRecords } from "../../connector/topics/topic-records.ts";
import { problemReporterOf } from "../../problems/problem-reporter.ts";
import { AclMirror } from "./acls/acl-mirror.ts";
import { createHeaderCopier } from "./copied-headers.ts";
import { MirrorCycleGuard, mirrorRenamingAdvice } from "./cycle-guard.ts";
import { OffsetSyncWriter } from "./groups/offset-sync-writer.ts";
import { createInternalTopic, nonZeroTopicId } from "./internal-topics.ts";
import { MirrorLag, mirrorLagIntervalMs } from "./mirror-lag.ts";
import { type MirroredPartition, MirroredPartitions } from "./mirrored-partitions.ts";
import { runPeriodically } from "./periodically.ts";
import { commitQueueOffsets } from "./queue-offsets.ts";
import { heartbeatsTopic, type ReplicationPolicy } from "./replication-policy.ts";
import { SchemaIdConflictFinder, schemasTopic } from "./schema-ids.ts";
import {
  type ClusterMigrationOptions,
  createReplicationPolicy,
  createSelectionFilter,
  mirrorStartsAtEnd,
  type replicationFlowSettings,
  type topicMirrorSettings,
} from "./settings.ts";
import { MirrorTargetTopics, type SourceTopic } from "./target-topics.ts";

/** The topics of Connect workers and SQL servers. */
const servicesTopic =
  /^(?:connect-(?:configs|offsets|status)|_samsa-sql-.*-statements|_confluent-ksql-.*_command_topic)$/;

type Context = SourceContext<typeof replicationFlowSettings & typeof topicMirrorSettings> & InternalSourceContext;

export class TopicMirror {
  readonly #context: Context;
  readonly #source: Kafka;
  readonly #move: ClusterMigrationOptions | undefined;
  readonly #policy: ReplicationPolicy;
  readonly #targets: MirrorTargetTopics;
  readonly #isSelected: (topic: string) => boolean;
  readonly #partitions: MirroredPartitions;
  readonly #lag: MirrorLag;
  readonly #direction: MirrorCycleGuard | undefined;
  readonly #problems: Record<
    "uncreated" | "unstarted" | "excluded" | "returning" | "acls" | "schemas",
    readonly string[]
  > = {
    uncreated: [],
    unstarted: [],
    excluded: [],
    returning: [],
    acls: [],
    schemas: [],
  };
  /** Batches without records, which store copied ACLs, reported opposite copies and the start mark. */
  #emptyBatches: readonly SourceBatch[] = [];
  #topics: readonly SourceTopic[] = [];
  /** The topics when the task started. All records of later ones are new. */
  #firstTopics: ReadonlyMap<string, SourceTopic> | undefined;
  #queueTopics: ReadonlySet<string> = new Set();
  #runs: OffsetSyncWriter | undefined;
  #schemaIds: SchemaIdConflictFinder | undefined;
  #isYielding = false;
  #failure: { readonly error: unknown } | undefined;
  #wake = (): void => {};

  constructor(context: Context, source: Kafka, move?: ClusterMigrationOptions) {
    const { config, kafka: target, logger, sleep } = context;
    this.#context = context;
    this.#source = source;
    this.#move = move;
    this.#policy = createReplicationPolicy(config, move);
    const inheritsRetention = move !== undefined;
    this.#targets = new MirrorTargetTopics({
      source,
      target,
      config,
      policy: this.#policy,
      inheritsRetention,
      logger,
      sleep,
    });
    this.#isSelected = createSelectionFilter(this.#policy, config.topics, config["topics.exclude"]);
    this.#lag = new MirrorLag(source);
    const failed = this.#fail;
    this.#partitions = new MirroredPartitions({
      context,
      source,
      changed: () => this.#wake(),
      raise: problemReporterOf(context).raise,
      failed,
    });
    const selected = { topics: config.topics, exclude: config["topics.exclude"] };
    if (this.#policy.keepsNames)
      this.#direction = new MirrorCycleGuard({ ...context, source, target, selected, failed });
  }

  /** `started` is called when the start offsets are committed. */
  async *run(started: () => void): AsyncGenerator<SourceBatch, void, undefined> {
    const { signal } = this.#context;
    const stop = (): void => this.#wake();
    signal.addEventListener("abort", stop);
    try {
      await this.#direction?.claim(async () => (await this.#sourceTopics()).map(({ name }) => name));
      await this.#reportReturningRecords();
      await this.#openRuns();
      await this.#refresh();
      this.#followCommits(started);
      this.#follow();
      while (!signal.aborted) {
        if (this.#failure !== undefined) throw this.#failure.error;
        const arrival = Promise.withResolvers<void>();
        this.#wake = arrival.resolve;
        const isIdle = yield* this.#available();
        this.#report();
        await this.#partitions.fetchMore();
        if (isIdle) await arrival.promise;
      }
    } finally {
      signal.removeEventListener("abort", stop);
      this.#partitions.close();
      this.#schemaIds?.close();
      // The last transaction provides its offset syncs when it is committed.
      await this.#context.waitForCommits?.();
      await this.#runs?.close();
      await this.#direction?.end();
    }
  }

  /** Yields a batch for each partition that has one. Returns true if there was none. */
  async *#available(): AsyncGenerator<SourceBatch, boolean, undefined> {
    const emptyBatches = this.#emptyBatches;
    this.#emptyBatches = [];
    yield* emptyBatches;
    let isIdle = true;
    for (const copied of this.#partitions.all) {
      if (this.#context.signal.aborted) break;
      const { topicId } = copied.position;
      const taken = this.#partitions.take(copied, this.#targets.idOf(this.#policy.remoteTopic(copied.state.topic)));
      if (taken === undefined) continue;
      isIdle = false;
      // The lag must not be 0 while these records are neither unread nor uncommitted.
      this.#isYielding = true;
      const records = await this.#copiesOf(taken.records, copied, topicId);
      yield { records, partition: copied.sourcePartition, offset: taken.offset };
      this.#isYielding = false;
    }
    return isIdle;
  }

  async #copiesOf(
    records: readonly RawRecord[],
    { state: { topic, partition } }: MirroredPartition,
    topicId: string | undefined,
  ): Promise<SourceRecord[]> {
    const remoteTopic = this.#policy.remoteTopic(topic);
    // The header of the types has the name of the topic.
    await this.#targets.allowRecordsOf(
      remoteTopic,
      Math.max(0, ...records.map(sizeOf)) + remoteTopic.length - topic.length,
    );
    if (records[0] !== undefined && !this.#context.compressesRecords)
      void this.#targets.checkCompression({ topic, partition, offset: records[0].offset });
    const copyHeader = createHeaderCopier(topic, remoteTopic);
    const copies = records.map((record) => copyOf(record, remoteTopic, partition, copyHeader));
    const targetTopicId = this.#targets.idOf(remoteTopic);
    return this.#runs?.watch({ topic, partition, topicId, targetTopicId }, records, copies) ?? copies;
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= { error };
    this.#wake();
  };

  #report(): void {
    const { uncreated, unstarted, excluded, returning, acls, schemas } = this.#problems;
    problemReporterOf(this.#context).setCurrent([
      ...problemIfAny("source-not-read", "", [
        this.#lag.problem,
        ...uncreated,
        ...unstarted,
        ...excluded,
        ...returning,
      ]),
      ...problemIfAny("mirror-incomplete", "ACLs", acls),
      ...problemIfAny("mirror-incomplete", "schemas", schemas),
      ...problemIfAny("mirror-incomplete", "settings", this.#targets.settingProblems),
      ...problemIfAny("mirror-unguarded", "", [this.#direction?.problem]),
      ...(this.#move?.groupProblems() ?? []),
    ]);
    const behind = uncreated.length + unstarted.length > 0 ? null : this.#lag.recordsBehind(this.#partitions.all);
    const behindRecords = behind === 0 && this.#isYielding ? null : behind;
    this.#context.report({ behindRecords });
  }

  /** Copies look like other records, so those that an opposite copy has written since the last run are copied back. */
  async #reportReturningRecords(): Promise<void> {
    const { config, kafka: target, offsets = [], offsetOf, task } = this.#context;
    if (this.#direction === undefined || (task.part ?? "0") !== "0") return;
    const cluster = config["source.cluster.alias"];
    const resumed = new Set(offsets.flatMap(({ partition }) => (partition.cluster === cluster ? partition.topic : [])));
    for (const { name } of await this.#sourceTopics()) {
      const route = this.#direction.lastOppositeRoute(name);
      const partition = { cluster, opposite: name };
      if (route === undefined || offsetOf(partition)?.offset === route.offset) continue;
      this.#emptyBatches = [...this.#emptyBatches, { records: [], partition, offset: { offset: route.offset } }];
      if ((mirrorStartsAtEnd(config) && !resumed.has(name)) || !(await topicHasRecords(target, name))) continue;
      problemReporterOf(this.#context).raise(
        createProblem(
          "records-repeated",
          name,
          `${name} was copied from this cluster to the source by ${route.connectors}. Those records are copied back, so this cluster may have them twice.`,
        ),
      );
    }
  }

  async #openRuns(): Promise<void> {
    const { config, kafka: target, logger } = this.#context;
    if (!config["emit.offset-syncs.enabled"]) return;
    const isAtSource = config["offset-syncs.topic.location"].toLowerCase() === "source";
    const kafka = isAtSource ? this.#source : target;
    const topic = this.#policy.offsetSyncsTopic(config[isAtSource ? "target.cluster.alias" : "source.cluster.alias"]);
    await createInternalTopic(kafka, logger, topic, config["offset-syncs.topic.replication.factor"]);
    const lengthMax = Math.max(1, config["offset.lag.max"]);
    this.#runs = new OffsetSyncWriter({ producer: kafka.producer(), logger, topic, lengthMax });
  }

  #followCommits(started: () => void): void {
    const all = [...this.#partitions.all];
    if (all.length === 0 && mirrorStartsAtEnd(this.#context.config))
      this.#emptyBatches = [
        ...this.#emptyBatches,
        { records: [], partition: this.#partitions.startMark, offset: { offset: 0 } },
      ];
    const added = all.filter(({ stored }) => stored === undefined);
    const unstored = new Set(added.map(({ state }) => formatTopicPartition(state)));
    if (unstored.size === 0) started();
    this.#context.onCommitted((_, { cluster, topic, partition }) => {
      if (cluster === undefined || typeof topic !== "string" || typeof partition !== "number") return;
      if (unstored.delete(formatTopicPartition({ topic, partition })) && unstored.size === 0) started();
    });
  }

  /** An idle topic has no new records to sample. The last offset may be a transaction marker's. */
  async #checkEarlierCompression(): Promise<void> {
    for (const { state, stored } of Array.from(this.#partitions.all, (each) => ({ ...each }))) {
      if (stored === undefined || this.#context.signal.aborted) continue;
      const { topic, partition } = state;
      await this.#targets.sampleCompression({ topic, partition, offset: Math.max(0, stored.next - 2) });
    }
  }

  #follow(): void {
    const { config, task } = this.#context;
    const start = (name: "refresh.topics" | "sync.topic.configs", what: string, work: () => Promise<void>): void => {
      if (!config[`${name}.enabled`]) return;
      runPeriodically(this.#context, config[`${name}.interval.seconds`], what, work).catch(this.#fail);
    };
    start("refresh.topics", "Looking for new topics", () => this.#refresh());
    start("sync.topic.configs", "Copying the settings of topics", () => this.#targets.copySettings(this.#topics));
    this.#followLag().catch(this.#fail);
    const ofQueues = () => [...this.#partitions.all].filter(({ state }) => this.#queueTopics.has(state.topic));
    commitQueueOffsets(this.#context, this.#source, ofQueues).catch(this.#fail);
    if (!this.#context.compressesRecords) this.#checkEarlierCompression().catch(this.#fail);
    if ((task.part ?? "0") !== "0") return;
    if (config["sync.topic.acls.enabled"]) this.#followAcls().catch(this.#fail);
    if (this.#policy.keepsNames) start("refresh.topics", "Comparing the ids of schemas", () => this.#checkSchemaIds());
  }

  async #checkSchemaIds(): Promise<void> {
    if (!this.#topics.some(({ name }) => name === schemasTopic)) return;
    this.#schemaIds ??= new SchemaIdConflictFinder(this.#context.kafka);
    this.#problems.schemas = await this.#schemaIds.find(this.#context.signal);
  }

  async #followLag(): Promise<void> {
    const { signal, sleep } = this.#context;
    while (!signal.aborted) {
      await this.#lag.refresh([...this.#partitions.all]);
      this.#report();
      await sleep(mirrorLagIntervalMs);
    }
  }

  async #followAcls(): Promise<void> {
    const { signal, sleep, config } = this.#context;
    const move = this.#policy.keepsNames ? this.#move : undefined;
    const enqueue = (batches: readonly SourceBatch[]): void => {
      this.#emptyBatches = [...this.#emptyBatches, ...batches];
      this.#wake();
    };
    const acls = new AclMirror({ context: this.#context, source: this.#source, policy: this.#policy, move, enqueue });
    while (!signal.aborted) {
      const problem = await acls.copy(this.#topics.map(({ name }) => name));
      if (signal.aborted) return;
      this.#problems.acls = problem === undefined ? [] : [problem];
      this.#wake();
      await sleep(Math.max(config["sync.topic.acls.interval.seconds"] * 1000, 100));
    }
  }

  #isCopied(topic: string): boolean {
    const policy = this.#policy;
    // Under the same names, the connectors and queries of the other cluster would run here, too.
    // They also have passwords, so no pattern selects them.
    if (servicesTopic.test(topic) && (policy.keepsNames || !this.#context.config.topics.includes(topic))) return false;
    if (this.#context.storageTopics?.includes(policy.remoteTopic(topic))) return false;
    if (policy.isInternal(topic) || policy.isFromTarget(topic)) return false;
    if (policy.isHeartbeats(topic) && this.#context.config["heartbeats.replication.enabled"]) return true;
    // A move leaves out the heartbeats of mirrors, but not an application's topic of that name.
    if (this.#move !== undefined && topic === heartbeatsTopic && this.#direction?.hasOtherRecords === false)
      return false;
    return this.#isSelected(topic);
  }

  async #sourceTopics(): Promise<SourceTopic[]> {
    const all = await this.#source.admin().topics.list();
    this.#queueTopics = findQueueTopics(new Map(all.map(({ name, partitions }) => [name, partitions.length])));
    const byUse = Map.groupBy(all, ({ name, isInternal }) => !isInternal && this.#isCopied(name));
    this.#problems.excluded = (byUse.get(false) ?? [])
      .filter(({ name }) => this.#context.config.topics.includes(name) && !this.#policy.isHeartbeats(name))
      .map(({ name }) => `${name} is in topics, and is not copied: it is internal, or matches topics.exclude.`);
    const names = new Set(all.map(({ name }) => name));
    const { copied = [], returning = [] } = Object.groupBy(byUse.get(true) ?? [], ({ name }) =>
      this.#policy.keepsReturning(name, names) ? "returning" : "copied",
    );
    this.#problems.returning = returning.map(
      ({ name }) =>
        `${name} is not copied, because another connector returns each copy to the source. Add the copies to its topics.exclude, or ${mirrorRenamingAdvice}. Then delete the returned topics.`,
    );
    return copied.map(({ name, id, partitions }) => ({ name, id: nonZeroTopicId(id), partitions: partitions.length }));
  }

  async #refresh(): Promise<void> {
    const found = await this.#sourceTopics();
    this.#direction?.check(found.map(({ name }) => name));
    const byName = new Map(found.map((topic) => [topic.name, topic]));
    this.#firstTopics ??= byName;
    const { ready, problems } = await this.#targets.require(found);
    this.#topics = ready;
    this.#problems.uncreated = problems;
    this.#problems.unstarted = await this.#partitions.assign(ready, (topic, partition) => {
      const first = this.#firstTopics?.get(topic);
      const isOld = first !== undefined && first.id === byName.get(topic)?.id && partition < first.partitions;
      return isOld && mirrorStartsAtEnd(this.#context.config);
    });
    this.#wake();
  }
}

function sizeOf({ key, value, headers }: RawRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  // Each header also has two lengths of up to five bytes.
  for (const header of headers?.headers ?? [])
    bytes += Buffer.byteLength(header.key) + (header.value?.length ?? 0) + 10;
  return bytes;
}

function copyOf(
  { timestamp, key, value, headers }: RawRecord,
  topic: string,
  partition: number,
  copyHeader: ReturnType<typeof createHeaderCopier>,
): SourceRecord {
  return {
    topic,
    partition,
    key: { value: key },
    value: { value },
    headers: headers?.headers.map(copyHeader),
    // Records of very old clients have none.
    timestampMs: timestamp < 0 ? undefined : timestamp,
  };
}
