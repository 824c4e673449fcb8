/** Decides where records without a key are dropped. */
import type { OperatorFactory } from "../operators/operator.ts";
import { filterOperator } from "../operators/stateless.ts";
import { parentStepNames } from "./topology.ts";
import type { TopologyBuilder } from "./topology-builder.ts";

/** Drops records without a key, because they belong to no partition, unless a later left join has a result for them. */
export function dropNullKeysOperator(graph: KeyedGraph, name: string): OperatorFactory {
  return (context) => {
    const keepsAll = leadsToLeftJoin(graph, name);
    return filterOperator((_value, key) => keepsAll || key !== null)(context);
  };
}

type KeyedGraph = Pick<TopologyBuilder, "steps" | "leftJoins" | "repartitionTopics">;

/** Whether a left join follows a step, also after repartition topics. It has a result for records without a key. */
function leadsToLeftJoin({ steps, leftJoins, repartitionTopics }: KeyedGraph, name: string): boolean {
  const reached = new Set([name]);
  for (const step of steps) {
    const before =
      step.kind === "source" ? step.topics.filter((topic) => repartitionTopics.has(topic)) : parentStepNames(step);
    if (!before.some((each) => reached.has(each))) continue;
    if (leftJoins.has(step.name)) return true;
    reached.add(step.kind === "sink" && typeof step.topic === "string" ? step.topic : step.name);
  }
  return false;
}
