/** `samsa standby follow`: repeats rounds until it is stopped, shows their progress, and stores it in the standby. */
import { KafkaError } from "@samsa/client";
import { readableDuration, sleep } from "@samsa/env";
import { type FollowerReport, followerReportKeyPrefix, type StandbyTopicState } from "@samsa/metadata/configuration";
import { crc32c } from "@samsa/protocol/records";
import { requireAllSucceeded } from "../backup/backup-client.ts";
import { formatTruncatedList } from "../backup/restore-plan.ts";
import { readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { Follower, type Round, takenNamesProblem } from "./follower.ts";
import { type Link, problemOf, type StandbyOptions, storeStates } from "./link.ts";
import { findGrownTopics } from "./source-producers.ts";
import { compareBrokerSettings, differingSettingsNote } from "./source-settings.ts";

const roundMs = 1000;
/** The interval of reports, and of copying settings. */
const reportMs = 10_000;
const reportedProblemsMax = 5;
const problemLengthMax = 1000;
/** A report is the value of a setting, which has at most 32 KB. */
const reportedTopicsMax = 50;

/** Resolves when `stopped` does. It may be stopped at any point, because all its state is in the standby. */
export async function follow(
  terminal: Terminal,
  link: Link,
  options: StandbyOptions,
  stopped: Promise<void>,
): Promise<void> {
  const follower = new Follower(link);
  const progress = new Progress(terminal, link, options);
  const ending = new AbortController();
  const { signal } = ending;
  const repeat = async (intervalMs: number, work: () => Promise<boolean>): Promise<void> => {
    while (!signal.aborted) {
      const nextMs = link.clock.monotonicMs() + intervalMs;
      const hasMore = await work();
      if (!hasMore) await sleep(link.clock, Math.max(0, nextMs - link.clock.monotonicMs()), { signal });
    }
  };
  const run = async (): Promise<void> => {
    // Fails for a mistyped address. Later outages are retried.
    await link.check();
    terminal.writeMessage(`Following ${options.from}. Ctrl-C stops; the same command continues.`);
    const rounds = repeat(roundMs, async () => {
      const round = await follower.round().catch(problemOf);
      if (!signal.aborted) await progress.add(round);
      return typeof round !== "string" && round.recordsBehind > 0 && round.bytes > 0;
    });
    const settings = repeat(reportMs, async () => {
      // The rounds report a cluster that cannot be reached.
      const steps = [() => follower.copySettings(), () => compareBrokerSettings(link).then(differingSettingsNote)];
      for (const step of steps) {
        const problems = await step().catch((error: unknown) => (KafkaError.is(error) ? [] : [problemOf(error)]));
        if (signal.aborted) break;
        problems.forEach(link.warnOnce);
      }
      return false;
    });
    await Promise.all([rounds, settings]);
  };
  try {
    await Promise.race([run(), stopped]);
  } finally {
    ending.abort();
  }
}

class Progress {
  readonly #terminal: Terminal;
  readonly #link: Link;
  readonly #options: StandbyOptions;
  /** Followers with the same options share a report. */
  readonly #id: string;
  #lastComplete: Round | undefined;
  #last: Round | undefined;
  #grownTopics: readonly string[] = [];
  #bytes = 0;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #storedMs: number | undefined;

  constructor(terminal: Terminal, link: Link, options: StandbyOptions) {
    this.#terminal = terminal;
    this.#link = link;
    this.#options = options;
    const { from, topics = [], exclude = [] } = link.options;
    this.#id = crc32c(Buffer.from(JSON.stringify([from, topics.toSorted(), ...exclude.toSorted()]))).toString(16);
  }

  /** `round` is the reason if the round has failed. */
  async add(round: Round | string): Promise<void> {
    const link = this.#link;
    const problems = typeof round === "string" ? [round] : [...round.problems];
    let isUrgent = false;
    if (typeof round !== "string") {
      const { stopped, followed, target, hasPromoted } = round.topics;
      this.#last = round;
      this.#bytes += round.bytes;
      if (round.isComplete) this.#lastComplete = round;
      for (const stop of stopped.values())
        link.warnOnce(`${stop.stopped} Its copy is kept, but not continued. Deleting the copy starts it again.`);
      if (round.isComplete && followed.length === 0 && hasPromoted)
        link.warnOnce(
          "All topics are promoted. The follower can be stopped. Until then it reports records that arrive in the source.",
        );
      problems.push(...takenNamesProblem(round.topics));
      if (round.activeGroups.length > 0)
        problems.push(
          `The offsets of these groups are not copied, because they have members in the standby: ${formatTruncatedList(round.activeGroups)}.`,
        );
      isUrgent =
        (round.isComplete && followed.some(({ state }) => state.follower === undefined)) ||
        [...stopped].some(([name, stop]) => target.standbyTopics.get(name)?.stopped !== stop.stopped);
    }
    const elapsedMs = link.clock.monotonicMs() - this.#reportedMs;
    if (!isUrgent && elapsedMs < reportMs) return;
    this.#reportedMs = link.clock.monotonicMs();
    const before = this.#grownTopics;
    if (typeof round !== "string" && round.topics.unavailable.length === 0)
      this.#grownTopics = await findGrownTopics(link, round.topics.promoted, before).catch(() => before);
    if (this.#grownTopics.length > 0)
      problems.unshift(
        `These promoted topics have newer records in the source, which are not copied: ${formatTruncatedList(this.#grownTopics)}. Move their producers.`,
      );
    const shown = [...new Set(problems)].slice(0, reportedProblemsMax).map((text) => text.slice(0, problemLengthMax));
    await this.#store(shown).catch((error: unknown) =>
      shown.push(`The progress cannot be stored. ${problemOf(error)}`),
    );
    this.#show(shown);
  }

  async #store(problems: readonly string[]): Promise<void> {
    const link = this.#link;
    const { standbyTopics, followerReports, topics } = await link.standby.exportMetadata("any");
    const stored = followerReports.find(({ id }) => id === this.#id);
    const isFollowing = [...standbyTopics.values()].some(({ source }) => source !== undefined);
    if (!isFollowing && this.#grownTopics.length === 0 && !stored?.grownTopics.length) return;
    const ids = new Set(topics.map(({ id }) => id));
    const complete = this.#lastComplete?.topics.followed.filter(({ copy }) => ids.has(copy.id)) ?? [];
    const completeNames = new Set(complete.map(({ name }) => name));
    const stops: [string, StandbyTopicState][] = [];
    const starts: [string, StandbyTopicState][] = [];
    for (const [name, { source, createdMs, completeMs, follower, stopped, isStoppedForGood }] of standbyTopics) {
      if (source === undefined || isStoppedForGood) continue;
      const stop = this.#last?.topics.stopped.get(name);
      if (stop !== undefined && stop.stopped !== stopped) stops.push([name, { createdMs, completeMs, ...stop }]);
      else if (stop === undefined && completeNames.has(name) && follower !== this.#id)
        starts.push([name, { createdMs, follower: this.#id }]);
    }
    // In this order, so that no topic ever names a time that it has not reached.
    requireAllSucceeded(await storeStates(link.standby, stops));
    this.#storedMs = Math.max(stored?.completeMs ?? 0, this.#lastComplete?.startedMs ?? 0) || undefined;
    const report: Omit<FollowerReport, "id"> = {
      from: this.#options.from ?? "",
      reportedMs: link.nowMs(),
      completeMs: this.#storedMs,
      recordsBehind: this.#last?.recordsBehind ?? 0,
      problems,
      grownTopics: this.#grownTopics.slice(0, reportedTopicsMax),
      excluded: this.#options.exclude ?? [],
    };
    const set = { [followerReportKeyPrefix + this.#id]: JSON.stringify(report) };
    requireAllSucceeded(await link.standby.admin.configs.alter([{ type: "broker", name: "", set }]));
    requireAllSucceeded(await storeStates(link.standby, starts));
  }

  #show(problems: readonly string[]): void {
    const completeMs = this.#lastComplete?.startedMs ?? this.#storedMs;
    const { recordsBehind = 0, topics, groups = [] } = this.#last ?? {};
    const counts = { topics: topics?.followed.length ?? 0, groups: groups.length, recordsBehind };
    if (this.#options.json) {
      const line = { completeTimestamp: completeMs ?? null, ...counts, copiedBytes: this.#bytes, problems };
      this.#terminal.write(`${JSON.stringify(line)}\n`);
      return;
    }
    const state =
      completeMs === undefined
        ? "First copy"
        : `Complete as of ${readableDuration(Math.max(0, this.#link.nowMs() - completeMs))} ago`;
    this.#terminal.writeMessage(
      `${state}. Topics: ${counts.topics}, groups: ${counts.groups}, copied: ${readableSize(this.#bytes)}, records left: ${recordsBehind}.`,
    );
    for (const problem of problems) this.#terminal.writeMessage(`  ${problem}`);
  }
}
