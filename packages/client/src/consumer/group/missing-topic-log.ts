/** Logs the topics that a consumer waits for, once each. A topic that is created a moment later is not worth a warning. */
import { type Logger, sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";

export const missingTopicLogAfterMs = 5000;

export function explainMissingTopic(name: string): string {
  return `The topic ${name} does not exist. Check its name, or create it`;
}

export class MissingTopicLog {
  readonly #cluster: Cluster;
  readonly #logger: Logger;
  readonly #names: () => readonly string[];
  readonly #logged = new Set<string>();
  #checking: AbortController | undefined;

  constructor(
    { cluster, logger }: { readonly cluster: Cluster; readonly logger: Logger },
    names: () => readonly string[],
  ) {
    this.#cluster = cluster;
    this.#logger = logger;
    this.#names = names;
  }

  /** Called when the consumer starts, and when its topics change. */
  check(): void {
    this.stop();
    if (this.#unknown.length === 0) return;
    this.#checking = new AbortController();
    // The consumer itself reports permanent errors.
    this.#logSoon(this.#checking.signal).catch(() => {});
  }

  stop(): void {
    this.#checking?.abort();
  }

  get #unknown(): string[] {
    return this.#names().filter((name) => !this.#cluster.metadata.topics.has(name) && !this.#logged.has(name));
  }

  async #logSoon(signal: AbortSignal): Promise<void> {
    const { clock } = this.#cluster.world;
    await sleep(clock, missingTopicLogAfterMs, { signal, background: true });
    const names = this.#unknown;
    if (signal.aborted || names.length === 0) return;
    const { errors } = await this.#cluster.uncachedMetadata(
      names,
      new Deadline(clock, Number.POSITIVE_INFINITY, signal),
    );
    for (const name of names) {
      if (errors.get(name) !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
      this.#logged.add(name);
      this.#logger.warn(`A consumer waits for a topic. ${explainMissingTopic(name)}`);
    }
  }
}
