/**
 * Finds the groups that need somebody: those that are behind, and those that nobody reads for any more. A cluster may
 * have 15,000 groups, so each look measures some of them, those that were not measured for longest.
 */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import { delayedTopicOf, listQueueNames, readyTopicOf } from "@samsa/client/internals";
import type { Clock } from "@samsa/env";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf, httpStatusForError } from "../failure.ts";
import { isShareGroupNotFoundError } from "./describe-any-group.ts";
import { findFinishedGroups } from "./finished-groups.ts";
import { type GroupLag, sumPartitionLags } from "./group-lag.ts";
import { fetchShareGroupPositions } from "./group-positions.ts";
import { forecastLag, type LagForecast, OffsetTrend } from "./rates.ts";
import { withoutDeletedRecords } from "./without-deleted-records.ts";

/** Groups that one look measures. */
const groupsOfLookMax = 2000;
/** Several pages share the results of a look. */
const lookMs = 4000;
/** How long the next record has to wait until a group counts as behind. */
const lateMs = 60_000;
/** Groups that are described. The others are only counted. */
const lateMax = 20;

export interface LaggingGroup {
  readonly name: string;
  readonly lag: number;
  /** Why the lag is incomplete. */
  readonly trouble: string | null;
  readonly worst: NonNullable<GroupLag["worst"]>;
  readonly hasMembers: boolean;
  /** Whether it is the share group of the queue with this name. */
  readonly isQueue: boolean;
  /** How long the next record of the worst partition has been waiting; null if unknown. */
  readonly waitingMs: number | null;
  /** Null until there is enough data. */
  readonly outlook: LagForecast | null;
}

export interface LaggingGroups {
  /** Those with the most lag first. */
  readonly late: readonly LaggingGroup[];
  /** The number of groups without members that have not read everything, and that are not in `late`. */
  readonly more: number;
  /** The number of groups that were measured at least once, of `total`. */
  readonly known: number;
  readonly total: number;
  /** Why groups may be missing: they could not be listed, or their lag could not be measured. */
  readonly missing: readonly string[];
}

interface Watched {
  /** A consistent view rightly stands still during a long step, and reports a stall itself. */
  readonly hasSteps: boolean;
  readonly lag: GroupLag;
  /** Where the group goes on in its worst partition. */
  readonly next: (TopicPartition & { readonly offset: number }) | undefined;
  /** Its partitions with a lag. */
  readonly behind: readonly Position[];
  readonly trend: OffsetTrend;
  /** Why the group or one of its partitions could not be measured. */
  readonly error: KafkaError | undefined;
  readonly atMs: number;
}

/** A partition that a group reads. */
interface Position extends TopicPartition {
  readonly offset: number | null;
  readonly endOffset?: number | null | undefined;
  readonly lag?: number | null | undefined;
  readonly error?: KafkaError | undefined;
}

export class LaggingGroupMonitor {
  readonly #context: ConsoleContext;
  readonly #admin: Admin;
  readonly #clock: Clock;
  readonly #watched = new Map<string, Watched>();
  #last: Promise<LaggingGroups> | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(context: ConsoleContext) {
    this.#context = context;
    this.#admin = context.admin;
    this.#clock = context.clock;
  }

  look(): Promise<LaggingGroups> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#last === undefined || nowMs - this.#lastMs >= lookMs) {
      this.#lastMs = nowMs;
      this.#last = this.#look();
      this.#last.catch(() => {
        this.#last = undefined;
      });
    }
    return this.#last;
  }

  async #look(): Promise<LaggingGroups> {
    const missing = new Set<string>();
    const onMissing = (error: KafkaError): void => void missing.add(errorMessageOf(error));
    const groups = await this.#admin.groups.list({ onMissing });
    const names = new Set(groups.map(({ groupId }) => groupId));
    for (const name of this.#watched.keys()) if (!names.has(name)) this.#watched.delete(name);
    const measuredMs = (name: string): number => this.#watched.get(name)?.atMs ?? Number.NEGATIVE_INFINITY;
    const next = groups.toSorted((a, b) => measuredMs(a.groupId) - measuredMs(b.groupId)).slice(0, groupsOfLookMax);
    const isShared = ({ type }: { readonly type: string }): boolean => type.toLowerCase() === "share";
    await Promise.all([
      this.#measure(next.filter((group) => !isShared(group)).map(({ groupId }) => groupId)),
      this.#measureShared(next.filter(isShared).map(({ groupId }) => groupId)),
    ]);
    const members = new Map(groups.map(({ groupId, state }) => [groupId, state !== "Empty" && state !== "Dead"]));
    const shared = new Set(groups.filter(isShared).map(({ groupId }) => groupId));
    // What users may not see is not missing for them.
    for (const { error } of this.#watched.values())
      if (error !== undefined && httpStatusForError(error) !== 403) onMissing(error);
    const late = await this.#late(members, shared);
    return { ...late, known: this.#watched.size, total: groups.length, missing: [...missing] };
  }

  async #measure(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    const groups = await this.#admin.groups.offsetsOf(names);
    const unread = await withoutDeletedRecords(
      this.#admin,
      groups.map(({ offsets = [] }) => offsets),
    );
    for (const [index, { groupId, offsets = [], error }] of groups.entries())
      this.#note(groupId, offsets, error, unread[index]);
  }

  async #measureShared(names: readonly string[]): Promise<void> {
    await Promise.all(
      names.map(async (name) => {
        try {
          const positions = await fetchShareGroupPositions(this.#admin, name, []);
          // That topic can still have cancelled jobs, and a queue's own status tells whether its scheduled jobs run.
          this.#note(
            name,
            positions.filter(({ topic }) => topic !== readyTopicOf(name)),
          );
        } catch (error) {
          if (!KafkaError.is(error)) throw error;
          this.#note(name, [], isShareGroupNotFoundError(error) ? undefined : error);
        }
      }),
    );
  }

  /** The trend follows the committed offsets, because retention is no reading. The rest follows `positions`. */
  #note(name: string, committed: readonly Position[], groupError?: KafkaError, positions = committed): void {
    const error = groupError ?? positions.find((each) => each.error !== undefined)?.error;
    const before = this.#watched.get(name);
    // The sums jump when a partition returns, which would look like records that were read.
    const trend = before !== undefined && before.error === undefined ? before.trend : new OffsetTrend();
    const atMs = this.#clock.monotonicMs();
    const sum = { atMs, offset: 0, endOffset: 0 };
    for (const { endOffset, lag } of committed) {
      sum.offset += (endOffset ?? 0) - (lag ?? 0);
      sum.endOffset += endOffset ?? 0;
    }
    trend.add(sum);
    const lag = sumPartitionLags(name, positions);
    const { topic, partition } = lag.worst ?? {};
    const worst = positions.find((each) => each.topic === topic && each.partition === partition);
    const next = worst === undefined || worst.offset === null ? undefined : { ...worst, offset: worst.offset };
    const hasSteps =
      name.startsWith("_samsa-sql-") && positions.some((each) => each.topic.startsWith(`${name}-progress-`));
    this.#watched.set(name, {
      hasSteps,
      lag,
      next,
      behind: positions.filter((each) => (each.lag ?? 0) > 0),
      trend,
      error,
      atMs,
    });
  }

  async #late(
    hasMembers: ReadonlyMap<string, boolean>,
    shared: ReadonlySet<string>,
  ): Promise<Pick<LaggingGroups, "late" | "more">> {
    const lagging = [...this.#watched].filter(([, { lag }]) => (lag.lag ?? 0) > 0);
    const stopped = lagging.filter(([name]) => hasMembers.get(name) === false && !shared.has(name));
    const [queues, finished] = await Promise.all([
      // Each group of a queue has the name of its topic.
      lagging.some(([name, { lag }]) => lag.worst?.topic === name) ? listQueueNames(this.#admin) : ([] as string[]),
      findFinishedGroups(this.#context, new Map(stopped.map(([name, watched]) => [name, watched.behind]))),
    ]);
    // Delayed jobs are meant to wait.
    const delayed = new Set(queues.map(delayedTopicOf));
    const behind = lagging
      .flatMap(([name, watched]) => (finished.has(name) || delayed.has(name) ? [] : watched))
      .toSorted((a, b) => (b.lag.lag ?? 0) - (a.lag.lag ?? 0));
    const requested = behind.slice(0, lateMax * 2);
    const waiting = await this.#waitingMs(requested);
    const late = requested.flatMap(({ lag: { name, lag, worst, trouble }, trend, hasSteps }, index): LaggingGroup[] => {
      const waitingMs = waiting[index] ?? null;
      const { rates } = trend;
      const isRead = hasMembers.get(name) === true || (rates?.readPerSecond ?? 0) > 0;
      const outlook = isRead ? forecastLag(lag ?? 0, waitingMs, rates) : ({ kind: "unread" } as const);
      const isLate = !isRead || (outlook?.kind !== "keeps-up" && (waitingMs ?? 0) >= lateMs);
      if (worst === null || !isLate || (hasSteps && (outlook === null || outlook.kind === "stands-still"))) return [];
      const isQueue = shared.has(name) && queues.includes(name);
      return [{ name, lag: lag ?? 0, trouble, worst, hasMembers: isRead, isQueue, waitingMs, outlook }];
    });
    const others = behind.slice(requested.length).filter(({ lag: { name } }) => hasMembers.get(name) === false);
    return { late: late.slice(0, lateMax), more: Math.max(0, late.length - lateMax) + others.length };
  }

  /** How long the next record of each group's worst partition has been waiting. */
  async #waitingMs(groups: readonly Watched[]): Promise<(number | null)[]> {
    const partitions = groups.flatMap(({ next }) => next ?? []);
    const responses = (await this.#admin.groups.waitingMs(partitions)).values();
    return groups.map(({ next }) => (next === undefined ? null : (responses.next().value?.waitingMs ?? null)));
  }
}
