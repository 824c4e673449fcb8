/**
 * The topology of a cluster, determined by the seed: either three or five nodes that are both controllers and brokers,
 * or separate controllers and three to seven brokers.
 */
import type { SimulatedClusterOptions } from "@samsa/broker/simulated";
import type { Random } from "@samsa/env";

export interface Topology {
  readonly nodes: SimulatedClusterOptions["nodes"];
  readonly controllers: number;
  readonly brokers: number;
  /** Brokers that are not controllers. */
  readonly brokersAlone: readonly number[];
  /** The number of replicas of each partition. */
  readonly replicas: number;
}

export function randomTopology(random: Random): Topology {
  const controllers = random.integer(3) === 0 ? 5 : 3;
  if (random.integer(2) === 0)
    return { nodes: controllers, controllers, brokers: controllers, brokersAlone: [], replicas: controllers };
  // Small clusters are more frequent, because every node takes time to simulate.
  const brokers = 3 + Math.min(random.integer(5), random.integer(5));
  const role = (id: number) => [id <= controllers ? "controller" : "broker"] as const;
  const ids = Array.from({ length: controllers + brokers }, (_, index) => index + 1);
  const nodes = Object.fromEntries(ids.map((id) => [id, role(id)]));
  const brokersAlone = ids.slice(controllers);
  return { nodes, controllers, brokers, brokersAlone, replicas: brokers >= 5 ? 5 : 3 };
}
