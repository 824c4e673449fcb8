/**
 * Reads typed lines, with history and completion. Input during a running statement is not echoed: it is kept for the
 * next prompt, like the remaining lines of a pasted text.
 */
import { createInterface, type Interface } from "node:readline";
import { Writable } from "node:stream";
import type { InteractiveTerminal } from "../terminal/terminal.ts";

/** `end`: Ctrl-D. `interrupt`: Ctrl-C; `isEmpty` is false if it has discarded a typed text. */
export type EditorInput =
  | { readonly type: "line"; readonly text: string }
  | { readonly type: "interrupt"; readonly isEmpty: boolean }
  | { readonly type: "end" };

export interface LineEditorOptions {
  /** Newest first. The caller may add entries while the editor is open. */
  readonly history: readonly string[];
  /** Returns the completions for the end of the line, and the part of the line that they replace. */
  complete(line: string): Promise<[readonly string[], string]>;
}

export class LineEditor {
  readonly #keyboard: InteractiveTerminal;
  readonly #interface: Interface;
  readonly #typed: EditorInput[] = [];
  readonly #history: readonly string[];
  /** Node's own list, which Up and Down use. */
  #shownHistory: string[] = [];
  #isSilent = true;
  #wake: (() => void) | undefined;
  #stop: AbortController | undefined;

  constructor(keyboard: InteractiveTerminal, { history, complete }: LineEditorOptions) {
    this.#keyboard = keyboard;
    this.#history = history;
    this.#interface = createInterface({
      input: keyboard.keys,
      output: this.#output(),
      terminal: true,
      history: [...history],
      historySize: Number.MAX_SAFE_INTEGER,
      completer: (line: string, done: (error: null, result: [string[], string]) => void) => {
        const found = this.#isSilent ? Promise.resolve<[string[], string]>([[], ""]) : complete(line);
        void found.then(([hits, end]) => done(null, [[...hits], end]));
      },
    });
    this.#interface.on("history", (lines) => {
      this.#shownHistory = lines;
    });
    this.#interface.on("line", (text) => this.#take({ type: "line", text }));
    this.#interface.on("close", () => this.#take({ type: "end" }));
    this.#interface.on("SIGINT", () => {
      const isEmpty = this.#interface.line === "";
      this.#erase();
      if (this.#stop === undefined) this.#take({ type: "interrupt", isEmpty });
      else this.#stop.abort();
    });
  }

  async next(prompt: string): Promise<EditorInput> {
    const waiting = this.#typed.shift();
    if (waiting !== undefined) {
      if (waiting.type === "line") this.#keyboard.screen.write(`${prompt}${waiting.text}\n`);
      return waiting;
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    this.#isSilent = false;
    // Node adds each line to its history, but entries must be whole statements.
    this.#shownHistory.splice(0, this.#shownHistory.length, ...this.#history);
    this.#interface.setPrompt(prompt);
    this.#interface.prompt(true);
    await promise;
    return this.#typed.shift() ?? { type: "end" };
  }

  /** Ctrl-C aborts the work, and discards what was typed meanwhile. */
  async whileBusy(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    this.#stop = new AbortController();
    try {
      await work(this.#stop.signal);
    } finally {
      this.#stop = undefined;
    }
  }

  close(): void {
    this.#interface.close();
  }

  #take(typed: EditorInput): void {
    this.#typed.push(typed);
    this.#isSilent = true;
    this.#wake?.();
    this.#wake = undefined;
  }

  #erase(): void {
    this.#typed.length = 0;
    this.#interface.write(null, { ctrl: true, name: "e" });
    this.#interface.write(null, { ctrl: true, name: "u" });
  }

  /** Returns a stream to the screen that drops the editor's output unless it waits for a line. */
  #output(): Writable {
    const { screen } = this.#keyboard;
    const output = new Writable({
      decodeStrings: false,
      write: (chunk: string, _encoding, done) => {
        if (!this.#isSilent) screen.write(chunk);
        done();
      },
    });
    Object.defineProperty(output, "columns", { get: () => screen.columns });
    screen.on("resize", () => output.emit("resize"));
    return output;
  }
}
