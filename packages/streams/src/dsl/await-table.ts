/** Lets the joins of streams wait for a table that is repartitioned first. Kafka Streams has no such option. */
import { parentStepNames } from "../graph/topology.ts";
import type { Builder } from "./builder.ts";
import type { Table } from "./table.ts";

/**
 * A record is only joined when `table` has all rows that `sourceTopic` had when the record was written. The table may
 * have later changes too. It must come from `toTable`, with one repartition topic after `sourceTopic`.
 */
export function delayJoinUntilTableCatchesUp<Key, Value>(
  { topology }: Builder,
  table: Table<Key, Value>,
  sourceTopic: string,
): void {
  const { steps, repartitionTopics, awaitedTables } = topology;
  const parents = steps.filter(({ name }) => name === table.step.name).flatMap(parentStepNames);
  const [topic] = steps.flatMap((step) => (step.kind === "source" && parents.includes(step.name) ? step.topics : []));
  if (topic === undefined || !repartitionTopics.has(topic))
    throw new Error(`the table ${table.step.name} can only be awaited if it reads a repartition topic`);
  awaitedTables.set(topic, sourceTopic);
}
