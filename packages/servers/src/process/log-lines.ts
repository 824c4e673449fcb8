/**
 * Writes a node's log: one line for each event, for users (time, level, logger, message, fields) or as JSON. Lines are
 * written synchronously: a node logs events and not requests, and a line must be written before a crash.
 *
 * It uses no library, to keep the start short.
 */
import type { Logger, LoggerLevel } from "@samsa/env";
import { LogLevels } from "./log-levels.ts";

export const logLevels = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof logLevels)[number];
export const logFormats = ["pretty", "json"] as const;
export type LogFormat = (typeof logFormats)[number];

export interface LogWriterOptions {
  /** The initial level. */
  readonly level: LogLevel;
  readonly format: LogFormat;
  readonly colors: boolean;
  /** Called with complete lines. */
  readonly write: (line: string) => void;
  readonly now: () => Date;
  /** Added to each line. */
  readonly fields?: Fields | undefined;
}

/**
 * Logs to standard output, with colours if that is a terminal. The process keeps running if the log cannot be written,
 * because the reader has closed the pipe or the disk is full.
 */
export function createStdoutLogWriter(level: LogLevel, format: LogFormat): LogWriter {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  return createLogWriter({
    level,
    format,
    colors: format === "pretty" && process.stdout.isTTY && process.env.NO_COLOR === undefined,
    write: (line) => void process.stdout.write(line),
    now: () => new Date(),
  });
}

type Fields = Record<string, unknown>;

export class LogWriter implements Logger {
  readonly #options: LogWriterOptions;
  readonly #name: string;
  readonly levels: LogLevels;

  constructor(options: LogWriterOptions, name: string, levels: LogLevels = new LogLevels(wordOf(options.level))) {
    this.#options = options;
    this.#name = name;
    this.levels = levels;
    levels.note(name);
  }

  debug(message: string, fields?: Fields): void {
    this.#line("debug", message, fields);
  }

  info(message: string, fields?: Fields): void {
    this.#line("info", message, fields);
  }

  warn(message: string, fields?: Fields): void {
    this.#line("warn", message, fields);
  }

  error(message: string, fields?: Fields): void {
    this.#line("error", message, fields);
  }

  child(name: string): Logger {
    return new LogWriter(this.#options, name, this.levels);
  }

  get writesDebug(): boolean {
    return this.levels.writes(this.#name, "DEBUG");
  }

  /** The same log, but the named logger has its own level. */
  withLevel(name: string, level: LogLevel): LogWriter {
    return new LogWriter(this.#options, this.#name, this.levels.with(name, wordOf(level)));
  }

  /** The same log, with these fields in each line. */
  withFields(fields: Fields): LogWriter {
    return new LogWriter({ ...this.#options, fields }, this.#name, this.levels);
  }

  #line(level: LogLevel, message: string, own: Fields | undefined): void {
    const { format, write } = this.#options;
    if (!this.levels.writes(this.#name, wordOf(level))) return;
    const fields = { ...own, ...this.#options.fields };
    write(`${format === "json" ? this.#json(level, message, fields) : this.#pretty(level, message, fields)}\n`);
  }

  #json(level: LogLevel, message: string, fields: Fields | undefined): string {
    const time = this.#options.now().toISOString();
    return JSON.stringify({ time, level, logger: this.#name, message, ...fields }, jsonValue);
  }

  #pretty(level: LogLevel, message: string, fields: Fields | undefined): string {
    const { now, colors } = this.#options;
    const dim = (text: string) => (colors ? `\x1b[2m${text}\x1b[22m` : text);
    const time = now().toISOString().replace("T", " ").replace("Z", "");
    const shownLevel = level.toUpperCase().padEnd(5);
    const levelText = colors ? `\x1b[${levelColors[level]}m${shownLevel}\x1b[39m` : shownLevel;
    const shownFields = Object.entries(fields ?? {}).filter(([, value]) => value !== undefined);
    const pairs = shownFields.filter(([, value]) => !Error.isError(value)).map(pair);
    const stacks = shownFields.flatMap(([, value]) => (Error.isError(value) ? [`\n${stackOf(value)}`] : []));
    const after = pairs.length === 0 ? "" : ` ${dim(pairs.join(" "))}`;
    return `${dim(time)} ${levelText} ${dim(`${this.#name}:`)} ${message}${after}${stacks.join("")}`;
  }
}

const words = { debug: "DEBUG", info: "INFO", warn: "WARN", error: "ERROR" } as const;

function wordOf(level: LogLevel): LoggerLevel {
  return words[level];
}

const levelColors: Readonly<Record<LogLevel, number>> = { debug: 36, info: 32, warn: 33, error: 31 };

function pair([name, value]: [string, unknown]): string {
  const text = typeof value === "string" ? value : (JSON.stringify(value, jsonValue) ?? String(value));
  return `${name}=${text.includes(" ") && typeof value === "string" ? JSON.stringify(text) : text}`;
}

/** Converts values that JSON cannot represent. */
function jsonValue(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return String(value);
  if (Error.isError(value)) return { name: value.name, message: value.message, stack: stackOf(value) };
  return value;
}

function stackOf(error: Error): string {
  const cause = Error.isError(error.cause) ? `\ncaused by ${stackOf(error.cause)}` : "";
  return `${error.stack ?? `${error.name}: ${error.message}`}${cause}`;
}

export function createLogWriter(options: LogWriterOptions): LogWriter {
  return new LogWriter(options, "samsa");
}
