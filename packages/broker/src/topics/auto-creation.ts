/**
 * Creates topics that clients refer to, if `auto.create.topics.enable` allows it. The broker's defaults apply if it
 * sets them, and otherwise the controller's. Coordinators create the internal topics themselves.
 *
 * Invariants: each name has one creation in progress at a time; at most `topicAutoCreationsMax` names at once.
 * Whatever exceeds that is left for the client's next attempt.
 */

import type { Logger } from "@samsa/env";
import type { ControllerRequests, RequestContext } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { AuditTrail } from "../audit/audit-trail.ts";
import type { NodeConfig } from "../configuration/node-config.ts";
import { topicAutoCreationsMax } from "../limits.ts";
import { isInternalTopic } from "./internal-topics.ts";
import { unknownTopicErrorCode } from "./unknown-topic.ts";

const createTopicsVersion = 7;

export class AutoTopicCreator {
  readonly #controller: ControllerRequests;
  readonly #config: NodeConfig;
  readonly #logger: Logger;
  readonly #audit: AuditTrail | undefined;
  readonly #inFlight = new Set<string>();

  constructor(options: {
    controller: ControllerRequests;
    config: NodeConfig;
    logger: Logger;
    audit?: AuditTrail | undefined;
  }) {
    this.#audit = options.audit;
    this.#controller = options.controller;
    this.#config = options.config;
    this.#logger = options.logger;
  }

  /** Starts the creation of the allowed topics on the client's behalf; returns at once. */
  create(names: readonly string[], context: RequestContext): void {
    const creatable = names.filter((name) => {
      const wrong = unknownTopicErrorCode(name) !== errorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return !wrong && !isInternalTopic(name) && !this.#inFlight.has(name);
    });
    const taken = creatable.slice(0, Math.max(0, topicAutoCreationsMax - this.#inFlight.size));
    if (taken.length === 0) return;
    for (const name of taken) this.#inFlight.add(name);
    this.#request(taken, context).catch((error: unknown) =>
      this.#logger.error("Automatic topic creation failed", { error }),
    );
  }

  async #request(names: readonly string[], context: RequestContext): Promise<void> {
    try {
      const topics = await this.#createTopics(names, context);
      for (const { name, errorCode: error } of topics) {
        if (error === errorCode.NONE && context.client !== undefined)
          this.#audit?.recordRequest(context.client, "CreateTopics", [
            { subject: `topic:${name}`, code: error, details: "automatic" },
          ]);
        const expected = error === errorCode.NONE || error === errorCode.TOPIC_ALREADY_EXISTS;
        if (!expected)
          this.#logger.warn(`Topic ${name} could not be created automatically: ${errorByCode(error).name}`);
      }
    } finally {
      for (const name of names) this.#inFlight.delete(name);
    }
  }

  async #createTopics(names: readonly string[], context: RequestContext) {
    const { partitions: numPartitions, replicationFactor } = this.#config.topics.autoCreated;
    const { topics } = await this.#controller.createTopics(
      {
        topics: names.map((name) => ({ name, numPartitions, replicationFactor, assignments: [], configs: [] })),
        timeoutMs: this.#config.requestTimeoutMs,
        validateOnly: false,
      },
      { ...context, apiVersion: createTopicsVersion },
    );
    return topics;
  }
}
