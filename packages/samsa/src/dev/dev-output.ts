/** What `samsa dev` prints: a line for each event, as text or as JSON. */
import { escapeControlsKeepingLines, type Terminal } from "@samsa/commands/terminal";

const labels = {
  database: "Database",
  described: "Described",
  applied: "Applied",
  waiting: "Waiting",
  progress: "Copying",
  warning: "Warning",
  ready: "Ready",
  changed: "Changed",
  resumed: "Resumed",
  stopped: "Stopped",
} as const;

type DevEvent = keyof typeof labels;

export class DevOutput {
  readonly #terminal: Terminal;
  readonly #isJson: boolean;
  #lastWait: string | undefined;
  #lastProgress: string | undefined;
  /** The warnings that still apply, by what has found them. */
  readonly #warnings = new Map<string, ReadonlySet<string>>();

  constructor(terminal: Terminal, isJson: boolean) {
    this.#terminal = terminal;
    this.#isJson = isJson;
  }

  /** `more` is only printed as text, and `fields` only as JSON. */
  print(event: DevEvent, text: string, { more = "", fields = {} } = {}): void {
    if (event !== "warning" && event !== "progress") this.#lastWait = undefined;
    const line = this.#isJson
      ? JSON.stringify({ event, text, ...fields })
      : escapeControlsKeepingLines(`${labels[event]}: ${text}${more}`);
    this.#terminal.write(`${line}\n`);
  }

  /** A copy that stands still prints nothing. */
  progress(text: string): void {
    if (text !== this.#lastProgress) this.print("progress", text);
    this.#lastProgress = text;
  }

  /** The same reason is not repeated. */
  wait(reason: string): void {
    if (reason !== this.#lastWait) this.print("waiting", reason);
    this.#lastWait = reason;
  }

  /** Prints those that the last call for this finder did not have. */
  setWarnings(finder: string, texts: readonly string[]): void {
    const current = new Set(texts);
    for (const text of current) if (!this.#warnings.get(finder)?.has(text)) this.print("warning", text);
    this.#warnings.set(finder, current);
  }
}
