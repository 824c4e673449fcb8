/** The logger of a client. By default warnings and errors go to standard error, and everything else is dropped. */
import type { Logger } from "@samsa/env";
import { KafkaError } from "./kafka-error.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import { messageOfThrown, stackOf } from "./stack-of.ts";

type Level = "debug" | "info" | "warn" | "error";

/** `console`, pino, the logger of Fastify, or any other one that takes the message first. */
export interface ExternalLogger extends Pick<Logger, Level> {
  readonly child?: object;
}

export function loggerFromOptions(options: Pick<KafkaOptions, "logger" | "world">): Logger {
  return adaptLogger(options?.logger ?? options?.world?.logger ?? consoleLogger);
}

/** Returns a `Logger` unchanged. */
export function adaptLogger(given: Logger | ExternalLogger): Logger {
  const isPino = Symbol.for("pino.serializers") in Object(given);
  if (!isPino && "child" in Object(given)) return given as Logger;
  const target = given as Record<Level, (...parts: unknown[]) => void>;
  const writerFor =
    (level: Level): Logger[Level] =>
    (message, fields) => {
      if (fields === undefined) return target[level](message);
      if (!isPino) return target[level](message, fields);
      // pino writes the stack and the causes only of the field `err`.
      const { error: err, ...others } = fields;
      target[level](typeof err === "object" ? { ...others, err } : fields, message);
    };
  const logger: Logger = {
    debug: writerFor("debug"),
    info: writerFor("info"),
    warn: writerFor("warn"),
    error: writerFor("error"),
    child: () => logger,
  };
  return logger;
}

const consoleLogger: Logger = {
  debug() {},
  info() {},
  warn: (message, fields) => print("warning", message, fields),
  error: (message, fields) => print("error", message, fields),
  child: () => consoleLogger,
};

function print(level: string, message: string, fields: Record<string, unknown> = {}): void {
  const details = Object.entries(fields).map(
    ([name, value]) => `${name}=${Error.isError(value) ? value : messageOfThrown(value)}`,
  );
  const line = ["samsa/client", `${level}:`, message, ...details].join(" ");
  const { error } = fields;
  // The message of a KafkaError has its cause, and its stack shows only the client.
  console.error(Error.isError(error) && !KafkaError.is(error) ? `${line}\n${stackOf(error)}` : line);
}
