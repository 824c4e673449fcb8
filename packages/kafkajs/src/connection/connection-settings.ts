/** The options of `new Kafka`, with kafkajs's defaults. */
import type { Logger } from "../api/basics.ts";
import type { KafkaConfig } from "../api/configuration.ts";
import { checkArgument, configWithoutNaN, parseIntegerOption } from "../common/arguments.ts";
import { createLogger } from "../common/logger.ts";
import { type RetryPolicy, resolveRetryPolicy } from "../common/retries.ts";
import { checkSaslMechanism } from "./sasl.ts";

export interface ConnectionSettings {
  readonly config: KafkaConfig;
  readonly logger: Logger;
  readonly clientId: string;
  readonly retry: RetryPolicy;
  readonly connectionTimeoutMs: number;
  readonly authenticationTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

export function resolveConnectionSettings(given: KafkaConfig): ConnectionSettings {
  const logger = createLogger(Number.isNaN(given.logLevel) ? undefined : given.logLevel, given.logCreator);
  const config = configWithoutNaN(given, logger);
  const { sasl, socketFactory, enforceRequestTimeout = true } = config;
  if (sasl) checkSaslMechanism(sasl);
  checkArgument(!socketFactory || typeof socketFactory === "function", "socketFactory must be a function");
  const requestTimeout = enforceRequestTimeout ? config.requestTimeout : Number.POSITIVE_INFINITY;
  return {
    config: { ...config },
    logger,
    clientId: String(config.clientId ?? "kafkajs"),
    retry: resolveRetryPolicy(config.retry),
    connectionTimeoutMs: parseIntegerOption(config.connectionTimeout, "connectionTimeout", 1000),
    authenticationTimeoutMs: parseIntegerOption(config.authenticationTimeout, "authenticationTimeout", 10_000),
    requestTimeoutMs: parseIntegerOption(requestTimeout, "requestTimeout", 30_000),
  };
}
