/** Detects changes of the cluster between two descriptions. Kafka has no history of them, so the console keeps one. */
import { coreOfBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { TopicHealthInput } from "./cluster-health.ts";

export interface ClusterChange {
  /** When the console noticed the change. */
  readonly atMs: number;
  /** When it last looked before, so the change happened between the two. */
  readonly afterMs: number;
  readonly sentence: string;
}

interface Seen<View> {
  readonly view: View;
  readonly atMs: number;
}

/** Older changes are dropped beyond this number. */
const changesMax = 50;

export class ClusterChangeTracker {
  readonly sinceMs: number;
  #brokers: Seen<readonly number[]> | undefined;
  #topics: Seen<readonly TopicHealthInput[]> | undefined;
  #changes: readonly ClusterChange[] = [];

  constructor(sinceMs: number) {
    this.sinceMs = sinceMs;
  }

  /** All changes so far, the newest first. */
  get all(): readonly ClusterChange[] {
    return this.#changes;
  }

  /** `brokers` has the ids of those that are running. */
  lookAtBrokers(brokers: readonly number[], atMs: number): void {
    if (this.#brokers !== undefined) this.#note(changedBrokers(this.#brokers.view, brokers), this.#brokers.atMs, atMs);
    this.#brokers = { view: brokers, atMs };
  }

  lookAtTopics(topics: readonly TopicHealthInput[], atMs: number): void {
    if (this.#topics !== undefined) this.#note(changedTopics(this.#topics.view, topics), this.#topics.atMs, atMs);
    this.#topics = { view: topics, atMs };
  }

  #note(sentences: readonly string[], afterMs: number, atMs: number): void {
    this.#changes = [...sentences.map((sentence) => ({ atMs, afterMs, sentence })), ...this.#changes]
      .toSorted((a, b) => b.atMs - a.atMs)
      .slice(0, changesMax);
  }
}

const nameOf = (id: number): string =>
  coreOfBroker(id) === 1 ? `Broker ${id}` : `Core ${coreOfBroker(id)} of node ${nodeOfBroker(id)}`;

function changedBrokers(before: readonly number[], now: readonly number[]): string[] {
  return [
    ...before.filter((id) => !now.includes(id)).map((id) => `${nameOf(id)} went offline.`),
    ...now.filter((id) => !before.includes(id)).map((id) => `${nameOf(id)} came online.`),
  ];
}

export function changedTopics(before: readonly TopicHealthInput[], now: readonly TopicHealthInput[]): string[] {
  const [old, present] = [byName(before), byName(now)];
  const created = now.filter(({ name }) => !old.has(name));
  const deleted = before.filter(({ name }) => !present.has(name));
  const grown = now.filter(
    ({ name, partitions }) => partitions.length > (old.get(name)?.partitions.length ?? Infinity),
  );
  return [
    ...several(created, "was created", "were created"),
    ...several(deleted, "was deleted", "were deleted"),
    ...grown.map(({ name, partitions }) => `Topic ${name} now has ${partitions.length} partitions.`),
    ...movedLeaders(old, now),
  ];
}

const byName = (topics: readonly TopicHealthInput[]) => new Map(topics.map((topic) => [topic.name, topic]));

/** Several changes at once are summarized in one line. */
function several(topics: readonly TopicHealthInput[], one: string, many: string): string[] {
  const [first] = topics;
  if (first === undefined) return [];
  return [
    topics.length === 1 ? `Topic ${first.name} ${one}.` : `${topics.length} topics ${many}, such as ${first.name}.`,
  ];
}

function movedLeaders(old: ReadonlyMap<string, TopicHealthInput>, now: readonly TopicHealthInput[]): string[] {
  const moved = now.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partition, leader }) => {
      const before = old.get(name)?.partitions.find((each) => each.partition === partition)?.leader;
      return before === undefined || before === leader ? [] : [{ name: `${name} ${partition}`, leader }];
    }),
  );
  const [first] = moved;
  if (first === undefined) return [];
  if (moved.length > 1) return [`${moved.length} partitions have new leaders, such as ${first.name}.`];
  return [
    first.leader < 0
      ? `Partition ${first.name} has lost its leader.`
      : `${nameOf(first.leader)} now leads ${first.name}.`,
  ];
}
