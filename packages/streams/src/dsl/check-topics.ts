/**
 * Checks the topics that an application reads: whether they exist, and whether joined ones have the same number of
 * partitions.
 */
import { checkCall } from "@samsa/client/internals";
import { functions } from "../generated/calls.ts";
import { checkCoPartitioning } from "../graph/co-partitioning.ts";
import { findMissingTopics } from "../graph/missing-topics.ts";
import type { Builder } from "./builder.ts";

/**
 * Returns the missing topics, so that you can check before you call `run`. `partitions` has the number of partitions of
 * each existing topic. Throws KafkaError BAD_OPTION if joined topics have different numbers of partitions.
 */
export function checkTopics(builder: Builder, partitions: ReadonlyMap<string, number>): string[] {
  checkCall(functions.checkTopics, [builder, partitions]);
  const { topology } = builder;
  const missing = findMissingTopics(topology, (topic) => partitions.has(topic));
  if (missing.length === 0) checkCoPartitioning(topology, (topic) => partitions.get(topic) ?? 0);
  return missing;
}
