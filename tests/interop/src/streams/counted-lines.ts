/**
 * Verifies the output of an application for the lines that it was sent (`counting-instance.ts`). With exactly-once it
 * contains each count of each word once, in order; otherwise no line is lost.
 */
import assert from "node:assert/strict";
import type { RunOptions } from "@samsa/streams";

export type Guarantee = NonNullable<RunOptions["guarantee"]>;

/** Key → its values in order. */
type Written = ReadonlyMap<string, readonly string[]>;

const wordCount = 200;

/** A word, and a number that is unique to the line. */
export function lineOf(number: number): string {
  return `word${number % wordCount} ${number}`;
}

/** The numbers of the processed lines with this word. */
function numbersOf(word: string, numbers: Written): number[] {
  const last: unknown = JSON.parse(numbers.get(word)?.at(-1) ?? "[]");
  assert(Array.isArray(last));
  return last;
}

/** How many of the first `lineCount` lines have not been processed. */
export function missingCount(numbers: Written, lineCount: number): number {
  const processed = [...numbers.keys()].flatMap((word) => numbersOf(word, numbers));
  return lineCount - processed.filter((number) => number < lineCount).length;
}

export function verifyCounts(guarantee: Guarantee, lineCount: number, counts: Written, numbers: Written): void {
  for (let first = 0; first < Math.min(wordCount, lineCount); first++) {
    const word = `word${first}`;
    const sent = Math.ceil((lineCount - first) / wordCount);
    const expected = Array.from({ length: sent }, (_, index) => first + index * wordCount);
    assert.deepEqual(
      numbersOf(word, numbers).toSorted((one, other) => one - other),
      expected,
      `each line of ${word} has been processed`,
    );
    const totals = counts.get(word)?.map(Number) ?? [];
    if (guarantee === "at-least-once") assert((totals.at(-1) ?? 0) >= sent, `${word} has ${totals.at(-1)} of ${sent}`);
    else
      assert.deepEqual(
        totals,
        Array.from({ length: sent }, (_, index) => index + 1),
        `the totals of ${word} rise one by one`,
      );
  }
}
