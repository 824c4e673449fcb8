/** The `delete.retention.ms` of topics, for all partitions of a reader. */
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { Kafka } from "../kafka.ts";

const settingKeptMs = 5000;
const timeoutMs = 10_000;
const settingName = "delete.retention.ms";

export class DeleteRetentions {
  readonly #kafka: Kafka;
  readonly #known = new Map<string, { readonly expiresMs: number; readonly value: Promise<number | undefined> }>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Resolves to undefined if the setting cannot be read. */
  of(topic: string): Promise<number | undefined> {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    const known = this.#known.get(topic);
    if (known !== undefined && nowMs < known.expiresMs) return known.value;
    const value = this.#fetch(topic).catch(() => undefined);
    this.#known.set(topic, { expiresMs: nowMs + settingKeptMs, value });
    return value;
  }

  async #fetch(name: string): Promise<number | undefined> {
    // Brokers would log a denial.
    if (!(await permittedTopics(this.#kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return undefined;
    const options = { keys: [settingName], timeoutMs };
    const [found] = await this.#kafka.admin().configs.describe([{ type: "topic", name }], options);
    const value = found?.configs?.find((each) => each.name === settingName)?.value;
    return value === undefined || value === null ? undefined : Number(value);
  }
}
