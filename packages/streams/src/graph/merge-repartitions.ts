/**
 * Replaces the repartition topics after a change of key by a single one. Kafka Streams does the same with
 * `merge.repartition.topics`; the resulting steps and topics are equal.
 */
import { dropNullKeysOperator } from "./missing-keys.ts";
import { parentStepNames, type Topology, type TopologyStep } from "./topology.ts";
import type { RepartitionNames, TopologyBuilder } from "./topology-builder.ts";

const changesKey = /^KSTREAM-(KEY-SELECT|MAP|FLATMAP|PROCESSOR)-$/;
const changesValue = /^KSTREAM-(MAPVALUES|FLATMAPVALUES|PROCESSOR|PROCESSVALUES)-$/;

export function mergeRepartitions(builder: TopologyBuilder): Topology {
  return new Merging(builder).result();
}

type Test = (step: string) => boolean;

class Merging {
  readonly #builder: TopologyBuilder;
  /** The parents of each step. The parents of a repartition topic's source are the sinks that write to the topic. */
  readonly #parents = new Map<string, readonly string[]>();
  /** The new steps after a step, by the name of that step. */
  readonly #added = new Map<string, TopologyStep[]>();
  /** The source that replaces each removed one, by the removed source's name. */
  readonly #replaced = new Map<string, string>();
  readonly #removed = new Set<string>();
  readonly #topology: TopologyBuilder;

  constructor(builder: TopologyBuilder) {
    this.#builder = builder;
    const { types, operators, repartitionTopics } = builder;
    this.#topology = {
      ...builder,
      types: new Map(types),
      operators: new Map(operators),
      repartitionTopics: new Set(repartitionTopics),
    } as TopologyBuilder;
    for (const step of builder.steps) this.#parents.set(step.name, this.#parentsBefore(step));
  }

  result(): Topology {
    for (const [step, repartitions] of this.#repartitionsByStep()) this.#merge(step, repartitions);
    const present = (source: string): string => this.#replaced.get(source) ?? source;
    const { steps, coPartitionedJoins, sharedSources } = this.#builder;
    return Object.assign(this.#topology, {
      steps: steps.flatMap((step) => [
        ...(this.#removed.has(step.name) ? [] : [this.#withParents(step)]),
        ...(this.#added.get(step.name) ?? []),
      ]),
      coPartitionedJoins: coPartitionedJoins.map((meeting) => ({
        ...meeting,
        sources: [...new Set(meeting.sources.map(present))],
      })),
      sharedSources: new Map(Array.from(sharedSources, ([name, source]) => [name, present(source)])),
    });
  }

  /** Returns the repartitions after each step that changes keys, by the name of that step. */
  #repartitionsByNewKey(): Map<string, ReadonlySet<RepartitionNames>> {
    const { steps, names, mergeableRepartitions } = this.#builder;
    const isOf =
      (prefixes: RegExp): Test =>
      (step) =>
        prefixes.test(names.prefixOf(step) ?? "");
    const [hasNewKey, hasNewValue] = [isOf(changesKey), isOf(changesValue)];
    const all = new Map<string, Set<RepartitionNames>>();
    for (const { name } of steps) if (hasNewKey(name)) all.set(name, new Set());
    for (const repartition of mergeableRepartitions) {
      const changer = this.#before(repartition.source, (step) => hasNewKey(step) || hasNewValue(step));
      // If the value changes after the key, the records differ, so they cannot share the topic.
      if (changer !== undefined && hasNewKey(changer)) all.get(changer)?.add(repartition);
    }
    return all;
  }

  /** If several streams with new keys are merged, one topic after the merge replaces theirs. */
  #repartitionsByStep(): Map<string, ReadonlySet<RepartitionNames>> {
    const { steps, names } = this.#builder;
    const all = this.#repartitionsByNewKey();
    const merges = steps.filter(({ name }) => names.prefixOf(name) === "KSTREAM-MERGE-");
    const changersOf = merges.map(({ name }) => {
      const isBehind = ({ source }: RepartitionNames): boolean =>
        this.#before(source, this.#isChildOf(name)) !== undefined;
      const changers = [...all].filter(
        ([changer, of]) => [...of].every(isBehind) && this.#before(name, this.#isChildOf(changer)) !== undefined,
      );
      return [name, changers] as const;
    });
    for (const [merge, changers] of changersOf) all.set(merge, new Set(changers.flatMap(([, of]) => [...of])));
    for (const [changer] of changersOf.flatMap(([, changers]) => changers)) all.delete(changer);
    return all;
  }

  #merge(step: string, repartitions: ReadonlySet<RepartitionNames>): void {
    const [first] = repartitions;
    if (first === undefined) return;
    const { topic } = first;
    const source = `${topic}-source`;
    for (const repartition of repartitions) {
      // The steps between `step` and the old topic now follow the merged topic.
      const next = this.#before(repartition.source, this.#isChildOf(step));
      if (next !== undefined) this.#replaceParent(next, step, [source]);
      const before = this.#parents.get(repartition.filter) ?? [];
      for (const [child, parents] of this.#parents)
        if (parents.includes(repartition.source)) this.#replaceParent(child, repartition.source, before);
      for (const name of [repartition.filter, repartition.sink, repartition.source]) this.#removed.add(name);
      this.#topology.repartitionTopics.delete(repartition.topic);
      this.#replaced.set(repartition.source, source);
    }
    this.#add(step, { topic, filter: `${topic}-filter`, sink: `${topic}-sink`, source }, first);
  }

  #add(parent: string, { topic, filter, sink, source }: RepartitionNames, first: RepartitionNames): void {
    const { types, operators, repartitionTopics } = this.#topology;
    const written = this.#builder.types.get(first.sink);
    if (written === undefined) throw new Error(`the topology has no types for ${first.sink}`);
    types.set(sink, written).set(source, written);
    operators.set(filter, dropNullKeysOperator(this.#topology, filter));
    repartitionTopics.add(topic);
    this.#added.set(parent, [
      { kind: "processor", name: filter, parents: [parent], stores: [] },
      { kind: "sink", name: sink, parents: [filter], topic },
      { kind: "source", name: source, topics: [topic] },
    ]);
  }

  #replaceParent(step: string, old: string, parents: readonly string[]): void {
    const others = (this.#parents.get(step) ?? []).filter((parent) => parent !== old);
    this.#parents.set(step, [...new Set([...others, ...parents])]);
  }

  /** Returns the nearest step that passes the test: `step` itself or one of its ancestors. */
  #before(step: string, test: Test): string | undefined {
    if (test(step)) return step;
    for (const parent of this.#parents.get(step) ?? []) {
      const found = this.#before(parent, test);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #isChildOf(parent: string): Test {
    return (step) => this.#parents.get(step)?.includes(parent) ?? false;
  }

  #parentsBefore(step: TopologyStep): readonly string[] {
    if (step.kind !== "source") return parentStepNames(step);
    const { steps, repartitionTopics } = this.#builder;
    const own = step.topics.filter((topic) => repartitionTopics.has(topic));
    const writes = (each: TopologyStep): boolean => each.kind === "sink" && own.some((topic) => topic === each.topic);
    return steps.filter(writes).map(({ name }) => name);
  }

  #withParents(step: TopologyStep): TopologyStep {
    const parents = this.#parents.get(step.name) ?? [];
    return step.kind === "processor" || step.kind === "sink" ? { ...step, parents } : step;
  }
}
