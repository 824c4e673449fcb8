/** Finds the tables whose topic deletes the rows that do not change. */
import { type Kafka, KafkaError } from "@samsa/client";
import { createProblem, type OwnedProblem, ownedBy } from "@samsa/health/problems";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { canLoseRows, describeExpiry, fetchRetentions } from "./topic-retention.ts";

export class ExpiringTables {
  readonly #kafka: Kafka;
  /** These are not requested again, because the broker logs each denial. */
  readonly #deniedTopics = new Set<string>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Leaves out the topics whose settings cannot be read. */
  async list({ sources }: Catalogue): Promise<OwnedProblem[]> {
    const tables = [...sources.values()].filter(canLoseRows);
    const byTopic = Map.groupBy(tables, ({ topic }) => topic);
    const topics = [...byTopic.keys()].filter((topic) => !this.#deniedTopics.has(topic));
    const retentions = await fetchRetentions(this.#kafka, topics).catch((error: unknown) => {
      if (KafkaError.is(error)) return [];
      throw error;
    });
    return retentions.flatMap((topic) => {
      if (topic.error?.code === "TOPIC_AUTHORIZATION_FAILED") this.#deniedTopics.add(topic.name);
      const lost = topic.error === undefined ? describeExpiry(topic) : undefined;
      if (lost === undefined) return [];
      const details = (byTopic.get(topic.name) ?? []).map(({ name }) => `The table ${name} loses ${lost}.`);
      return ownedBy({ kind: "topic", name: topic.name }, [createProblem("rows-expiring", "", ...details)]);
    });
  }
}
