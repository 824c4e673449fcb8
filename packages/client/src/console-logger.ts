/** The default logger of a client: warnings and errors go to standard error, everything else is dropped. */
import type { Logger } from "@samsa/env";
import type { KafkaOptions } from "./kafka-options.ts";

export function loggerFromOptions(options: Pick<KafkaOptions, "logger" | "world">): Logger {
  return options?.logger ?? options?.world?.logger ?? consoleLogger;
}

const consoleLogger: Logger = {
  debug() {},
  info() {},
  warn: (message, fields) => print("warning", message, fields),
  error: (message, fields) => print("error", message, fields),
  child: () => consoleLogger,
};

function print(level: string, message: string, fields: Record<string, unknown> = {}): void {
  const details = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
  console.error(["samsa/client", `${level}:`, message, ...details].join(" "));
}
