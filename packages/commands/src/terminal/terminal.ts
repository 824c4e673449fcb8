/** The input and output of a command: the process's own streams, or a test's. */
import { fstatSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import type { WriteStream } from "node:tty";
import { escapeControlsKeepingLines } from "./readable.ts";

export interface Terminal {
  /** The output is a terminal, so control characters in it must be escaped. */
  readonly isOutputTty: boolean;
  /** The command was called by the name of Kafka's tool, probably by a script that parses that tool's output. */
  readonly isForKafkaScripts?: boolean;
  /** The input is a terminal. */
  readonly isTyped: boolean;
  readonly input: AsyncIterable<Uint8Array>;
  /** For editing lines; undefined unless both input and output are terminals. */
  readonly keyboard?: InteractiveTerminal | undefined;
  /** The width of the output in characters. */
  readonly columns?: number | undefined;
  write(text: string | Uint8Array): void;
  /** Resolves when all output has left the process, or has failed. Returns undefined if none is waiting. */
  waitForDrain?(): Promise<unknown> | undefined;
  /** Writes a line to standard error, which scripts do not parse. */
  writeMessage(line: string): void;
  /** Writes an error to standard error. The command continues, and ends with exit code 1. */
  writeError(line: string): void;
  /** Calls `stop` on Ctrl-C, instead of ending the process at once. Returns a function that restores the default. */
  onInterrupt(stop: () => void): () => void;
  /** The same for SIGTERM. The exit code remains that of the signal. */
  onTerminate?(stop: () => void): () => void;
  /** The same if the output is closed or cannot be written. */
  onOutputError?(stop: () => void): () => void;
}

export interface InteractiveTerminal {
  readonly keys: NodeJS.ReadableStream;
  readonly screen: NodeJS.WritableStream & Partial<Pick<WriteStream, "columns">>;
}

let stopCommand: (() => void) | undefined;

/** If the reader closes the pipe, as `head` does, the command ends without an error. */
function endOnOutputError({ code, message }: NodeJS.ErrnoException): void {
  if (code !== "EPIPE") processTerminal.writeError(`The output cannot be written: ${message}`);
  if (stopCommand === undefined) process.exit();
  stopCommand();
}

let isOutputFile: boolean | undefined;

export const processTerminal: Terminal = {
  get isOutputTty() {
    return process.stdout.isTTY === true;
  },
  get isForKafkaScripts() {
    return process.env.SAMSA_OUTPUT === "kafka";
  },
  get isTyped() {
    return process.stdin.isTTY === true;
  },
  get input() {
    return process.stdin;
  },
  get keyboard() {
    return this.isOutputTty && this.isTyped ? { keys: process.stdin, screen: process.stdout } : undefined;
  },
  get columns() {
    return process.stdout.columns;
  },
  write(text) {
    const { stdout } = process;
    if (stdout.listenerCount("error") === 0) stdout.on("error", endOnOutputError);
    isOutputFile ??= fstatSync(stdout.fd).isFile();
    try {
      // Node's stream ignores a write that a full disk has cut short.
      if (isOutputFile) writeFileSync(stdout.fd, text);
      else stdout.write(text);
    } catch (error) {
      endOnOutputError(error as Error);
    }
  },
  waitForDrain() {
    const { stdout } = process;
    if (stdout.writableLength === 0 && stdout.errored === null) return undefined;
    return new Promise((resolve) => stdout.write("", resolve));
  },
  writeMessage: (line) => console.error(escapeControlsKeepingLines(line)),
  writeError(line) {
    console.error(escapeControlsKeepingLines(line));
    process.exitCode = 1;
  },
  onInterrupt(stop) {
    process.once("SIGINT", stop);
    return () => void process.off("SIGINT", stop);
  },
  onTerminate(stop) {
    const terminate = (): void => {
      process.exitCode = 128 + constants.signals.SIGTERM;
      stop();
    };
    process.once("SIGTERM", terminate);
    return () => void process.off("SIGTERM", terminate);
  },
  onOutputError(stop) {
    stopCommand = stop;
    return () => {
      stopCommand = undefined;
    };
  },
};
