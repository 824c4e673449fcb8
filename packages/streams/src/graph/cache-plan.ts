/**
 * Decides which tables use the record cache. Commits happen at other records in each run, so a table is cached only if
 * no store depends on which of its updates are left out.
 */
import { timeRuleOf } from "../operators/time-rule.ts";
import { findDownstreamSteps, storesOf } from "./downstream-stores.ts";
import type { Topology, TopologyStep } from "./topology.ts";

/** `forwardsUpdates` is false for a step that emits only final results, which the cache does not change. */
export function isCacheable(topology: Topology, step: string, store: string, forwardsUpdates: boolean): boolean {
  const { steps, stores, operators, tableUses } = topology;
  const downstream = forwardsUpdates ? findDownstreamSteps(topology, step).slice(1) : [];
  const delayed = new Set([store, ...downstream.flatMap(storesOf)]);
  // The steps of a cogroup write the same store.
  const isWriter = ({ name }: TopologyStep): boolean =>
    name === step || timeRuleOf(operators.get(name))?.group === store;
  const readers = steps.filter((each) => !isWriter(each) && storesOf(each).some((name) => delayed.has(name)));
  if (readers.every(({ name }) => tableUses.get(name) === "final-results")) return true;
  // A delayed change could find its window expired.
  if (readers.flatMap(storesOf).some((name) => stores.get(name)?.isOrderedByTime)) return false;
  if (readers.some(({ name }) => tableUses.has(name))) return false;
  const streams = downstream.filter(({ name }) => tableUses.get(name) === "updates");
  return streams.flatMap(({ name }) => findDownstreamSteps(topology, name)).flatMap(storesOf).length === 0;
}
