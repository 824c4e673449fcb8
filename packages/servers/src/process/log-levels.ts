/**
 * The levels of all loggers of a process. They are looked up for each line, so they can be changed while the process
 * runs.
 */
import { type LoggerLevel, type LoggerLevels, loggerLevels, rootLoggerName } from "@samsa/env";

export class LogLevels implements LoggerLevels {
  readonly #own: Map<string, LoggerLevel>;
  readonly #known = new Set<string>([rootLoggerName]);
  #root: LoggerLevel;

  constructor(root: LoggerLevel, own: ReadonlyMap<string, LoggerLevel> = new Map()) {
    this.#root = root;
    this.#own = new Map(own);
  }

  get names(): Iterable<string> {
    return this.#known;
  }

  levelOf(name: string): LoggerLevel {
    return this.#own.get(name) ?? this.#root;
  }

  set(name: string, level: LoggerLevel | undefined): void {
    if (name === rootLoggerName) this.#root = level ?? this.#root;
    else if (level === undefined) this.#own.delete(name);
    else this.#own.set(name, level);
  }

  /** Registers the name of a logger. */
  note(name: string): void {
    this.#known.add(name);
  }

  writes(name: string, level: LoggerLevel): boolean {
    return loggerLevels.indexOf(level) >= loggerLevels.indexOf(this.levelOf(name));
  }

  with(name: string, level: LoggerLevel): LogLevels {
    return new LogLevels(this.#root, new Map([...this.#own, [name, level]]));
  }
}
