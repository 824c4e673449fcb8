/**
 * The interface for logging. `samsa start` writes the lines out; tests collect them. Fields are plain data, written
 * after the message.
 */
export interface Logger {
  debug(message: string, fields?: Record<string, unknown>): void;
  info(message: string, fields?: Record<string, unknown>): void;
  warn(message: string, fields?: Record<string, unknown>): void;
  error(message: string, fields?: Record<string, unknown>): void;
  /** Returns a logger with this name (Kafka's logger name where there is one). */
  child(name: string): Logger;
  /** Whether debug lines are written. Check it before building lines that are expensive or occur for every request. */
  readonly writesDebug?: boolean;
  /** The levels of all loggers in the process; undefined if they cannot be changed. */
  readonly levels?: LoggerLevels;
}

/** Kafka's levels, the most verbose first. */
export const loggerLevels = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"] as const;
export type LoggerLevel = (typeof loggerLevels)[number];

/** The name for all loggers without a level of their own. */
export const rootLoggerName = "root";

export interface LoggerLevels {
  /** The loggers that exist so far, and `rootLoggerName`. */
  readonly names: Iterable<string>;
  levelOf(name: string): LoggerLevel;
  /** If `level` is undefined, the logger uses the level of `rootLoggerName` again. */
  set(name: string, level: LoggerLevel | undefined): void;
}

/** Discards every line. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child() {
    return silentLogger;
  },
};
