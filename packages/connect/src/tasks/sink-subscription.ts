/** The topics of a sink. With an expression, new ones are added while it runs. */

import type { Consumer } from "@samsa/client";
import type { DefinitionReader } from "../connector/rows/table-definition.ts";
import type { SinkTaskParts } from "./interceptors.ts";
import { sleepOrThrow, type TaskContext } from "./task-context.ts";
import { sinkTopicMatcher } from "./topic-pattern.ts";

/** How often new topics are looked for if `topics.regex` is set. */
const topicsMs = 30_000;
const definitionsMs = 1000;

export class SinkSubscription {
  readonly #context: TaskContext;
  #names: readonly string[] = [];

  readonly #definitions: DefinitionReader;
  readonly #storageTopics: readonly string[];
  #definedTopics = 0;

  constructor(context: TaskContext, { definitions, topics }: SinkTaskParts["storage"]) {
    this.#storageTopics = topics;
    this.#definitions = definitions;
    this.#context = context;
  }

  async first(): Promise<readonly string[]> {
    const { topics, "topics.regex": regex } = this.#context.configuration.framework;
    if (regex === "") return topics;

    for (;;) {
      this.#names = await this.#matching(regex);
      if (this.#names.length > 0) return this.#names;
      await this.#waitForTopics();
    }
  }

  /** Never resolves. */
  async follow(consumer: Consumer<Buffer | null, Buffer | null>): Promise<never> {
    const { configuration, signal } = this.#context;
    const regex = configuration.framework["topics.regex"];
    while (regex !== "" && !signal.aborted) {
      await this.#waitForTopics().catch(() => {});
      const names = signal.aborted ? [] : await this.#matching(regex).catch(() => []);
      if (names.length === 0 || names.join() === this.#names.join()) continue;
      this.#names = names;
      consumer.subscribe(names);
    }
    return new Promise(() => {});
  }

  /** Ends early when a source has defined a new table. */
  async #waitForTopics(): Promise<void> {
    const { kafka, signal } = this.#context;
    const known = this.#definedTopics;
    for (let waitedMs = 0; waitedMs < topicsMs && this.#definedTopics === known; waitedMs += definitionsMs) {
      await sleepOrThrow(kafka.cluster.world.clock, definitionsMs, signal);
      this.#definedTopics = this.#definitions.topics().length;
    }
  }

  async #matching(regex: string): Promise<readonly string[]> {
    const matches = sinkTopicMatcher(regex, this.#storageTopics);
    const topics = await this.#context.kafka.admin().topics.list();
    return topics.filter(({ name, isInternal }) => !isInternal && matches(name)).map(({ name }) => name);
  }
}
