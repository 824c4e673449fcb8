/**
 * Tells the readers of a source without boundaries whether its snapshot is complete.
 *
 * Invariant: the snapshot is `running` from before its first record until its last one is committed. A restart that
 * writes no record changes nothing, so a complete snapshot stays so when its database is gone.
 */
import type { Producer } from "@samsa/client";
import { type SnapshotProgress, sourceProgressKeys } from "@samsa/client/internals";
import { repairsTables } from "../../configuration/copy-profile.ts";
import type { TopicRouting } from "../../connector/context.ts";
import type { SnapshotSource } from "../../connector/rows/boundaries.ts";
import type { TaskContext } from "../task-context.ts";
import { progressTopicOf, readProgressTopic, removeProgressTopics } from "./progress-topic.ts";
import { isDifference } from "./table-faults.ts";
import { TopicRoutes } from "./topic-routes.ts";

export interface SnapshotPublisherOptions {
  readonly source: SnapshotSource;
  readonly producer: Producer<Uint8Array | null, Uint8Array | null>;
  readonly transactionalId: string;
  readonly routing: TopicRouting;
}

export class SnapshotPublisher {
  /** Why the source has not read these tables, by their topics before transforms. */
  unread: ReadonlyMap<string, string> = new Map();
  readonly #context: TaskContext;
  readonly #options: SnapshotPublisherOptions;
  readonly #topic: string;
  #published: SnapshotProgress | undefined;

  private constructor(context: TaskContext, options: SnapshotPublisherOptions, topic: string) {
    this.#context = context;
    this.#options = options;
    this.#topic = topic;
  }

  /** Returns undefined if the cluster refuses the progress topic. */
  static async open(context: TaskContext, options: SnapshotPublisherOptions): Promise<SnapshotPublisher | undefined> {
    const topic = progressTopicOf(options.transactionalId, options.source.topicPrefix);
    await removeProgressTopics(context, options.transactionalId, topic);
    const found = await readProgressTopic(context, topic);
    if (found === undefined) return undefined;
    const publisher = new SnapshotPublisher(context, options, topic);
    publisher.#published = found.snapshot;
    return publisher;
  }

  /** Whether each record of the source is part of its snapshot. */
  get hasOnlySnapshot(): boolean {
    return this.#options.source.continues !== true;
  }

  /** Whether `publish` would write. The differences change too, as after a problem was acknowledged. */
  isDue(state: SnapshotProgress["state"]): boolean {
    const last = this.#published;
    return last?.state !== state || JSON.stringify(last.differences) !== JSON.stringify(this.#findDifferences());
  }

  async publish(state: SnapshotProgress["state"]): Promise<void> {
    if (!this.isDue(state)) return;
    await this.#write({ state, differences: this.#findDifferences() });
  }

  #findDifferences(): Record<string, string> {
    const { connectorName: connector, problems, configuration } = this.#context;
    const { source, routing } = this.#options;
    const routes = new TopicRoutes(routing);
    const differences = new Map<string, string>();
    for (const problem of problems.stored.filter(isDifference)) {
      const { code, subject } = problem;
      const remedy =
        repairsTables(configuration) && problems.isRepairable(problem)
          ? "It reads the tables again by itself, and samsa connect shows the progress."
          : `Reset its offsets to read the tables again, or end it with samsa health acknowledge connector ${connector}.`;
      const reason = `The connector ${connector} reports ${code}${subject && ` for ${subject}`}, which samsa health explains. ${remedy}`;
      // The subject is a table, a topic, or empty for all.
      for (const topic of [subject, ...routes.targetsOf([source.topicOf(subject)])]) differences.set(topic, reason);
    }
    for (const [original, reason] of this.unread)
      for (const topic of routes.targetsOf([original]))
        differences.set(topic, `The snapshot of the connector ${connector} lacks a table. ${reason}`);
    return Object.fromEntries(differences);
  }

  async #write(fields: Pick<SnapshotProgress, "state" | "differences">): Promise<void> {
    const progress: SnapshotProgress = { version: 1, connector: this.#context.connectorName, ...fields };
    const { source, snapshot } = sourceProgressKeys;
    await this.#options.producer.transaction((transaction) => {
      // The connector can have followed changes before.
      transaction.send(this.#topic, { partition: 0, key: Buffer.from(source), value: null });
      const value = Buffer.from(JSON.stringify(progress));
      transaction.send(this.#topic, { partition: 0, key: Buffer.from(snapshot), value });
    });
    this.#published = progress;
  }
}
