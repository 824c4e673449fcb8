/** Finds the topics whose time matters, and how it flows among the sub-topologies. Topics are named as on the broker. */
import { type TimeRule, timeRuleOf } from "../operators/time-rule.ts";
import { resolveTopicName } from "./internal-topics.ts";
import { splitIntoSubTopologies } from "./sub-topologies.ts";
import { stepsBefore, type Topology, type TopologyStep } from "./topology.ts";
import { windowStepsOf } from "./window-grace.ts";

export interface TimedSubTopology {
  readonly steps: readonly TopologyStep[];
  /** The timed topics that it reads. */
  readonly inputs: readonly string[];
  /** The timed repartition topics that it writes. */
  readonly outputs: readonly string[];
}

export class TimePlan {
  /** By the name of the step. */
  readonly rules: ReadonlyMap<string, TimeRule>;
  /** The number of a sub-topology is its index. */
  readonly subTopologies: readonly TimedSubTopology[];
  readonly repartitionTopics: ReadonlySet<string>;
  /** The sets of connected timed topics. Each has its own time. */
  readonly domains: readonly (readonly string[])[];
  readonly resolve: (topic: string) => string;

  constructor(topology: Topology, applicationId: string) {
    this.resolve = (topic) => resolveTopicName(topology, applicationId, topic);
    this.repartitionTopics = new Set(Array.from(topology.repartitionTopics, this.resolve));
    // `suppress` emits a window once, so that window cannot be corrected either.
    const finalSteps = [...topology.tableUses].flatMap(([step, use]) =>
      use === "final-results" ? windowStepsOf(topology, step) : [],
    );
    this.rules = new Map(
      topology.steps.flatMap(({ name }) => {
        const rule = timeRuleOf(topology.operators.get(name));
        if (rule === undefined) return [];
        return [[name, finalSteps.includes(name) ? { ...rule, emitsUpdates: false } : rule] as const];
      }),
    );
    this.subTopologies = this.#timedSubTopologies(topology);
    const connected = this.subTopologies.map(({ inputs, outputs }) => [...inputs, ...outputs]);
    const domains: string[][] = [];
    for (const topic of connected.flat())
      if (!domains.some((domain) => domain.includes(topic)))
        domains.push([...reachable([topic], (each) => connected.filter((topics) => topics.includes(each)).flat())]);
    this.domains = domains;
  }

  writersOf(topic: string): TimedSubTopology[] {
    return this.subTopologies.filter(({ outputs }) => outputs.includes(topic));
  }

  /** The inputs of a writer whose records can reach the repartition topic, without those that come from that topic. */
  inputsBefore(topic: string, { inputs }: TimedSubTopology): string[] {
    const later = downstreamOf([topic], this.subTopologies);
    return inputs.filter((input) => !later.has(input));
  }

  /** The number of the sub-topology to which this one sends timed records. */
  readerAfter(number: number): number | undefined {
    const [topic] = this.subTopologies[number]?.outputs ?? [];
    return topic === undefined ? undefined : this.subTopologies.findIndex(({ inputs }) => inputs.includes(topic));
  }

  /** The inputs that do not come from the sub-topology itself, as the responses of a foreign-key join do. */
  independentInputsOf({ inputs, outputs }: TimedSubTopology): string[] {
    const own = downstreamOf(outputs, this.subTopologies);
    return inputs.filter((topic) => !own.has(topic));
  }

  /** Whether any step would treat the record as late. */
  isLate(timestamp: number, inputTimeMs: number): boolean {
    if (timestamp >= inputTimeMs) return false;
    for (const { isLate } of this.rules.values()) if (isLate?.(timestamp, inputTimeMs)) return true;
    return false;
  }

  #timedSubTopologies(topology: Topology): TimedSubTopology[] {
    // A table that is only looked up has nothing to say about the windows of a stream.
    const needed = reachable(this.rules.keys(), (step) => stepsBefore(topology, step));
    const isTimed = (source: string): boolean =>
      !topology.untimedSources.has(source) &&
      ((needed.size === 0 && topology.watermarks !== undefined) || needed.has(source));
    const read = (step: TopologyStep): string[] =>
      step.kind === "source" && isTimed(step.name) ? step.topics.map(this.resolve) : [];
    const candidates = topology.steps.flatMap(read);
    const all = splitIntoSubTopologies(topology.steps).map((steps) => ({
      steps,
      inputs: steps.flatMap(read),
      outputs: candidates.filter(
        (topic) => this.repartitionTopics.has(topic) && steps.some((step) => this.topicWrittenBy(step) === topic),
      ),
    }));
    const sources = candidates.filter((topic) => !this.repartitionTopics.has(topic));
    const timed = downstreamOf(sources, all);
    return all.map((each) => {
      const inputs = each.inputs.filter((topic) => timed.has(topic));
      return { ...each, inputs, outputs: inputs.length === 0 ? [] : each.outputs };
    });
  }

  topicWrittenBy(step: TopologyStep): string | undefined {
    return step.kind === "sink" && typeof step.topic === "string" ? this.resolve(step.topic) : undefined;
  }
}

function downstreamOf(topics: readonly string[], all: readonly TimedSubTopology[]): Set<string> {
  return reachable(topics, (topic) => all.flatMap(({ inputs, outputs }) => (inputs.includes(topic) ? outputs : [])));
}

function reachable(from: Iterable<string>, next: (name: string) => readonly string[]): Set<string> {
  const found = new Set(from);
  for (const name of found) for (const each of next(name)) found.add(each);
  return found;
}
