/**
 * One view's entries in the status topic, which all servers follow. They say why the view is stopped, why it is *in
 * doubt* (it continues, but may be wrong), and which of its failed rows a user has acknowledged. They also have what
 * the view's checks must remember across restarts. The entries end with the view's query.
 *
 * The events that a user has skipped are entries of the whole service, so they also apply to views that are behind, and
 * to later views.
 */

import type { FailedRows } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { canAcknowledge, createProblem, type Problem, type ProblemFilter } from "@samsa/health/problems";
import type { Row } from "../../common/values/sql-value.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import { mergeEvents } from "../records/failure-parts.ts";
import { type FailureStore, failuresName, parseFailures } from "../records/row-failures.ts";
import { failedRowsReasonOf } from "./remedies.ts";
import type { StatusTopic } from "./status-topic.ts";

/** By topic. */
type OfTopics<Value> = Readonly<Record<string, Value>>;

interface Entries {
  /** The end offsets that the connectors' topics had when the view began. */
  start: { readonly ends?: OfTopics<readonly number[]> };
  /** The view has missed no deletion from before `completeMs`, in the topics with these ids. */
  checkpoint: { readonly completeMs?: number; readonly topicIds?: OfTopics<string> };
  stop: string;
  [ofSubject: `doubt:${string}`]: string;
  /** Set beside a doubt that is only about the view's own state, so that a rebuild ends it without a loss. */
  [ofSubject: `rebuild:${string}`]: true;
  /** Failed rows that were raised up to this time (`raisedMs`) are acknowledged. */
  [ofAttempt: `acknowledged:${string}`]: number;
  /** The failed rows of a view in stages, which has no steps for them. */
  [ofTask: `failed:${string}`]: Row;
  /** The timestamp of a record that had the column. */
  [ofColumn: `seen:${string}`]: number;
}

/** The unreadable events of a topic up to these offsets are left out of all views. */
type SkippedEvents = NonNullable<FailedRows["events"]> & { readonly topicId: string };

const skippedPrefix = "skipped:";
const doubtPrefix = "doubt:";
const failedPrefix = "failed:";

export class ViewStatus {
  readonly topic: StatusTopic;
  readonly #queryId: string;
  readonly #logger: Logger;
  readonly #running: TrackedQuery;

  constructor(topic: StatusTopic, running: TrackedQuery, logger: Logger) {
    this.topic = topic;
    this.#running = running;
    this.#queryId = running.query.id;
    this.#logger = logger;
  }

  /** The view's stop and doubts. Their details end with the remedy, and quote no record. */
  get problems(): Problem[] {
    const problems: Problem[] = [];
    for (const [name, reason] of this.topic.entriesOf(this.#queryId))
      if (name === "stop") problems.push(createProblem("view-stopped", "", String(reason)));
      else if (name.startsWith(doubtPrefix))
        problems.push(createProblem("view-in-doubt", name.slice(doubtPrefix.length), String(reason)));
    return problems;
  }

  /** Whether the view is in doubt, and a rebuild would end each of its doubts. */
  get needsRebuild(): boolean {
    const { problems } = this;
    return (
      problems.length > 0 &&
      problems.every(({ code, subject }) => code === "view-in-doubt" && this.get(`rebuild:${subject}`))
    );
  }

  /** The failed rows that are not acknowledged. */
  get failedRows(): FailedRows[] {
    const all = [...(this.#running.view?.steps.at(-1)?.failedRows ?? [])];
    for (const [name, entry] of this.topic.entriesOf(this.#queryId))
      if (name.startsWith(failedPrefix)) all.push(...parseFailures(entry as Row));
    return all.filter((failed) => !this.isAcknowledged(failed));
  }

  /** The problems of the failed rows. Their details can quote a record. */
  get rowProblems(): Problem[] {
    const byAge = this.failedRows.sort((one, other) => one.raisedMs - other.raisedMs);
    return Array.from(new Map(byAge.map((failed) => [failed.doing, failed])).values(), (failed) =>
      createProblem("rows-failed", failed.doing, failedRowsReasonOf(failed, this.#queryId)),
    );
  }

  isAcknowledged({ doing, raisedMs, events }: FailedRows): boolean {
    if (raisedMs <= (this.get(`acknowledged:${doing}`) ?? -1)) return true;
    const skipped = events && this.#skippedIn(events.topic)?.offsets;
    if (events === undefined || skipped === undefined) return false;
    return Object.entries(events.offsets).every(([partition, offset]) => offset <= (skipped[partition] ?? -1));
  }

  /**
   * The store for the failures of one task of a view in stages. Failed keys stay in memory, because they can be many.
   */
  readonly failuresOf = (task: string): FailureStore => {
    const keys = new Map<string, Row>();
    return {
      get: (name) => (name === failuresName ? this.get(`${failedPrefix}${task}`) : keys.get(name)),
      set: (name, row) => {
        if (name === failuresName) this.set(`${failedPrefix}${task}`, row);
        else if (row === undefined) keys.delete(name);
        else keys.set(name, row);
      },
    };
  };

  get<Name extends keyof Entries>(name: Name, queryId: string = this.#queryId): Entries[Name] | undefined {
    return this.topic.entriesOf(queryId).get(name) as Entries[Name] | undefined;
  }

  set<Name extends keyof Entries>(name: Name, value: Entries[Name] | undefined): void {
    this.topic.set(this.#queryId, name, value);
  }

  /** Stops the view or adds a doubt. If the entry exists already, its first reason stays. */
  raise(name: "stop" | `doubt:${string}`, reason: string): void {
    if (this.get(name) !== undefined) return;
    this.#logger.warn(`${this.#queryId} ${name === "stop" ? "is stopped" : "may be wrong"}: ${reason}`);
    this.set(name, reason);
  }

  /** `maySkip` says whether the user may skip a topic's events for the other views too. */
  async acknowledge(filter: ProblemFilter, maySkip: (topic: string) => Promise<boolean>): Promise<Problem[]> {
    const ended = [...this.problems, ...this.rowProblems].filter((problem) => canAcknowledge(problem, filter));
    const subjects = ended.flatMap(({ code, subject }) => (code === "rows-failed" ? subject : []));
    const failures = this.failedRows.filter(({ doing }) => subjects.includes(doing));
    for (const { code, subject } of ended) if (code !== "rows-failed") this.set(`${doubtPrefix}${subject}`, undefined);
    for (const [doing, parts] of Map.groupBy(failures, ({ doing }) => doing)) {
      const events = parts.map((failed) => failed.events).reduce(mergeEvents);
      if (events !== undefined && (await maySkip(events.topic))) this.#skip(events);
      this.set(`acknowledged:${doing}`, Math.max(...parts.map(({ raisedMs }) => raisedMs)));
    }
    if (ended.length > 0) await this.topic.stored();
    return ended;
  }

  #skip(events: NonNullable<FailedRows["events"]>): void {
    const topicId = this.#idOf(events.topic);
    if (topicId === undefined) return;
    const all = mergeEvents(this.#skippedIn(events.topic), events) ?? events;
    this.topic.set("", skippedPrefix + events.topic, { ...all, topicId } satisfies SkippedEvents);
  }

  /** The offsets mean nothing in another topic with the same name. */
  #skippedIn(topic: string): SkippedEvents | undefined {
    const skipped = this.topic.entriesOf("").get(skippedPrefix + topic) as SkippedEvents | undefined;
    return skipped?.topicId === this.#idOf(topic) ? skipped : undefined;
  }

  #idOf(topic: string): string | undefined {
    return this.get("checkpoint")?.topicIds?.[topic] ?? this.#running.query.topicIds?.get(topic);
  }
}
