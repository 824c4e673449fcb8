/** Prints the records of a topic: `PRINT topic [FROM BEGINNING] [INTERVAL | SAMPLE number] [LIMIT number]`. */

import { printTextLiteral, readTopicName } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { SyntaxNode, TextLiteral, WithoutTextRange } from "../../common/parser/tree.ts";
import { tryReadLimit } from "../ksqldb/parser/select.ts";

export interface PrintStatement extends SyntaxNode {
  readonly type: "print topic";
  readonly topic: TextLiteral;
  readonly isFromBeginning: boolean;
  /** Prints every n-th record. */
  readonly interval?: string;
  readonly limit?: string;
}

/** Parses what follows PRINT. */
export function readPrintStatement(reader: TokenReader): WithoutTextRange<PrintStatement> {
  const topic = readTopicName(reader);
  const isFromBeginning = reader.takeWord("FROM", "BEGINNING");
  const isSampled = reader.takeWord("INTERVAL") || reader.takeWord("SAMPLE");
  const interval = isSampled ? { interval: reader.takeKind("number") ?? reader.fail() } : {};
  const limit = tryReadLimit(reader);
  return { type: "print topic", topic, isFromBeginning, ...interval, ...(limit === undefined ? {} : { limit }) };
}

export function formatPrintStatement({ topic, isFromBeginning, interval, limit }: PrintStatement): string {
  return [
    `PRINT ${printTextLiteral(topic.value)}`,
    ...(isFromBeginning ? ["FROM BEGINNING"] : []),
    ...(interval === undefined ? [] : [`INTERVAL ${interval}`]),
    ...(limit === undefined ? [] : [`LIMIT ${limit}`]),
  ].join(" ");
}
