/** The topics of a sink. With an expression, new ones are added while it runs. */
import type { Consumer } from "@samsa/client";
import { compileRegex } from "../transforms/patterns.ts";
import { sleepOrThrow, type TaskContext } from "./task-context.ts";

/** How often new topics are looked for if `topics.regex` is set. */
const topicsMs = 30_000;

export class SinkSubscription {
  readonly #context: TaskContext;
  #names: readonly string[] = [];

  constructor(context: TaskContext) {
    this.#context = context;
  }

  async first(): Promise<readonly string[]> {
    const { topics, "topics.regex": regex } = this.#context.configuration.framework;
    if (regex === "") return topics;
    const { signal, kafka } = this.#context;
    for (;;) {
      this.#names = await this.#matching(regex);
      if (this.#names.length > 0) return this.#names;
      await sleepOrThrow(kafka.cluster.world.clock, topicsMs, signal);
    }
  }

  /** Never resolves. */
  async follow(consumer: Consumer<Buffer | null, Buffer | null>): Promise<never> {
    const { configuration, kafka, signal } = this.#context;
    const regex = configuration.framework["topics.regex"];
    while (regex !== "" && !signal.aborted) {
      await sleepOrThrow(kafka.cluster.world.clock, topicsMs, signal).catch(() => {});
      const names = signal.aborted ? [] : await this.#matching(regex).catch(() => []);
      if (names.length === 0 || names.join() === this.#names.join()) continue;
      this.#names = names;
      consumer.subscribe(names);
    }
    return new Promise(() => {});
  }

  async #matching(regex: string): Promise<readonly string[]> {
    const pattern = compileRegex(regex);
    const topics = await this.#context.kafka.admin().topics.list();
    return topics.filter(({ name, isInternal }) => !isInternal && pattern.matches(name)).map(({ name }) => name);
  }
}
