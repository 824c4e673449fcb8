/**
 * Raises the limits that internal topics inherit from the cluster. To set them at the creation would also lower the
 * limits of a generous cluster, and keep later changes of its defaults from applying.
 */
import type { Kafka } from "../kafka.ts";
import type { KafkaError } from "../kafka-error.ts";
import { permittedTopics } from "./access/permission-checks.ts";

/** -1 stands for no limit. */
const sizeOf = (value: number): number => (value < 0 ? Number.POSITIVE_INFINITY : value);

/** A topic's own settings stay. Returns the topics whose limits are still too low, with the reason. */
export async function raiseInheritedLimits(
  kafka: Kafka,
  topics: readonly string[],
  minimums: Readonly<Record<string, number>>,
): Promise<Map<string, KafkaError>> {
  const { configs } = kafka.admin();
  // Brokers log each denial.
  const readable = await permittedTopics(kafka, topics, "DESCRIBE_CONFIGS");
  if (readable.size === 0) return new Map();
  const resources = Array.from(readable, (name) => ({ type: "topic", name }) as const);
  const changes = (await configs.describe(resources, { keys: Object.keys(minimums) })).flatMap((found) => {
    const low = (found.configs ?? []).filter(
      ({ name, value, source }) =>
        source !== "DYNAMIC_TOPIC_CONFIG" && value !== null && sizeOf(Number(value)) < sizeOf(minimums[name] ?? 0),
    );
    const set = Object.fromEntries(low.map(({ name }) => [name, String(minimums[name])]));
    return low.length === 0 ? [] : [{ type: "topic", name: found.name, set } as const];
  });
  const altered = changes.length === 0 ? [] : await configs.alter(changes);
  return new Map(altered.flatMap(({ name, error }) => (error === undefined ? [] : [[name, error]])));
}
