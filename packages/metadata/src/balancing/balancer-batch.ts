/**
 * The moves that the balancer has started, with the throttles that it has set for them. They are stored as JSON in a
 * cluster-wide setting, so that its successor and the commands can distinguish them from those of an operator.
 */
import type { PartitionMove } from "./planned-cluster.ts";

/** A rate of a broker, or entries that were added to a topic's list of throttled replicas. */
export interface ThrottleSetting {
  readonly type: "broker" | "topic";
  readonly name: string;
  readonly key: string;
  readonly value: string;
}

export interface BalancerMoveBatch {
  readonly moves: readonly PartitionMove[];
  readonly throttles: readonly ThrottleSetting[];
}

/** Anybody who may alter the cluster's settings can write the text, so invalid parts are ignored. */
export function parseBalancerMoveBatch(text: string | null | undefined): BalancerMoveBatch {
  try {
    const { moves, throttles } = JSON.parse(text ?? "") as BalancerMoveBatch;
    const isIds = (ids: unknown) => Array.isArray(ids) && ids.every(Number.isInteger);
    return {
      moves: moves.filter(
        ({ topic, partition, before, after, reason }) =>
          isTexts(topic, reason) && Number.isInteger(partition) && isIds(before) && isIds(after),
      ),
      throttles: throttles.filter(
        ({ type, name, key, value }) =>
          (type === "broker" || type === "topic") && isTexts(name, key, value) && throttleKey.test(key),
      ),
    };
  } catch {
    return { moves: [], throttles: [] };
  }
}

const throttleKey = /^(leader|follower)\.replication\.throttled\.(rate|replicas)$/;

function isTexts(...values: readonly unknown[]): boolean {
  return values.every((value) => typeof value === "string");
}

/** Whether the partition's reassignment in progress is this move, and not one by which an operator has replaced it. */
export function isMoveInProgress(
  { before, after }: PartitionMove,
  replicas: readonly number[],
  removing: readonly number[],
): boolean {
  const copies = removing.length > 0 || after.length > before.length;
  return copies && replicas.filter((id) => !removing.includes(id)).join() === after.join();
}
