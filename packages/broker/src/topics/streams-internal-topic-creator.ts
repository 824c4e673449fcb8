/**
 * Creates the internal topics of Kafka Streams applications for the members of streams groups, and keeps errors for a
 * while, because the next heartbeat reports them.
 *
 * Invariants: each topic has one creation in progress at a time, and none while its error is kept; both are bounded,
 * and whatever exceeds the bounds is left for the next heartbeat.
 */
import { BoundedMap, type Clock, type Logger } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { CreateTopicsRequestCreatableTopic } from "@samsa/protocol/messages/create-topics-request";
import { streamsTopicCreationErrorsMax, topicAutoCreationsMax } from "../limits.ts";

const createTopicsVersion = 7;

interface Failure {
  readonly reason: string;
  readonly untilMs: number;
}

export class StreamsInternalTopicCreator {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #controller: ControllerRequests;
  readonly #requestTimeoutMs: number;
  readonly #inFlight = new Set<string>();
  /** Failures by topic, the oldest first. */
  readonly #failures = new BoundedMap<string, Failure>(streamsTopicCreationErrorsMax);

  constructor(options: { clock: Clock; logger: Logger; controller: ControllerRequests; requestTimeoutMs: number }) {
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#controller = options.controller;
    this.#requestTimeoutMs = options.requestTimeoutMs;
  }

  /** Starts the creation and returns at once. An error is kept for `retryMs`. */
  create(topics: readonly CreateTopicsRequestCreatableTopic[], retryMs: number): void {
    const requested = topics.filter(({ name }) => !this.#inFlight.has(name) && this.errorOf(name) === undefined);
    const taken = requested.slice(0, Math.max(0, topicAutoCreationsMax - this.#inFlight.size));
    if (taken.length === 0) return;
    for (const { name } of taken) this.#inFlight.add(name);
    this.#request(taken, retryMs)
      .catch((error: unknown) => {
        this.#logger.error("The internal topics of a streams application could not be created", { error });
      })
      .finally(() => {
        for (const { name } of taken) this.#inFlight.delete(name);
      });
  }

  /** The error of a recent attempt to create the topic. */
  errorOf(name: string): string | undefined {
    const failure = this.#failures.get(name);
    return failure !== undefined && failure.untilMs > this.#clock.monotonicMs() ? failure.reason : undefined;
  }

  async #request(topics: readonly CreateTopicsRequestCreatableTopic[], retryMs: number): Promise<void> {
    const request = { topics: [...topics], timeoutMs: this.#requestTimeoutMs, validateOnly: false };
    const response = await this.#controller.createTopics(request, { apiVersion: createTopicsVersion });
    for (const { name, errorCode: code, errorMessage } of response.topics) {
      // The metadata of a topic that was just created may not have arrived yet.
      if (code === errorCode.NONE || code === errorCode.TOPIC_ALREADY_EXISTS) continue;
      const error = errorByCode(code).name;
      this.#logger.warn(`The internal topic ${name} of a streams application could not be created: ${error}`, {
        errorMessage,
      });
      this.#remember(name, { reason: errorMessage || error, untilMs: this.#clock.monotonicMs() + retryMs });
    }
  }

  #remember(name: string, failure: Failure): void {
    this.#failures.delete(name);
    this.#failures.set(name, failure);
  }
}
