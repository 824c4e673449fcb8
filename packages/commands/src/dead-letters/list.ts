/** `samsa dead-letters list`: the oldest selected letters of each partition, with their errors. */
import type { Kafka } from "@samsa/client";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { DeadLetterSelection, type ReadLetter, type SelectionOptions } from "./selection.ts";

export interface ListOptions extends SelectionOptions, OutputOptions {
  readonly max?: number;
}

interface ListedLetter {
  readonly id: string;
  readonly timestamp: number;
  readonly origin: NonNullable<ReadLetter["letter"]>["origin"] | null;
  readonly group: string | null;
  readonly error: string | null;
  readonly key: string | null;
  readonly value: string | null;
  readonly isResolved: boolean;
}

export const defaultLettersMax = 100;
const shownBytesMax = 2000;
const keyCharactersMax = 40;
const errorCharactersMax = 300;

export async function listDeadLetters(
  terminal: Terminal,
  kafka: Kafka,
  [topic = "", ...ids]: readonly string[],
  options: ListOptions,
): Promise<void> {
  const { max = defaultLettersMax } = options;
  const selection = new DeadLetterSelection(kafka, ids, options);
  const listed: ListedLetter[] = [];
  const hasMore = async (): Promise<boolean> => {
    for (const range of await selection.readRanges(topic))
      for await (const batch of selection.read(range))
        for (const each of batch.filter(({ isSelected }) => isSelected)) {
          if (listed.length >= max) return true;
          listed.push(toListedLetter(each));
        }
    return false;
  };
  const isCut = await hasMore();
  printResult(terminal, options, listed, () => formatLetters(listed, options) || "No dead letters.\n");
  if (isCut) return terminal.writeMessage(`These are the first ${max}. --max shows more.`);
  selection.printMissingIds(terminal, topic);
  if (selection.alreadyResolved > 0)
    terminal.writeMessage(`--resolved also shows ${selection.alreadyResolved} that were redriven or discarded.`);
}

function toListedLetter({ id, record: { timestamp, key, value }, letter, isResolved }: ReadLetter): ListedLetter {
  const text = (bytes: Buffer | null): string | null => bytes?.toString("utf8", 0, shownBytesMax) ?? null;
  const { origin = null, group = null, error = null } = letter ?? {};
  return { id, timestamp, origin, group, error, key: text(key), value: text(value), isResolved };
}

function formatLetters(listed: readonly ListedLetter[], { resolved }: ListOptions): string {
  const cut = (text: string, max: number): string => (text.length > max ? `${text.slice(0, max)}…` : text);
  return formatTable(listed, {
    ID: ({ id }) => id,
    TIMESTAMP: ({ timestamp }) => formatTimestamp(timestamp),
    ORIGIN: ({ origin }) =>
      origin?.offset == null ? (origin?.topic ?? "-") : `${origin.topic}-${origin.partition}@${origin.offset}`,
    GROUP: ({ group }) => group ?? "-",
    KEY: ({ key }) => cut(key ?? "-", keyCharactersMax),
    ...(resolved && { RESOLVED: ({ isResolved }: ListedLetter) => (isResolved ? "yes" : "no") }),
    ERROR: ({ error }) => cut(error ?? "-", errorCharactersMax),
  });
}
