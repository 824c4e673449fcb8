/** The topics of connectors. A worker lists those of one connector at a time, so they are reused for a while. */

import { type ConnectorConfig, type ConnectRestClient, WorkerResponseError } from "@samsa/commands/connect-service";
import { splitCommaList } from "@samsa/env";

const reuseMs = 10_000;
const concurrentRequestsMax = 8;

export interface ConfiguredConnector {
  readonly name: string;
  readonly type: string;
  readonly config: ConnectorConfig;
}

export class ConnectorTopics {
  readonly #service: ConnectRestClient;
  #active = new Map<string, { readonly topics: readonly string[]; readonly atMs: number }>();

  constructor(service: ConnectRestClient) {
    this.#service = service;
  }

  /** Returns the topics by connector. */
  async of(connectors: readonly ConfiguredConnector[], nowMs: number): Promise<ReadonlyMap<string, readonly string[]>> {
    this.#active = new Map([...this.#active].filter(([, { atMs }]) => nowMs - atMs < reuseMs));
    const found = new Map<string, readonly string[]>();
    const pending = connectors.values();
    const readNext = async (): Promise<void> => {
      for (const { name, type, config } of pending) {
        // The worker also remembers the topics of earlier configurations.
        const listed = type === "sink" ? splitCommaList(config.topics ?? "") : [];
        const topics = listed.length > 0 ? listed : await this.#activeTopics(name, nowMs);
        const planned = type === "sink" ? "" : (config.topic ?? config["kafka.topic"] ?? "");
        found.set(name, [...new Set(topics.length > 0 ? topics : splitCommaList(planned))].toSorted());
      }
    };
    await Promise.all(Array.from({ length: concurrentRequestsMax }, readNext));
    return found;
  }

  async #activeTopics(name: string, nowMs: number): Promise<readonly string[]> {
    const known = this.#active.get(name);
    if (known !== undefined) return known.topics;
    type Response = Readonly<Record<string, { readonly topics: readonly string[] }>>;
    const response = await this.#service
      .request<Response>("GET", `/connectors/${encodeURIComponent(name)}/topics`)
      // The connector was just removed, or the worker has `topic.tracking.enable=false`.
      .catch((error: unknown): Response => {
        if (error instanceof WorkerResponseError) return {};
        throw error;
      });
    const topics = response[name]?.topics ?? [];
    this.#active.set(name, { topics, atMs: nowMs });
    return topics;
  }
}
