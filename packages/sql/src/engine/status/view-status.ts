/**
 * One view's entries in the status topic: why it is in doubt or stopped. All servers share that, and it ends with the
 * view's query.
 */
import type { Logger } from "@samsa/env";
import { canAcknowledge, createProblem, type Problem, type ProblemFilter } from "@samsa/health/problems";
import type { StatusTopic } from "./status-topic.ts";

/** By topic. */
type OfTopics<Value> = Readonly<Record<string, Value>>;

interface Entries {
  /** The ends of its databases' topics when it began. */
  start: { readonly ends?: OfTopics<readonly number[]> };
  /** It has missed no deletion from before `completeMs`, in the topics with these ids. */
  checkpoint: { readonly completeMs?: number; readonly topicIds?: OfTopics<string> };
  stop: string;
  [ofSubject: `doubt:${string}`]: string;
  /** The timestamp of a record that had the column. */
  [ofColumn: `seen:${string}`]: number;
}

const doubtPrefix = "doubt:";

export class ViewStatus {
  readonly topic: StatusTopic;
  readonly #queryId: string;
  readonly #logger: Logger;

  constructor(topic: StatusTopic, queryId: string, logger: Logger) {
    this.topic = topic;
    this.#queryId = queryId;
    this.#logger = logger;
  }

  /** Their details end with the remedy, and quote no record. */
  get problems(): Problem[] {
    const problems: Problem[] = [];
    for (const [name, reason] of this.topic.entriesOf(this.#queryId))
      if (name === "stop") problems.push(createProblem("view-stopped", "", String(reason)));
      else if (name.startsWith(doubtPrefix))
        problems.push(createProblem("view-in-doubt", name.slice(doubtPrefix.length), String(reason)));
    return problems;
  }

  get<Name extends keyof Entries>(name: Name, queryId: string = this.#queryId): Entries[Name] | undefined {
    return this.topic.entriesOf(queryId).get(name) as Entries[Name] | undefined;
  }

  set<Name extends keyof Entries>(name: Name, value: Entries[Name] | undefined): void {
    this.topic.set(this.#queryId, name, value);
  }

  /** The first reason stays. */
  raise(name: "stop" | `doubt:${string}`, reason: string): void {
    if (this.get(name) !== undefined) return;
    this.#logger.warn(`${this.#queryId} ${name === "stop" ? "is stopped" : "may be wrong"}: ${reason}`);
    this.set(name, reason);
  }

  async acknowledge(filter: ProblemFilter): Promise<Problem[]> {
    const ended = this.problems.filter((problem) => canAcknowledge(problem, filter));
    for (const { subject } of ended) this.set(`${doubtPrefix}${subject}`, undefined);
    if (ended.length > 0) await this.topic.stored();
    return ended;
  }
}
