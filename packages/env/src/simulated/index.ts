/**
 * The simulated outside world: hosts with clocks, disks and a network, all determined by one seed. It uses nothing of
 * Node but `Buffer` and `assert`, so it also runs in a browser.
 */
import { Simulation, type SimulationOptions } from "./simulation.ts";

export { createBufferPool } from "../buffer-pool.ts";
export { assertGrowth } from "./assert-growth.ts";
export { type BucketFault, type BucketRequest, SimulatedBucket } from "./bucket.ts";
export type { Costs } from "./costs.ts";
export { type FaultKind, faultKinds } from "./faults.ts";
export { SimulatedFileRange } from "./file-range.ts";
export { serveSimulatedHttp } from "./http.ts";
export type { ConnectionDirection, NetworkObserver } from "./network-observer.ts";
export type { PipeEvent } from "./pipe.ts";
export type { Simulation, SimulationOptions };

export function createSimulation(options: SimulationOptions): Simulation {
  return new Simulation(options);
}
export { SeededPrng } from "./prng.ts";
