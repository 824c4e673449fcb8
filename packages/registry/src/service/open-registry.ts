/** Opens a registry on a Kafka cluster. */

import { Kafka, type KafkaOptions } from "@samsa/client";
import { loggerFromOptions } from "@samsa/client/internals";
import { createRealWorld, messageOf } from "@samsa/env";
import { defaultSchemasTopic } from "../records/subject-name.ts";
import { RegistryLog } from "../storage/registry-log.ts";
import { createSchemasTopic } from "../storage/schemas-topic.ts";
import { electPrimary, type RegistryAddress } from "./primary-election.ts";
import { RegistryService } from "./registry.ts";

export interface OpenRegistryOptions extends KafkaOptions {
  /** The topic with the schemas; `_schemas` by default. */
  readonly topic?: string;
  /** The group in which the registries elect the primary; `schema-registry` by default. */
  readonly groupId?: string;
  /** How long an unresponsive registry remains the primary; 10 seconds by default. */
  readonly sessionTimeoutMs?: number;
}

/** Resolves when all existing schemas are loaded. */
export async function openRegistry(options: OpenRegistryOptions): Promise<RegistryService> {
  const { topic = defaultSchemasTopic, groupId = "schema-registry", sessionTimeoutMs = 10_000, ...given } = options;
  const logger = loggerFromOptions(given);
  const world = given.world ?? createRealWorld({ logger });
  const kafka = new Kafka({ clientId: "samsa-registry", ...given, allowAutoTopicCreation: false, world, logger });
  try {
    await kafka.connect();
    const log = new RegistryLog({ topic: createSchemasTopic(kafka, topic), clock: world.clock, logger });
    await log.open();
    const elect = (own: RegistryAddress) =>
      electPrimary(kafka, {
        groupId,
        sessionTimeoutMs,
        own,
        logger,
        changed: () => log.resign(),
        failed: (error) => logger.error(`This registry cannot accept writes: ${messageOf(error)}`),
      });
    return new RegistryService({ log, elect, logger, close: () => kafka.close() });
  } catch (error) {
    await kafka.close().catch(() => {});
    throw error;
  }
}
