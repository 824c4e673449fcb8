/** Prints the records of a topic: `PRINT topic [FROM BEGINNING] [INTERVAL | SAMPLE number] [LIMIT number]`. */
import { printText, readTopic } from "../names.ts";
import { tryReadLimit } from "../select.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Node, TextLiteral, WithoutRange } from "../tree.ts";

export interface PrintTopic extends Node {
  readonly type: "print topic";
  readonly topic: TextLiteral;
  readonly isFromBeginning: boolean;
  /** Prints every n-th record. */
  readonly interval?: string;
  readonly limit?: string;
}

/** Parses what follows PRINT. */
export function readPrintTopic(reader: TokenReader): WithoutRange<PrintTopic> {
  const topic = readTopic(reader);
  const isFromBeginning = reader.takeWord("FROM", "BEGINNING");
  const isSampled = reader.takeWord("INTERVAL") || reader.takeWord("SAMPLE");
  const interval = isSampled ? { interval: reader.takeKind("number") ?? reader.fail() } : {};
  const limit = tryReadLimit(reader);
  return { type: "print topic", topic, isFromBeginning, ...interval, ...(limit === undefined ? {} : { limit }) };
}

export function printPrintTopic({ topic, isFromBeginning, interval, limit }: PrintTopic): string {
  return [
    `PRINT ${printText(topic.value)}`,
    ...(isFromBeginning ? ["FROM BEGINNING"] : []),
    ...(interval === undefined ? [] : [`INTERVAL ${interval}`]),
    ...(limit === undefined ? [] : [`LIMIT ${limit}`]),
  ].join(" ");
}
