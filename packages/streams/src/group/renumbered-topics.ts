/**
 * Generated names of stores and repartition topics contain a number that counts the steps before them. In a new version
 * of an application such a name can belong to another step, which would continue with the data of the old one.
 *
 * A group stores which topics lead to each internal topic in its last topology. That reveals the change, or at least
 * that steps of one kind with the same source topics are no longer the same ones.
 */
import type { StreamsGroupDescribeResponseSubtopology } from "@samsa/protocol/messages/streams-group-describe-response";
import type { StreamsGroupHeartbeatRequestSubtopology } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import type { AmbiguousStores } from "../graph/renumbered-stores.ts";

type Subtopology = Pick<
  StreamsGroupHeartbeatRequestSubtopology & StreamsGroupDescribeResponseSubtopology,
  "sourceTopics" | "repartitionSinkTopics"
> & {
  readonly stateChangelogTopics: readonly { readonly name: string }[];
  readonly repartitionSourceTopics: readonly { readonly name: string }[];
};

/** An internal topic whose name has a number. */
export interface RenumberedTopic {
  readonly name: string;
  /**
   * The name that the topic of this step had before; undefined if the step is new and the topic belonged to another
   * one.
   */
  readonly before: string | undefined;
}

interface NumberedTopic {
  readonly name: string;
  /** The external topics that its data comes from. */
  readonly inputs: readonly string[];
  /** The part of the name that does not depend on the position of the step. */
  readonly kind: string;
}

const number = /-\d{10}(?=-)/;

export function findRenumberedTopics(before: readonly Subtopology[], now: readonly Subtopology[]): RenumberedTopic[] {
  const old = new Map(numberedTopics(before).map((topic) => [topic.name, topic]));
  const current = numberedTopics(now);
  const isUnmoved = ({ name, kind }: NumberedTopic): boolean => old.get(name)?.kind === kind;
  const unmoved = new Set(current.filter(isUnmoved).map(({ name }) => name));
  const left = Map.groupBy(
    [...old.values()].filter(({ name }) => !unmoved.has(name)),
    ({ kind }) => kind,
  );
  const moved = current
    .filter((topic) => !isUnmoved(topic))
    .map((topic) => ({ topic, before: left.get(topic.kind)?.shift()?.name }));
  const hasMoved = new Set(moved.map((each) => each.before));
  return moved.flatMap(({ topic, before: oldName }) => {
    const owner = old.get(topic.name);
    const isTaken =
      owner !== undefined && (hasMoved.has(topic.name) || !owner.inputs.some((input) => topic.inputs.includes(input)));
    return oldName !== undefined || isTaken ? [{ name: topic.name, before: oldName }] : [];
  });
}

/**
 * Finds the unnamed stores that cannot be told apart from others, if stores of their kind were added, removed or moved.
 * `unnamed` and the results have the names of changelogs.
 */
export function findAmbiguousChangelogs(
  before: readonly Subtopology[],
  now: readonly Subtopology[],
  unnamed: ReadonlySet<string>,
): AmbiguousStores[] {
  const old = numberedTopics(before);
  const current = numberedTopics(now);
  const pasted = new Set(current.map(({ name }) => name).filter((name) => !unnamed.has(name)));
  const byKind = Map.groupBy(
    current.filter(({ name }) => unnamed.has(name)),
    ({ kind }) => kind,
  );
  return [...byKind].flatMap(([kind, topics]) => {
    const names = topics.map(({ name }) => name).sort();
    const earlier = old.flatMap((topic) => (topic.kind === kind && !pasted.has(topic.name) ? topic.name : [])).sort();
    const isClear = earlier.length === 0 || earlier.join() === names.join() || earlier.length + names.length === 2;
    return isClear ? [] : [{ unnamed: names, before: earlier }];
  });
}

function numberedTopics(graph: readonly Subtopology[]): NumberedTopic[] {
  return graph.flatMap((subtopology) => {
    const inputs = [...inputsOf(subtopology, graph)].sort();
    return [...subtopology.stateChangelogTopics, ...subtopology.repartitionSourceTopics]
      .filter(({ name }) => number.test(name))
      .map(({ name }) => ({ name, inputs, kind: [name.replace(number, ""), ...inputs].join("\n") }));
  });
}

function inputsOf(subtopology: Subtopology, graph: readonly Subtopology[]): Set<string> {
  const before = new Set([subtopology]);
  // The set grows during the iteration.
  for (const { repartitionSourceTopics } of before) {
    const read = new Set(repartitionSourceTopics.map(({ name }) => name));
    for (const other of graph) if (other.repartitionSinkTopics.some((topic) => read.has(topic))) before.add(other);
  }
  return new Set([...before].flatMap(({ sourceTopics }) => sourceTopics));
}
