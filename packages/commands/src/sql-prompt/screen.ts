/** The output of the prompt: to a terminal or a pipe, as tables or as JSON, and also to the file of SPOOL. */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { messageOf } from "@samsa/env";
import { escapeControlsKeepingLines } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** The width of terminals that report none or 0. */
const defaultColumns = 80;

export class SqlPromptScreen {
  /** Writes one JSON value per line instead of tables. */
  readonly isJson: boolean;
  readonly #terminal: Terminal;
  readonly #decoder = new TextDecoder();
  #spool: number | undefined;

  constructor(terminal: Terminal, isJson: boolean) {
    this.#terminal = terminal;
    this.isJson = isJson;
  }

  /** The width of a line; infinite if the output is not a terminal. */
  get width(): number {
    return this.#terminal.isOutputTty ? this.#terminal.columns || defaultColumns : Number.POSITIVE_INFINITY;
  }

  write(text: string): void {
    if (text === "") return;
    this.#terminal.write(this.#terminal.isOutputTty ? escapeControlsKeepingLines(text) : text);
    this.note(text);
  }

  /** For the data of COPY, which need not be text. */
  async writeBytes(bytes: Buffer): Promise<void> {
    const text =
      this.#terminal.isOutputTty || this.#spool !== undefined ? this.#decoder.decode(bytes, { stream: true }) : "";
    this.#terminal.write(this.#terminal.isOutputTty ? escapeControlsKeepingLines(text) : bytes);
    this.note(text);
    await this.waitForDrain();
  }

  /** Resolves when the reader of the output has caught up, so that results do not pile up in memory. */
  async waitForDrain(): Promise<void> {
    await this.#terminal.waitForDrain?.();
  }

  /** Whether hints for users are shown. */
  get isWatched(): boolean {
    return this.#terminal.isOutputTty && !this.isJson;
  }

  /** Shows a hint that is not part of the result. */
  remark(line: string): void {
    if (this.isWatched) this.writeMessage(line);
  }

  writeMessage(line: string): void {
    this.#terminal.writeMessage(line);
    this.note(`${line}\n`);
  }

  /** Writes only to the file of SPOOL, if there is one. */
  note(text: string): void {
    try {
      if (this.#spool !== undefined) writeFileSync(this.#spool, text);
    } catch (error) {
      this.spoolTo(undefined);
      this.#terminal.writeError(`The file of SPOOL is incomplete and was closed: ${messageOf(error)}`);
    }
  }

  /** Also writes all further output to this file; undefined stops that. */
  spoolTo(path: string | undefined): void {
    const next = path === undefined ? undefined : openSync(path, "w");
    if (this.#spool !== undefined) closeSync(this.#spool);
    this.#spool = next;
  }
}
