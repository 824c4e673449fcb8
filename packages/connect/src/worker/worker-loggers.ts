/** The levels of the worker's loggers, and when they were changed. */
import { type Clock, type LoggerLevel, type LoggerLevels, loggerLevels, rootLoggerName } from "@samsa/env";

export interface LoggerInfo {
  readonly level: LoggerLevel;
  readonly last_modified: number | null;
}

export class WorkerLoggers {
  readonly #levels: LoggerLevels | undefined;
  readonly #clock: Clock;
  readonly #changedMs = new Map<string, number>();

  /** `levels`: undefined if they cannot be changed. */
  constructor(levels: LoggerLevels | undefined, clock: Clock) {
    this.#levels = levels;
    this.#clock = clock;
  }

  get names(): readonly string[] {
    const others = [...(this.#levels?.names ?? [])].filter((name) => name !== rootLoggerName);
    return [rootLoggerName, ...others.toSorted()];
  }

  shown(name: string): LoggerInfo {
    return { level: this.#levels?.levelOf(name) ?? "INFO", last_modified: this.#changedMs.get(name) ?? null };
  }

  /** Also changes the loggers below this one. Returns the names of all. */
  set(name: string, level: LoggerLevel): readonly string[] {
    const below = this.names.filter((each) => each === name || each.startsWith(`${name}.`));
    const changed = name === rootLoggerName ? this.names : below.length === 0 ? [name] : below;
    for (const each of changed) {
      this.#levels?.set(each, level);
      this.#changedMs.set(each, this.#clock.nowMs());
    }
    return changed;
  }
}

/** Returns undefined if there is no such level. */
export function parseLoggerLevel(text: unknown): LoggerLevel | undefined {
  const requested = String(text ?? "").toUpperCase();
  return loggerLevels.find((each) => each === requested);
}
