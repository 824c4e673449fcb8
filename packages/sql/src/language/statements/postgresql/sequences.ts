/**
 * Parses the names and options of sequences. There are no real sequences here: a serial or identity column counts up by
 * 1 from its highest value. So only a name, a START and a RESTART have an effect. Other options are skipped, or refused
 * if they would change the numbers.
 */
import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { inOwnDialect, isAtStatementEnd } from "./parts.ts";

export interface SequenceRestart {
  readonly sequence: string;
  /** Undefined for its START. */
  readonly restartNumber: number | undefined;
  readonly isIfExists?: boolean;
}

export const sequenceReason = "a serial column continues after its highest value";

export const isSerialNumber = (number: number): boolean => Number.isSafeInteger(number) && number >= 1;

/** Normalizes a name as it is written in a statement: `public."Ids"` gives `Ids`, and `A.IDS` gives `a.ids`. */
export function sequenceNameOf(text: string): string {
  const parts = Array.from(text.matchAll(/(?:"[^"]*")+|[^.\s]+/g), ([part]) =>
    part.startsWith('"') ? part.slice(1, -1).replaceAll('""', '"') : part.toLowerCase(),
  ).slice(-2);
  return (parts.length > 1 && parts[0] === "public" ? parts.slice(1) : parts).join(".");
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
  return sign * Number(reader.takeKind("number") ?? reader.fail());
}

/** The highest numbers of the integer types, which a column reaches anyway. */
const typeMaxima = [2 ** 15 - 1, 2 ** 31 - 1, 2 ** 63];

/** Parses one option of CREATE or ALTER SEQUENCE, and refuses it unless a serial column does the same. */
export function takeSequenceOption(reader: TokenReader): boolean {
  const { start, value } = reader.next;
  const isOne = ["START WITH", "START", "INCREMENT BY", "INCREMENT", "MINVALUE"].some((each) =>
    reader.takePhrase(each),
  );
  if (isOne ? readNumber(reader) === 1 : reader.takePhrase("MAXVALUE") && typeMaxima.includes(readNumber(reader)))
    return true;
  if (isOne || value === "MAXVALUE" || reader.takePhrase("CYCLE"))
    reader.refuse(
      `this ${value} of a sequence is not supported, because a serial column counts up from 1. For a higher start, call setval once its column exists`,
      start,
      "feature_not_supported",
    );
  if (reader.takePhrase("CACHE")) readNumber(reader);
  else if (reader.takePhrase("OWNED BY") || reader.takePhrase("OWNER TO") || reader.takePhrase("AS"))
    readSequenceName(reader);
  else return ["NO MINVALUE", "NO MAXVALUE", "NO CYCLE"].some((each) => reader.takePhrase(each));
  return true;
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
    else if (reader.takePhrase("MAXVALUE")) {
      if (!typeMaxima.includes(readNumber(reader))) options = { ...options, hasEnd: true };
    } else if (reader.takePhrase("CYCLE")) options = { ...options, hasEnd: true };
    else if (!["NO MINVALUE", "NO MAXVALUE", "NO CYCLE"].some((each) => reader.takePhrase(each))) reader.advance();
  const firstNumber = first ?? lowest;
  if (increment !== 1 || ![firstNumber, options.restartNumber ?? 1].every(isSerialNumber))
    reader.refuse("an identity column needs INCREMENT 1, and a START from 1 to 2^53", start);
  return firstNumber === 1 ? options : { ...options, firstNumber };
}
