/** The logger that programs see. The client's own lines go to it too. */
import type { Logger as ClientLogger } from "@samsa/env";
import type { LogEntry, Logger, logCreator } from "../api/basics.ts";
import { logLevel } from "./constants.ts";

const consoleMethods = { ERROR: "error", WARN: "warn", INFO: "info", DEBUG: "log" } as const;
type Label = keyof typeof consoleMethods;

/** Writes one line of JSON for each entry. */
function writeToConsole({ namespace, label, log }: LogEntry): void {
  const message = namespace ? `[${namespace}] ${log.message}` : log.message;
  const fields = { level: label, ...log, message };
  let line: string;
  try {
    line = JSON.stringify(fields);
  } catch {
    // The error of a handler may contain a cycle or a BigInt.
    line = JSON.stringify({ ...fields, error: String(log.error) });
  }
  console[consoleMethods[label as Label]](line);
}

/** KAFKAJS_LOG_LEVEL takes precedence over the levels of the options. */
function levelFromEnvironment(): number | undefined {
  return (logLevel as Record<string, number>)[process.env.KAFKAJS_LOG_LEVEL?.toUpperCase() ?? ""];
}

export function createLogger(level: number = logLevel.INFO, create: logCreator = () => writeToConsole): Logger {
  let rootLevel = levelFromEnvironment() ?? level;
  const write = create(rootLevel);
  const named = (namespace: string | undefined, ownLevel: number | undefined): Logger => {
    const method = (label: Label) => (message: string, extra?: object) => {
      if (logLevel[label] > (ownLevel ?? rootLevel)) return;
      const log = { timestamp: new Date().toISOString(), logger: "kafkajs", message, ...extra };
      write({ namespace: namespace as string, level: logLevel[label] as number, label, log });
    };
    return {
      error: method("ERROR"),
      warn: method("WARN"),
      info: method("INFO"),
      debug: method("DEBUG"),
      namespace: (name, namedLevel) => named(name, levelFromEnvironment() ?? namedLevel),
      setLogLevel(newLevel) {
        rootLevel = newLevel;
      },
    };
  };
  return named(undefined, undefined);
}

export function toSamsaLogger({ error, warn, info, debug }: Logger): ClientLogger {
  const logger: ClientLogger = { error, warn, info, debug, child: () => logger };
  return logger;
}
