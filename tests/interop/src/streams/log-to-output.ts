/** Writes the log of a Samsa application to its output, line by line, to explain a failure. */
import type { KafkaOptions } from "@samsa/client";

type Logger = NonNullable<KafkaOptions["logger"]>;

const logAt =
  (level: string) =>
  (message: string, fields: Record<string, unknown> = {}): void =>
    console.log(`${new Date().toISOString()} ${level} ${message} ${JSON.stringify(fields)}`);

export const outputLogger: Logger = {
  debug() {},
  info: logAt("info"),
  warn: logAt("warn"),
  error: logAt("error"),
  child: () => outputLogger,
};
