/**
 * Translates the offsets of groups, writes them as checkpoints, and commits them in the target cluster.
 *
 * Invariant: a group never continues behind a copied record that it has not read. It may get some records again.
 */
import type { Kafka } from "@samsa/client";
import { formatTopicPartition, type RawRecord } from "@samsa/client/internals";
import { createProblem, type Problem } from "@samsa/health/problems";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceBatch, SourceContext } from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import { fetchGroupOffsets } from "../../../connector/topics/group-offsets.ts";
import { problemReporterOf } from "../../../problems/problem-reporter.ts";
import { isAssignedToTask } from "../../task-split.ts";
import { createInternalTopic, MirrorInternalTopic, nonZeroTopicId } from "../internal-topics.ts";
import {
  decodeCheckpoint,
  decodeOffsetSync,
  encodeCheckpoint,
  type MirrorCheckpoint,
  type OffsetSyncPartition,
} from "../mirror-records.ts";
import type { ReplicationPolicy } from "../replication-policy.ts";
import {
  type ClusterMigrationOptions,
  createReplicationPolicy,
  createSelectionFilter,
  type groupMirrorSettings,
  type replicationFlowSettings,
} from "../settings.ts";
import { OffsetSyncStore } from "./offset-syncs.ts";

type Context = SourceContext<typeof replicationFlowSettings & typeof groupMirrorSettings> & InternalSourceContext;

interface Translated extends MirrorCheckpoint {
  /** In the target. A checkpoint after it belongs to records that the target has lost. */
  readonly firstUnread: number;
  /** The first offset in the target. */
  readonly logStart: number;
  readonly synced: OffsetSyncPartition;
  /** Whether the target has deleted copies that the group has not read. */
  readonly hasDeletedCopies: boolean;
}

/** An offset whose copy is somewhere among the target's offsets without syncs before `firstUnread`. */
type Untranslated = Pick<
  Translated,
  "group" | "topic" | "partition" | "upstream" | "synced" | "logStart" | "firstUnread"
>;

/** After this time an offline partition is left for the next round. */
const brokerTimeoutMs = 2000;

export class GroupMirror {
  /** A warning for each group whose offset in the target may be out of date. */
  problems: readonly Problem[] = [];
  readonly #context: Context;
  readonly #source: Kafka;
  readonly #policy: ReplicationPolicy;
  readonly #isGroupSelected: (group: string) => boolean;
  readonly #isTopicSelected: (topic: string) => boolean;
  readonly #emitsOffsetSyncs: boolean;
  readonly #startsAtEnd: boolean;
  readonly #reportsProblems: boolean;
  readonly #syncs = new OffsetSyncStore();
  /** The last ones, by group and then by partition. */
  readonly #checkpoints = new Map<string, Map<string, MirrorCheckpoint>>();
  /** The untranslated offsets of the last round. */
  #untranslated: ReadonlySet<string> = new Set();
  #groups: readonly string[] = [];
  #nextRefreshMs = 0;
  #nextCommitMs = 0;

  constructor(context: Context, source: Kafka, move?: ClusterMigrationOptions) {
    const { config } = context;
    this.#context = context;
    this.#source = source;
    this.#emitsOffsetSyncs = move?.emitsOffsetSyncs === true;
    this.#startsAtEnd = move?.startsAtEnd === true;
    this.#reportsProblems = move === undefined;
    this.#policy = createReplicationPolicy(config, move);
    this.#isGroupSelected = createSelectionFilter(this.#policy, config.groups, config["groups.exclude"]);
    this.#isTopicSelected = createSelectionFilter(this.#policy, config.topics, config["topics.exclude"]);
  }

  async *run(): AsyncGenerator<SourceBatch, void, undefined> {
    const { signal, config, kafka: target, logger, sleep } = this.#context;
    const { checkpointsTopic } = this.#policy;
    await createInternalTopic(target, logger, checkpointsTopic, config["checkpoints.topic.replication.factor"]);
    const isAtSource = config["offset-syncs.topic.location"].toLowerCase() === "source";
    const syncsTopic = this.#policy.offsetSyncsTopic(
      config[isAtSource ? "target.cluster.alias" : "source.cluster.alias"],
    );
    const kafka = isAtSource ? this.#source : target;
    // The connector for topics may create it later.
    await createInternalTopic(kafka, logger, syncsTopic, -1);
    const syncs = new MirrorInternalTopic(kafka, syncsTopic, (record) =>
      this.#replay(record, (binary) => this.#syncs.add(decodeOffsetSync(binary))),
    );
    const checkpoints = new MirrorInternalTopic(target, checkpointsTopic, (record) =>
      this.#replay(record, (binary) => this.#remember(decodeCheckpoint(binary))),
    );
    try {
      await checkpoints.catchUp(signal);
      while (!signal.aborted) {
        await syncs.catchUp(signal);
        yield* this.#copyOffsets();
        await sleep(Math.max(config["emit.checkpoints.interval.seconds"] * 1000, 100));
      }
    } finally {
      syncs.close();
      checkpoints.close();
    }
  }

  #replay({ key, value, offset }: RawRecord, replay: (record: { key: Buffer; value: Buffer }) => void): void {
    if (key === null || value === null) return;
    try {
      replay({ key, value });
    } catch (error) {
      this.#context.logger.warn(
        `An offset sync or checkpoint at offset ${offset} is ignored: ${messageWithCauses(error)}`,
      );
    }
  }

  #remember(checkpoint: MirrorCheckpoint): void {
    const ofGroup = this.#checkpoints.get(checkpoint.group) ?? new Map<string, MirrorCheckpoint>();
    ofGroup.set(formatTopicPartition(checkpoint), checkpoint);
    this.#checkpoints.set(checkpoint.group, ofGroup);
  }

  async *#copyOffsets(): AsyncGenerator<SourceBatch, void, undefined> {
    const { clock, config, logger } = this.#context;
    await this.#refreshGroups();
    const isDue = clock.monotonicMs() >= this.#nextCommitMs;
    if (isDue) this.#nextCommitMs = clock.monotonicMs() + config["sync.group.offsets.interval.seconds"] * 1000;
    const offsets = await this.#withinLogs(await this.#translated());
    for (const [group, translated] of Map.groupBy(offsets, (each) => each.group)) {
      const isReset = translated.some((each) => this.#isReset(each));
      try {
        // A reset is committed first, because only the previous checkpoint shows it.
        if (config["sync.group.offsets.enabled"] && (isDue || isReset)) await this.#commit(group, translated);
      } catch (error) {
        logger.warn(
          `The translated offsets of the group ${group} could not be committed in the target cluster yet: ${messageWithCauses(error)}`,
        );
        if (isReset) continue;
      }
      for (const checkpoint of translated.filter((each) => this.#isNew(each))) {
        this.#remember(checkpoint);
        const { key, value } = encodeCheckpoint(checkpoint);
        const record = { topic: this.#policy.checkpointsTopic, partition: 0, timestampMs: clock.nowMs() };
        yield {
          records: [{ ...record, key: { value: key }, value: { value } }],
          partition: { group, partition: checkpoint.partition, topic: checkpoint.topic },
          offset: { offset: 0 },
        };
      }
    }
  }

  /** The current offsets of the groups, for the partitions that the target has. */
  async #translated(): Promise<Translated[]> {
    const { kafka: target } = this.#context;
    const offsets = await this.#sourceOffsets();
    const topics = [...new Set(offsets.map(({ topic }) => topic))];
    const sourceIds = await idsOf(this.#source, topics);
    const targetIds = await idsOf(
      target,
      topics.map((topic) => this.#policy.remoteTopic(topic)),
    );
    const found = offsets.flatMap((offset) => {
      const topic = this.#policy.remoteTopic(offset.topic);
      if (!targetIds.has(topic) || !sourceIds.has(offset.topic)) return [];
      const synced = { ...offset, topicId: sourceIds.get(offset.topic), targetTopicId: targetIds.get(topic) };
      const downstream = this.#syncs.translate(synced, offset.upstream);
      const firstUnread = this.#syncs.firstUnread(synced, offset.upstream);
      return [{ ...offset, topic, synced, downstream, firstUnread, end: this.#syncs.endOf(synced) }];
    });
    const ranges = await rangesOf(this.#context, found);
    const untranslated: Untranslated[] = [];
    const translated = found.flatMap(({ downstream, firstUnread, end, ...offset }) => {
      const range = ranges.get(formatTopicPartition(offset));
      // A restored target has lost synced records, and gets them again at other offsets.
      if (range === undefined || (end ?? 0) > range.end) return [];
      const logStart = range.start;
      const unread = firstUnread ?? range.end;
      const bounds = { ...offset, logStart, firstUnread: firstUnread === end ? range.end : unread };
      if (this.#isUntranslated(bounds, downstream)) untranslated.push(bounds);
      if (end === undefined && logStart < range.end && !this.#hasUnreadCopies(offset)) return [];
      const isAtDeletedMarker = downstream === logStart - 1 && (downstream === end || unread >= logStart);
      // A group that is before all syncs reads the whole copy. Without an offset in the log it might start at the end.
      const position = downstream === undefined || isAtDeletedMarker ? logStart : downstream;
      // A group that is before all syncs has not read the copy before the first one either.
      const oldestUnread = downstream === undefined && unread > 0 && !this.#startsAtEnd ? unread - 1 : unread;
      const hasDeletedCopies = oldestUnread < Math.min(logStart, end ?? 0);
      return [{ ...offset, logStart, hasDeletedCopies, downstream: position, firstUnread: Math.max(unread, logStart) }];
    });
    await this.#reportUntranslated(untranslated);
    return translated;
  }

  #isUntranslated(offset: Untranslated, downstream: number | undefined): boolean {
    const { synced, upstream, logStart, firstUnread } = offset;
    if (this.#syncs.isExact(synced, upstream) || firstUnread <= logStart) return false;
    // A checkpoint remains when the syncs from which it was translated are gone.
    const last = this.#lastOf(offset);
    if (last?.upstream === upstream && last.downstream > Math.max(downstream ?? 0, logStart)) return false;
    // One offset is that of a transaction marker.
    if (downstream !== undefined) return firstUnread > downstream + 1;
    return upstream > 0 || logStart > 0 || this.#startsAtEnd;
  }

  /** Nothing shows which of the target's records without syncs a group has read in the source. */
  async #reportUntranslated(untranslated: readonly Untranslated[]): Promise<void> {
    const { kafka, config, logger } = this.#context;
    if (!config["sync.group.offsets.enabled"]) return;
    // Syncs follow their records, so they get one round to arrive.
    const keyOf = (each: Untranslated): string =>
      JSON.stringify([each.group, each.topic, each.partition, this.#syncs.translate(each.synced, each.upstream)]);
    const lasting = untranslated.filter((each) => this.#untranslated.has(keyOf(each)));
    this.#untranslated = new Set(untranslated.map(keyOf));
    const ranges = await rangesOf(
      { kafka: this.#source, logger },
      lasting.map(({ synced }) => synced),
    );
    const inRange = lasting.filter(
      ({ synced, upstream }) => this.#startsAtEnd || upstream >= (ranges.get(formatTopicPartition(synced))?.start ?? 0),
    );
    const problems: Problem[] = [];
    for (const [group, partitions] of Map.groupBy(inRange, (each) => each.group)) {
      const committed = await fetchGroupOffsets(kafka, group, partitions).catch(() => []);
      const present = new Map(committed.map((each) => [formatTopicPartition(each), each.offset]));
      const behind = partitions.filter((each) => {
        const offset = present.get(formatTopicPartition(each)) ?? -1;
        const checkpoint = this.#lastOf(each)?.downstream ?? -1;
        const hasMoved = checkpoint > each.logStart && offset > checkpoint;
        return offset < each.firstUnread && !hasMoved;
      });
      if (behind.length === 0 || (await this.#hasMembers(group).catch(() => false))) continue;
      const names = `${behind.slice(0, 10).map(formatTopicPartition).join(", ")}${behind.length > 10 ? " and others" : ""}`;
      problems.push(
        createProblem(
          "group-not-translated",
          group,
          `The group ${group} may read records of ${names} again or miss some, because no offset sync covers its offsets in the source. Before it moves, let it read a newly copied record of each, or reset these offsets in this cluster.`,
        ),
      );
    }
    this.problems = problems;
    if (this.#reportsProblems) problemReporterOf(this.#context).setCurrent(problems);
  }

  async #hasMembers(group: string): Promise<boolean> {
    const [described] = await this.#context.kafka.admin().groups.describe([group]);
    return described?.error === undefined && (described?.members.length ?? 0) > 0;
  }

  /** A group is left to its `auto.offset.reset` only if it is out of range in the source, too. */
  async #withinLogs(translated: Translated[]): Promise<Translated[]> {
    const { config, logger } = this.#context;
    if (!config["sync.group.offsets.enabled"]) return translated;
    const isBehind = (each: Translated): boolean => each.hasDeletedCopies || each.downstream < each.logStart;
    const behind = translated.filter(isBehind).map(({ synced }) => synced);
    const ranges = await rangesOf({ kafka: this.#source, logger }, behind);
    return translated.map((each) =>
      each.upstream >= (ranges.get(formatTopicPartition(each.synced))?.start ?? Number.POSITIVE_INFINITY)
        ? { ...each, downstream: Math.max(each.downstream, each.logStart) }
        : { ...each, hasDeletedCopies: false },
    );
  }

  /** A killed worker can lose all offset syncs of a partition, but not its source offset. */
  #hasUnreadCopies({ synced: { topic, partition }, upstream }: Pick<Translated, "synced" | "upstream">): boolean {
    const { offsetOf, config } = this.#context;
    const copied = offsetOf({ cluster: config["source.cluster.alias"], partition, topic });
    // A move back begins after the last transaction marker of the opposite mirror.
    return this.#emitsOffsetSyncs && Number(copied?.offset) >= upstream + (this.#startsAtEnd ? 1 : 0);
  }

  async #sourceOffsets(): Promise<Omit<MirrorCheckpoint, "downstream">[]> {
    const { groups } = this.#source.admin({ brokerTimeoutMs });
    const found = this.#groups.length === 0 ? [] : await groups.offsetsOf(this.#groups);
    return found.flatMap(({ groupId: group, error, offsets = [] }) => {
      if (error !== undefined)
        this.#context.logger.warn(`The offsets of the group ${group} cannot be read: ${error.message}`);
      return offsets
        .filter((committed) => committed.error === undefined && this.#isTopicSelected(committed.topic))
        .map(({ topic, partition, offset, metadata }) => ({ group, topic, partition, upstream: offset, metadata }));
    });
  }

  #lastOf(checkpoint: Pick<MirrorCheckpoint, "group" | "topic" | "partition">): MirrorCheckpoint | undefined {
    return this.#checkpoints.get(checkpoint.group)?.get(formatTopicPartition(checkpoint));
  }

  /** A group only goes back if it did so in the source, or if the target's topic is a new or restored one. */
  #isReset(checkpoint: Translated): boolean {
    const last = this.#lastOf(checkpoint);
    return last !== undefined && (checkpoint.upstream < last.upstream || checkpoint.firstUnread < last.downstream);
  }

  #isNew(checkpoint: Translated): boolean {
    const { synced, upstream, downstream } = checkpoint;
    const last = this.#lastOf(checkpoint);
    if (last === undefined || this.#isReset(checkpoint) || downstream > last.downstream) return true;
    // The group has passed only transaction markers or aborted records. Without the syncs, only a checkpoint shows that.
    return downstream === last.downstream && upstream > last.upstream && this.#syncs.isExact(synced, upstream);
  }

  async #refreshGroups(): Promise<void> {
    const { config, clock } = this.#context;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#nextRefreshMs) return;
    const isRefreshed = config["refresh.groups.enabled"];
    this.#nextRefreshMs = isRefreshed
      ? nowMs + config["refresh.groups.interval.seconds"] * 1000
      : Number.POSITIVE_INFINITY;
    const listed = await this.#source.admin().groups.list();
    this.#groups = listed
      // Groups without members that only commit offsets have no protocol type.
      .filter(({ protocolType }) => ["consumer", "streams", ""].includes(protocolType))
      .map(({ groupId }) => groupId)
      .filter((group) => this.#isGroupSelected(group) && isAssignedToTask(group, this.#context.task));
  }

  /** A group with members in the target has moved, and so has one that is past its last checkpoint there. */
  async #commit(group: string, translated: readonly Translated[]): Promise<void> {
    const { groups } = this.#context.kafka.admin();
    const committed = await fetchGroupOffsets(this.#context.kafka, group, translated);
    const present = new Map(committed.map((each) => [formatTopicPartition(each), each.offset]));
    const changed = translated.filter((each) => {
      const offset = present.get(formatTopicPartition(each)) ?? -1;
      if (offset <= each.downstream) return offset < each.downstream;
      return this.#isReset(each) && offset <= (this.#lastOf(each)?.downstream ?? -1);
    });
    if (changed.length === 0 || (await this.#hasMembers(group))) return;
    const offsets = changed.map(({ topic, partition, downstream: offset, metadata }) => ({
      topic,
      partition,
      offset,
      metadata,
    }));
    for (const topic of new Set(changed.map((each) => each.topic))) this.#reportOtherSources(topic);
    for (const each of changed) this.#reportDeleted(each);
    for (const { error } of await groups.alterOffsets(group, offsets)) if (error !== undefined) throw error;
  }

  #reportDeleted(moved: Translated): void {
    const { group, logStart, hasDeletedCopies } = moved;
    if (!hasDeletedCopies) return;
    const message = `The group ${group} has not read records before offset ${logStart} of ${formatTopicPartition(moved)}, which only the source still has. Let it read them there before it moves.`;
    problemReporterOf(this.#context).raise(createProblem("group-skips-records", group, message));
  }

  /** One offset cannot show which records of each source a group has read. */
  #reportOtherSources(topic: string): void {
    const sources = this.#context.sourcesOf?.(topic) ?? [];
    if (sources.length > 1)
      problemReporterOf(this.#context).raise(
        createProblem(
          "group-skips-records",
          topic,
          `The connectors ${sources.join(", ")} write to ${topic}, so groups whose offsets are copied may skip its records. Set sync.group.offsets.enabled=false or give each source its own topics, and then reset the groups in this cluster.`,
        ),
      );
  }
}

/** Topics that do not exist are missing. */
async function idsOf(kafka: Kafka, topics: readonly string[]): Promise<ReadonlyMap<string, string | undefined>> {
  const found = topics.length === 0 ? [] : await kafka.admin().topics.describe(topics);
  return new Map(found.flatMap((topic) => (topic.error === undefined ? [[topic.name, nonZeroTopicId(topic.id)]] : [])));
}

/** The first and the end offsets, by partition. Unavailable partitions are missing. */
async function rangesOf(
  { kafka, logger }: Pick<Context, "kafka" | "logger">,
  named: readonly Pick<MirrorCheckpoint, "topic" | "partition">[],
): Promise<ReadonlyMap<string, { readonly start: number; readonly end: number }>> {
  const partitions = [
    ...new Map(
      named.map(({ topic, partition }) => [formatTopicPartition({ topic, partition }), { topic, partition }]),
    ).values(),
  ];
  if (partitions.length === 0) return new Map();
  const { records } = kafka.admin({ brokerTimeoutMs });
  const [starts, ends] = await Promise.all([
    records.offsets(partitions, "earliest"),
    records.offsets(partitions, "latest"),
  ]);
  const error = ends.find((each) => each.error?.retriable)?.error;
  if (error !== undefined) logger.warn(`Groups get no offsets for an unavailable partition yet: ${error.message}`);
  return new Map(
    starts.flatMap(({ offset: start, ...partition }, index) => {
      const end = ends[index]?.offset;
      return start === undefined || end === undefined ? [] : [[formatTopicPartition(partition), { start, end }]];
    }),
  );
}
