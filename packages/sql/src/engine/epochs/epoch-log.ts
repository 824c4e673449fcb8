/**
 * Writes and follows the topic of epochs. A server takes a *sample*, which is the end offsets of all sources, and
 * appends the sample as an epoch if something has changed. For the topic of a database's table, the sample takes the
 * connector's *boundary* instead: the end offsets between two transactions of the database.
 *
 * All servers write the topic, and there is no leader. A record names the offset that its writer expects, and is valid
 * only at that offset. If servers A and B both expect offset 12, and A's record arrives first, then B's record lands at
 * offset 13. Every server ignores B's record, and B tries again.
 *
 * Invariant: each epoch was sampled after the previous epoch was written, or is the previous epoch with later
 * boundaries, or is merged with the previous epoch (`merge-epochs.ts`).
 */

import { type Kafka, KafkaError, type Producer, type TopicInfo } from "@samsa/client";
import {
  areSameEnds,
  coversEnds,
  createTopic,
  Deadline,
  FetchPause,
  fetchAvailableEnds,
  isPartialBoundary,
  isUnread,
  missingTopicOperations,
  type PartialBoundary,
  type SourceBoundaries,
  type SourceBoundary,
  StableEnds,
  type TopicEnds,
  topicEndsOf,
} from "@samsa/client/internals";
import { Mutex } from "../topics/mutex.ts";
import { type Epoch, isPartOf, type OutdatedColumns, rankOf } from "../views/task/barriers.ts";
import { smallSegments } from "../views/task/shared-store.ts";
import { CommitLog, type CommitParts, commitLogDeniedError } from "./commit-log.ts";
import { EpochBreaks } from "./epoch-breaks.ts";
import { partialEpochsMax } from "./epoch-pacing.ts";
import { fetchOffsetOf, isLoaded, type LogTail, type LogTails } from "./log-tails.ts";
import { mergeEpochs, type NewEpoch } from "./merge-epochs.ts";

/** The sources as this server last saw them, without the sources that were unavailable. */
export interface SourceSample {
  readonly ends: TopicEnds;
  /** By topic, the time up to which a reader with these ends is complete. */
  readonly completeMs: ReadonlyMap<string, number>;
  /** The ends and times of these topics hold only for a reader of their other columns. */
  readonly outdatedColumns: OutdatedColumns;
  readonly boundaries: ReadonlyMap<string, SourceBoundary>;
  /** The topics whose times are held by an open transaction. */
  readonly withOpenTransaction: ReadonlySet<string>;
  /** Whether the sample leaves out a commit that is visible in only some of its partitions so far. */
  readonly isHeldBack: boolean;
  /** Whether all sources are available, and none has an open transaction. */
  readonly isSteady: boolean;
  /** When the brokers were asked. */
  readonly timeMs: number;
}

export interface ClockSample {
  /** The value of `now()` for the next epoch. */
  readonly clockMs: number;
  readonly isDue: boolean;
  /** Infinite if no view waits for the clock. */
  readonly dueInMs: number;
}

const version = 1;
const configs = { "cleanup.policy": "delete", "retention.ms": "3600000", "retention.bytes": "-1", ...smallSegments };
/** The last epochs never expire, because a stored table needs them after a crash, however long the stop was. */
const epochsConfigs = { ...configs, "retention.ms": "-1", "retention.bytes": "10485760" };
/** An epoch is remembered for `keptPerRank * rankOf(epoch)` full epochs, so that slow views still share an epoch. */
const keptPerRank = 16;
/** A partial epoch can be the newest common epoch of two views, until both have published a full epoch. */
const keptPartial = 3 * partialEpochsMax;
/** A server that starts reads the epochs that a busy table can have published since its last checkpoint. */
const recentOffsets = 512;
const sampleTimeoutMs = 3000;
/** Each record has this mark once a server has written the commit log. Until then, samples skip the commit log. */
const commitLogMark = { hasCommitLog: true };

export class EpochLog {
  /** The remembered epochs, oldest first. */
  recent: readonly Epoch[] = [];
  /** The epochs before these breaks stay in `recent`. */
  readonly breaks: EpochBreaks = new EpochBreaks();
  sample: SourceSample | undefined;
  readonly tail: LogTail;
  onEpoch: (epoch: Epoch) => void = () => {};
  /** Called with the views that have live queries on a server without their tasks. */
  onNotice: (topics: readonly string[]) => void = () => {};
  /** Called with the metadata of each sample. The sample waits for the returned promise. */
  onMetadata: (topics: readonly TopicInfo[]) => Promise<unknown> | undefined = () => undefined;
  /** Whether no other server is known to run. */
  isAlone: () => boolean = () => false;
  /** An old epoch is remembered while this function returns true. */
  isNeeded: (epoch: Epoch) => boolean = () => false;
  readonly #sampling: Mutex;
  readonly #kafka: Kafka;
  readonly #boundaries: SourceBoundaries;
  readonly #stableEnds: StableEnds;
  readonly #producer: Producer<string, string>;
  readonly #commitsProducer: Producer<string, string>;
  /** The offset after the last record that was taken. */
  #nextOffset = 0;
  readonly #commitsTopic: string;
  readonly #tails: LogTails;
  /**
   * A server that is alone stops fetching, because it knows the epochs that it writes. No other tail is durable, so no
   * other tail shares the suspended reader.
   */
  readonly #pause: FetchPause;
  #commits: CommitLog | undefined;
  #marking: Promise<unknown> | undefined;

  constructor(
    kafka: Kafka,
    topic: string,
    commitsTopic: string,
    tails: LogTails,
    boundaries: SourceBoundaries,
    sampling: Mutex = new Mutex(),
  ) {
    this.#sampling = sampling;
    this.#kafka = kafka;
    this.#commitsTopic = commitsTopic;
    this.#tails = tails;
    this.#boundaries = boundaries;
    this.#stableEnds = new StableEnds(kafka.cluster);
    this.#producer = kafka.producer({ lingerMs: 0 });
    this.#commitsProducer = kafka.producer({ lingerMs: 0 });
    this.#pause = new FetchPause(kafka.cluster.world.clock);
    this.tail = tails.follow(topic, {
      isDurable: true,
      recentOffsets,
      prepare: async () => {
        this.#nextOffset = 0;
        await ensureInternalTopic(kafka, topic, epochsConfigs);
      },
      take: ({ value, offset }) => {
        this.#take(String(value), offset);
        // Every record counts as a state: if no recent record is an epoch, this server writes a new epoch.
        return true;
      },
    });
    this.#pause.suspend = (isSuspended) => this.tail.reader.suspend(isSuspended);
  }

  /**
   * Samples the topics, and appends an epoch if a topic has changed, the clock `isDue`, or the newest epoch is for
   * fewer views than `only`. Returns false if another server's record came first. If a reader waits for the sample
   * (`isAwaited`), the sample is merged with the epochs that arrive meanwhile.
   */
  async update(
    topics: readonly string[],
    { clockMs, isDue }: ClockSample,
    signal: AbortSignal,
    only?: Epoch["only"],
    isAwaited = false,
  ): Promise<boolean> {
    const { clock } = this.#kafka.cluster.world;
    const [offset, commits] = [this.#endOffset, this.#commits];
    const newest = this.recent.at(-1);
    const timeMs = Math.floor(clock.nowMs());
    const stable = await this.#sampling.run(() =>
      this.#stableEnds.sample(topics, timeMs, new Deadline(clock, sampleTimeoutMs, signal)),
    );
    const { ends: available, heldMs, metadata } = stable;
    await this.onMetadata(metadata);
    const ends = new Map<string, readonly number[]>(available);
    const completeMs = new Map<string, number>();
    for (const topic of topics) {
      const last = newest?.ends.get(topic);
      if (newest === undefined || last === undefined || ends.has(topic)) continue;
      ends.set(topic, last);
      completeMs.set(topic, newest.completeMs.get(topic) ?? newest.timeMs);
    }
    const boundaries = await this.#boundaries.latest(new Map(ends));
    const outdated = this.#connectorsBehind(newest, boundaries);
    const outdatedColumns = new Map<string, readonly string[]>();
    for (const [topic, boundary] of boundaries) {
      const [bounded, columns] = outdated.has(boundary.connector)
        ? [newest?.ends.get(topic), newest?.outdatedColumns?.get(topic)]
        : [(boundary.partial ?? boundary).ends, boundary.partial?.outdatedColumns];
      if (columns !== undefined) outdatedColumns.set(topic, columns);
      if (bounded === undefined) ends.delete(topic);
      else ends.set(topic, bounded);
    }
    const writable = [...available.keys()].filter((topic) => !boundaries.has(topic));
    const heldBack = await this.#holdBack(ends, newest, writable, signal);
    for (const [topic, lower] of heldBack) {
      ends.set(topic, lower);
      const lastMs = newest?.ends.has(topic) ? (newest.completeMs.get(topic) ?? newest.timeMs) : 0;
      completeMs.set(topic, Math.max(lastMs, this.sample?.completeMs.get(topic) ?? 0));
      available.delete(topic);
    }
    for (const [topic, own] of ends) {
      if (!available.has(topic) && !boundaries.has(topic)) continue;
      // Each view checks the epoch's columns itself.
      const ignoresColumns = (_: string, columns: readonly string[]): boolean =>
        columns.every((name) => outdatedColumns.get(topic)?.includes(name));
      const sampled = { ends: own, sampledMs: timeMs, ignoresColumns };
      const latestMs = (boundaries.has(topic) ? undefined : heldMs.get(topic)) ?? Number.POSITIVE_INFINITY;
      completeMs.set(topic, Math.min(latestMs, this.#boundaries.completenessOf(topic, sampled).completeMs));
    }
    this.sample = {
      boundaries,
      withOpenTransaction: new Set(writable.filter((topic) => heldMs.has(topic))),
      isHeldBack: heldBack.size > 0,
      isSteady: topics.every((topic) => available.has(topic)) && !writable.some((topic) => heldMs.has(topic)),
      timeMs,
      completeMs,
      outdatedColumns,
      ends: new Map([...ends].filter(([topic]) => available.has(topic))),
    };
    const unread = topics.filter((topic) => {
      const boundary = boundaries.get(topic);
      return boundary && outdated.has(boundary.connector) ? newest?.unread?.includes(topic) : isUnread(boundary?.fault);
    });
    // A view must not wait for a table that is read again.
    const hasResumed = newest?.unread?.some((topic) => topics.includes(topic) && !unread.includes(topic));
    const hasSameColumns = topics.every(
      (topic) => String(outdatedColumns.get(topic)) === String(newest?.outdatedColumns?.get(topic)),
    );
    const isUnchanged = newest !== undefined && !hasResumed && hasSameColumns && isPartOf(ends, newest.ends);
    if (isUnchanged && isFor(newest, only) && !isDue) return true;
    const epoch = { only, timeMs, clockMs, ends, outdatedColumns, completeMs, ...(unread.length > 0 && { unread }) };
    const latest = this.recent.at(-1);
    const mayMerge = isAwaited && newest && latest && latest !== newest && commits === this.#commits;
    const merged = mayMerge ? mergeEpochs(newest, latest, epoch) : undefined;
    return merged ? this.#append(merged, this.#endOffset, signal) : this.#append(epoch, offset, signal);
  }

  /**
   * Like `update`, but without asking the brokers: the topics of connectors move to the boundaries that have arrived,
   * and all other topics keep their ends. Returns undefined if anything else has changed, which needs a sample.
   */
  advance(
    topics: readonly string[],
    clockMs: number,
    signal: AbortSignal,
    only?: Epoch["only"],
  ): Promise<boolean> | undefined {
    const [{ sample }, newest] = [this, this.recent.at(-1)];
    if (sample === undefined || newest === undefined || newest.unread) return undefined;
    if (sample.outdatedColumns.size > 0 || newest.outdatedColumns?.size) return undefined;
    const [ends, completeMs] = [new Map<string, readonly number[]>(), new Map<string, number>()];
    const next = { ends: new Map(sample.ends), completeMs: new Map(sample.completeMs), boundaries: new Map() };
    for (const topic of topics) {
      const [last, sampled] = [newest.ends.get(topic), sample.ends.get(topic)];
      if (last === undefined || sampled === undefined) return undefined;
      const boundary = this.#boundaries.known(topic, last.length);
      if (boundary?.connector !== sample.boundaries.get(topic)?.connector) return undefined;
      if (boundary === undefined) {
        const sampledMs = areSameEnds(last, sampled) ? (sample.completeMs.get(topic) ?? 0) : 0;
        ends.set(topic, last);
        completeMs.set(topic, Math.max(newest.completeMs.get(topic) ?? newest.timeMs, sampledMs));
        continue;
      }
      // Only a sample tells whether another server has read further, or the topic has lost records.
      if (boundary.ends === undefined || isUnread(boundary.fault) || !coversEnds(boundary.ends, last)) return undefined;
      const own = this.#boundaries.completenessOf(topic, { ends: boundary.ends, sampledMs: sample.timeMs });
      for (const each of [{ ends, completeMs }, next]) {
        each.ends.set(topic, boundary.ends);
        each.completeMs.set(topic, own.completeMs);
      }
      next.boundaries.set(topic, boundary);
    }
    this.sample = { ...sample, ...next };
    if (isPartOf(ends, newest.ends) && isFor(newest, only)) return Promise.resolve(true);
    const timeMs = Math.floor(this.#kafka.cluster.world.clock.nowMs());
    return this.#append({ only, timeMs, clockMs, ends, completeMs }, this.#endOffset, signal);
  }

  /** Tells the owners of these views that live queries wait for them. A lost record only delays some steps. */
  sendNotice(topics: readonly string[]): void {
    if (topics.length === 0) return;
    this.#producer.send(this.tail.topic, { partition: 0, value: JSON.stringify({ live: topics }) }).catch(() => {});
  }

  /** Returns the stable ends of the available topics, which split no recorded commit. Writes no epoch. */
  async sampleWholeCommits(topics: readonly string[], outer: Deadline): Promise<TopicEnds> {
    const { cluster } = this.#kafka;
    const timeoutMs = Math.min(sampleTimeoutMs, Math.ceil(outer.leftMs));
    const deadline = new Deadline(cluster.world.clock, timeoutMs, outer.signal);
    const fetchEnds = (names: readonly string[]): Promise<TopicEnds> =>
      fetchAvailableEnds(cluster, names, { isReadCommitted: true, deadline });
    const ends = new Map(await this.#sampling.run(() => fetchEnds(topics)).catch(ignoreKafkaError));
    try {
      // Another server may just have begun the commit log, so this server first reads the epochs to their end.
      const [end = 0] = this.#commits ? [] : ((await fetchEnds([this.tail.topic])).get(this.tail.topic) ?? []);
      while (fetchOffsetOf(this.tail) !== undefined && this.#endOffset < end && !deadline.hasEnded) {
        this.#pause.end();
        await deadline.sleep(1);
      }
      const lowered = await this.#commits?.holdBack(ends, undefined, topics, deadline);
      for (const [topic, lower] of lowered ?? []) ends.set(topic, lower);
    } catch (error) {
      if (!KafkaError.is(error) || isDenial(error)) throw error;
      // Without the commit log, any of these ends can have half of a commit.
      return new Map();
    }
    // The commit log forgets the commits that an epoch contains, so no end may be below the newest epoch.
    const newest = this.recent.at(-1)?.ends;
    return new Map(
      Array.from(ends, ([topic, own]) => [topic, own.map((end, at) => Math.max(end, newest?.get(topic)?.[at] ?? 0))]),
    );
  }

  /** Whether this server has read the topic of epochs up to `end`. If not, a paused fetch resumes at once. */
  hasRead(end: number): boolean {
    if (this.#endOffset < end) this.#pause.end();
    return isLoaded(this.tail) && this.#endOffset >= end;
  }

  /** Must be called before the commit's transaction ends. */
  async recordCommit(parts: CommitParts): Promise<void> {
    this.#marking ??= this.#startCommitLog().catch((error: unknown) => {
      this.#marking = undefined;
      throw error;
    });
    await this.#marking;
    try {
      await this.#commitsProducer.send(this.#commitsTopic, { partition: 0, value: JSON.stringify({ parts }) });
    } catch (error) {
      throw isDenial(error) ? commitLogDeniedError(this.#commitsTopic, ["WRITE"]) : error;
    }
  }

  /** An unsent epoch does not matter. */
  async close(): Promise<void> {
    this.#pause.end();
    await Promise.allSettled([this.#producer, this.#commitsProducer].map((each) => each.close({ timeoutMs: 0 })));
  }

  get #endOffset(): number {
    return Math.max(this.#nextOffset, fetchOffsetOf(this.tail) ?? 0);
  }

  /** `offset` was the end of the topic when the epoch was sampled. */
  async #append(epoch: NewEpoch, offset: number, signal: AbortSignal): Promise<boolean> {
    if (offset < this.#nextOffset) return false;
    const { only, timeMs, clockMs, unread } = epoch;
    const newest = this.recent.at(-1);
    const number = newest === undefined ? offset : newest.number + 1;
    const value = JSON.stringify({
      version,
      offset,
      number,
      fullNumber: newest === undefined ? number : newest.fullNumber + Number(only === undefined),
      only,
      timeMs,
      clockMs,
      ...encodeEnds(epoch.ends, epoch.outdatedColumns ?? new Map()),
      completeMs: Object.fromEntries([...epoch.completeMs].filter(([, ms]) => ms !== timeMs)),
      unread,
      ...(this.#commits && commitLogMark),
    });
    if (this.isAlone()) this.#pause.noteWrite();
    const sending = this.#producer.send(this.tail.topic, { partition: 0, value });
    const deadline = new Deadline(this.#kafka.cluster.world.clock, 10 * sampleTimeoutMs, signal);
    const sent = await deadline.within(sending, "an epoch was not stored");
    if (sent.offset === offset) this.#take(value, offset);
    else this.#pause.end();
    return sent.offset === offset;
  }

  async #startCommitLog(): Promise<void> {
    const topic = this.#commitsTopic;
    // The mark would send all servers to a topic that they may not use.
    const missing = (await missingTopicOperations(this.#kafka, [topic], ["READ", "WRITE"])).get(topic);
    if (missing !== undefined) throw commitLogDeniedError(topic, missing);
    await ensureInternalTopic(this.#kafka, topic, configs);
    // The mark also invalidates the samples that are under way.
    await this.#producer.send(this.tail.topic, { partition: 0, value: JSON.stringify(commitLogMark) });
  }

  async #holdBack(
    sampled: TopicEnds,
    newest: Epoch | undefined,
    writable: readonly string[],
    signal: AbortSignal,
  ): Promise<TopicEnds> {
    const isUnchanged = writable.every((topic) => areSameEnds(sampled.get(topic), newest?.ends.get(topic)));
    if (this.#commits === undefined || isUnchanged) return new Map();
    const deadline = new Deadline(this.#kafka.cluster.world.clock, sampleTimeoutMs, signal);
    return this.#commits.holdBack(sampled, newest?.ends, writable, deadline);
  }

  /**
   * Returns the connectors of which another server has read later boundaries. Their topics keep the ends of `epoch`,
   * because an epoch may go back only if a source has lost records.
   */
  #connectorsBehind(epoch: Epoch | undefined, boundaries: SourceSample["boundaries"]): Set<string> {
    const behind = [...boundaries].filter(
      ([topic, { ends, partial }]) =>
        !coversEnds(ends ?? partial?.ends, epoch?.ends.get(topic)) && this.#boundaries.mayBeOutdated(topic),
    );
    return new Set(behind.map(([, { connector }]) => connector));
  }

  #take(value: string, offset: number): void {
    if (offset < this.#nextOffset) return;
    this.#nextOffset = offset + 1;
    const json = parseFields(value);
    if (Array.isArray(json.live)) this.onNotice(json.live);
    if (this.#commits === undefined && json.hasCommitLog === true) {
      const create = (): Promise<void> => ensureInternalTopic(this.#kafka, this.#commitsTopic, configs);
      this.#commits = new CommitLog(this.#kafka, this.#commitsTopic, this.#tails, create);
    }
    const epoch = decodeEpoch(json, offset);
    if (epoch === undefined) return;
    // The numbers ascend also if the topic was created again.
    const newest = this.recent.at(-1);
    const number = Math.max(epoch.number, (newest?.number ?? -1) + 1);
    const fullNumber = Math.max(epoch.fullNumber, (newest?.fullNumber ?? -1) + Number(epoch.only === undefined));
    this.breaks.note(newest, epoch);
    const kept = this.recent.filter(
      (each) =>
        this.breaks.nextMs.has(each.number) ||
        (each.only === undefined
          ? fullNumber - each.fullNumber < keptPerRank * rankOf(each) || this.isNeeded(each)
          : number - each.number < keptPartial),
    );
    const taken = { ...epoch, number, fullNumber };
    this.recent = [...kept, taken];
    this.onEpoch(taken);
  }
}

/** The user of an existing topic needs no permission to create it. */
export async function ensureInternalTopic(
  kafka: Kafka,
  name: string,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const [found] = await kafka.admin().topics.describe([name]);
  if (found?.error !== undefined) await createTopic(kafka, { name, partitions: 1, configs: settings });
}

/** In a stored record, the topics with outdated columns are under `partial` instead of `ends`. */
function encodeEnds(ends: TopicEnds, outdatedColumns: OutdatedColumns): object {
  const partial = Array.from(outdatedColumns, ([topic, columns]) => [
    topic,
    { ends: ends.get(topic), outdatedColumns: columns },
  ]);
  return {
    ends: Object.fromEntries([...ends].filter(([topic]) => !outdatedColumns.has(topic))),
    partial: partial.length === 0 ? undefined : Object.fromEntries(partial),
  };
}

function decodeEnds(json: {
  readonly ends: object;
  readonly partial?: object;
}): Pick<Epoch, "ends" | "outdatedColumns"> {
  const partial = Object.entries(json.partial ?? {}).filter((entry): entry is [string, PartialBoundary] =>
    isPartialBoundary(entry[1]),
  );
  return {
    ends: new Map([...topicEndsOf(json.ends), ...partial.map(([topic, { ends }]) => [topic, ends] as const)]),
    outdatedColumns: new Map(partial.map(([topic, { outdatedColumns }]) => [topic, outdatedColumns])),
  };
}

const isDenial = (error: unknown): boolean => KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED";

function ignoreKafkaError(error: unknown): undefined {
  if (!KafkaError.is(error)) throw error;
}

/** Whether all `views` take the epoch. Undefined stands for all views of the service. */
function isFor(epoch: Epoch, views: Epoch["only"]): boolean {
  return epoch.only === undefined || views?.every((topic) => epoch.only?.includes(topic)) === true;
}

function parseFields(value: string): ReturnType<typeof JSON.parse> {
  try {
    return JSON.parse(value) ?? {};
  } catch {
    return {};
  }
}

function decodeEpoch(json: ReturnType<typeof parseFields>, offset: number): Epoch | undefined {
  try {
    const completeMs = new Map<string, number>(Object.entries(json.completeMs));
    const { number, fullNumber, only, timeMs, clockMs, unread } = json;
    const isValid =
      json.version === version &&
      json.offset === offset &&
      [only, unread].every((topics) => topics === undefined || Array.isArray(topics)) &&
      [number, fullNumber, timeMs, clockMs, ...completeMs.values()].every(
        (each) => Number.isSafeInteger(each) && each >= 0,
      );
    return isValid ? { number, fullNumber, only, timeMs, clockMs, completeMs, unread, ...decodeEnds(json) } : undefined;
  } catch {
    return undefined;
  }
}
