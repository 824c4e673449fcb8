/** Returns exactly the text of `Topology.describe()` in Kafka Streams, because users compare it and tools draw it. */
import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import { splitIntoSubTopologies, subTopologyHasTasks } from "./sub-topologies.ts";
import { parentStepNames, type TopicNameExtractor, type TopologyStep } from "./topology.ts";
import { TreeSet } from "./tree-set.ts";

interface Node {
  readonly step: TopologyStep;
  readonly before: TreeSet<Node>;
  readonly after: TreeSet<Node>;
  /** The number of steps from here on, including this one. A step that is reachable on two paths counts twice. */
  size: number;
}

export function describeTopology(steps: readonly TopologyStep[]): string {
  const parts = splitIntoSubTopologies(steps).map((group, number) => {
    const lines = nodesOf(group).map((node) => `    ${describeNode(node)}\n`);
    return subTopologyHasTasks(group)
      ? `  Sub-topology: ${number}\n${lines.join("")}\n`
      : `  Sub-topology: ${number} for global store (will not generate tasks)\n${lines.join("")}`;
  });
  return `Topologies:\n ${parts.join("")}`;
}

function nodesOf(steps: readonly TopologyStep[]): Node[] {
  const nodes = new Map(steps.map((step) => [step.name, nodeOf(step)]));
  // As in Kafka Streams, neighbours are sorted when they are connected, while sizes still grow. So the result depends
  // on the order in which steps are connected.
  for (const name of sortInJavaHashOrder(nodes.keys(), javaStringHashCode)) {
    const node = nodes.get(name);
    if (node === undefined) continue;
    for (const parentName of parentStepNames(node.step)) {
      const parent = nodes.get(parentName);
      if (parent === undefined) continue;
      node.before.add(parent);
      parent.after.add(node);
      grow(parent, node.size);
    }
  }
  return [...nodes.values()].sort(compareNodes);
}

function nodeOf(step: TopologyStep): Node {
  return { step, before: new TreeSet(compareNodes), after: new TreeSet(compareNodes), size: 1 };
}

function grow(node: Node, by: number): void {
  node.size += by;
  for (const parent of node.before) grow(parent, by);
}

/** Nodes with more descendants come first. */
function compareNodes(a: Node, b: Node): number {
  if (a === b) return 0;
  if (a.size !== b.size) return b.size - a.size;
  return a.step.name < b.step.name ? -1 : 1;
}

function describeNode({ step, before, after }: Node): string {
  const next = `\n      --> ${namesOf(after)}`;
  const previous = `\n      <-- ${namesOf(before)}`;
  switch (step.kind) {
    case "source":
      return `Source: ${step.name} (topics: [${sortInJavaHashOrder(step.topics, javaStringHashCode, "copied").join(", ")}])${next}`;
    case "processor":
      return `Processor: ${step.name} (stores: [${sortInJavaHashOrder(step.stores, javaStringHashCode, "copied").join(", ")}])${next}${previous}`;
    case "global": {
      const rows = `    Processor: ${step.processor} (stores: [${step.store}])\n      --> none\n      <-- ${step.name}`;
      return `Source: ${step.name} (topics: [${step.topic}])\n      --> ${step.processor}\n${rows}`;
    }
    case "sink":
      return `Sink: ${step.name} (${describeTopic(step.topic)})${previous}`;
  }
}

/** Kafka Streams calls the function that chooses a topic an extractor. */
function describeTopic(topic: string | TopicNameExtractor): string {
  return typeof topic === "string" ? `topic: ${topic}` : `extractor class: ${topic.name}`;
}

function namesOf(nodes: Iterable<Node>): string {
  return Array.from(nodes, (node) => node.step.name).join(", ") || "none";
}
