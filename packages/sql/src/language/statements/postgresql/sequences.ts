/** Parses what serial columns support of sequences: a name, a START and a RESTART. */
import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { inOwnDialect, isAtStatementEnd } from "./parts.ts";

export interface SequenceRestart {
  readonly sequence: string;
  /** Undefined for its START. */
  readonly restartNumber: number | undefined;
}

export const sequenceReason = "a serial column continues after its highest value";

export const isSerialNumber = (number: number): boolean => Number.isSafeInteger(number) && number >= 1;

/** The text is a name as in a statement. Its schema does not count. */
export function sequenceNameOf(text: string): string {
  const [name = ""] = /(?:"[^"]*")+$|[^.]*$/.exec(text.trim()) ?? [];
  return name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name.toLowerCase();
}

export function readSequenceName(reader: TokenReader): string {
  const [, text] = reader.withText(() => {
    do inOwnDialect(reader, (own) => own.readLabel());
    while (reader.takeSymbol("."));
  });
  return sequenceNameOf(text);
}

/** Parses what follows RESTART. The number can be invalid. */
export function readRestartNumber(reader: TokenReader): number | undefined {
  return reader.takePhrase("WITH") || reader.next.kind === "number" ? readNumber(reader) : undefined;
}

function readNumber(reader: TokenReader): number {
  reader.takeSymbol("+");
  const sign = reader.takeSymbol("-") ? -1 : 1;
  if (reader.next.kind !== "number") reader.fail("a number");
  const { value } = reader.next;
  reader.advance();
  return sign * Number(value);
}

/** Parses the options of an identity, and skips those without an effect. */
export function readSequenceOptions(reader: TokenReader): Partial<ColumnDefinition> {
  const { start } = reader.next;
  let options: Partial<ColumnDefinition> = {};
  let [first, lowest, increment] = [undefined as number | undefined, 1, 1];
  reader.expectSymbol("(");
  while (!reader.takeSymbol(")"))
    if (isAtStatementEnd(reader)) reader.fail("')'");
    else if (reader.takePhrase("SEQUENCE NAME")) options = { ...options, sequence: readSequenceName(reader) };
    else if (reader.takePhrase("RESTART")) options = { ...options, restartNumber: readRestartNumber(reader) };
    else if (reader.takePhrase("START WITH") || reader.takePhrase("START")) first = readNumber(reader);
    else if (reader.takePhrase("INCREMENT BY") || reader.takePhrase("INCREMENT")) increment = readNumber(reader);
    else if (reader.takePhrase("MINVALUE")) lowest = readNumber(reader);
    else if (!reader.takePhrase("NO MINVALUE")) reader.advance();
  const firstNumber = first ?? lowest;
  if (increment !== 1 || ![firstNumber, options.restartNumber ?? 1].every(isSerialNumber))
    reader.refuse("an identity column needs INCREMENT 1, and a START from 1 to 2^53", start);
  return firstNumber === 1 ? options : { ...options, firstNumber };
}
