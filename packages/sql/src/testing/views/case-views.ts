/** Simulated views over the sources of the random cases. */
import { createSimulation } from "@samsa/env/simulated";
import { viewCaseSources } from "./random-cases.ts";
import { SimulatedView } from "./simulated-view.ts";

const { random } = createSimulation({ seed: 1 }).world("views");

export const viewOf = (query: string, sources: string = viewCaseSources): SimulatedView =>
  new SimulatedView(`${sources} CREATE MATERIALIZED VIEW v AS ${query};`, random);

export function send(
  view: SimulatedView,
  topic: string,
  id: number,
  row: object | null,
  partition: number = id % 3,
): void {
  view.send({ topic, partition, key: String(id), value: row && JSON.stringify(row), timestamp: 1 });
}
