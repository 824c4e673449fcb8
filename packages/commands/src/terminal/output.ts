/**
 * Prints the result of a command: a table for users, one JSON value for scripts, and an error message for each rejected
 * item.
 */
import { KafkaError } from "@samsa/client";
import { escapeControlsKeepingLines } from "./readable.ts";
import type { Terminal } from "./terminal.ts";

export interface OutputOptions {
  readonly json?: true;
}

/** `text` ends with a line feed; "" prints nothing. `kafkaText`: the output of Kafka's tool, if that differs. */
export function printResult(
  terminal: Terminal,
  options: OutputOptions,
  value: unknown,
  text: () => string,
  kafkaText = text,
): void {
  const shown = terminal.isForKafkaScripts ? kafkaText : text;
  const written = options.json === true ? `${toJson(value)}\n` : shown();
  terminal.write(terminal.isOutputTty ? escapeControlsKeepingLines(written) : written);
}

function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, each: unknown) =>
    KafkaError.is(each) ? { code: each.code, message: each.message } : each,
  );
}

interface Outcome {
  readonly error?: KafkaError | undefined;
}

/** Replaces a missing part of a result in the output of `--json`. */
export interface PartialResultError {
  readonly error: KafkaError;
}

/** More lines would push the result off the screen. */
const errorsMax = 20;

/** Prints each reason once, because one unreachable broker may affect many partitions. */
export function printErrors(terminal: Terminal, outcomes: readonly Outcome[]): void {
  const messages = [...new Set(outcomes.flatMap(({ error }) => (error === undefined ? [] : [error.message])))];
  for (const message of messages.slice(0, errorsMax)) terminal.writeError(message);
  const more = messages.length - errorsMax;
  if (more > 0) terminal.writeError(`… and ${more} more errors; --json shows all.`);
}

/** Prints the errors, and returns the successful outcomes. */
export function successfulOutcomes<Each extends Outcome>(
  terminal: Terminal,
  outcomes: readonly Each[],
): Exclude<Each, PartialResultError>[] {
  printErrors(terminal, outcomes);
  return outcomes.filter((outcome): outcome is Exclude<Each, PartialResultError> => outcome.error === undefined);
}

/** Returns an error of the cluster instead of throwing it, so that everything else is still shown. */
export async function resultOrKafkaError<Result>(request: Promise<Result>): Promise<Result | KafkaError> {
  return request.catch((error: unknown) => {
    if (KafkaError.is(error)) return error;
    throw error;
  });
}
