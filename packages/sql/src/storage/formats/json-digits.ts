/**
 * Reads JSON numbers with all their digits, but only when needed. `JSON.parse` alone returns doubles, which are usually
 * exact enough and take a fraction of the time. A column's reader that meets a number such as 9007199254740993 calls
 * `requestExactNumbers`, and the whole text is then parsed and read again. Reading is synchronous, so the state can be
 * in variables of the module.
 */
import { parseExactJson, parseRoundedJson } from "@samsa/values";

let isComplete = false;
let areMissed = false;

/** Whether each number that a double would change is a RawJsonNumber now. */
export function isReadingExactNumbers(): boolean {
  return isComplete;
}

/** Requests all digits. The returned null is discarded, since the whole text is read again. */
export function requestExactNumbers(): null {
  areMissed = true;
  return null;
}

/**
 * Parses with doubles first, and again with all digits if `read` called `requestExactNumbers`. Parses with all digits at once if
 * `needsDigits`.
 */
export function readJsonWithExactRetry(text: string, needsDigits: boolean, read: (json: unknown) => void): void {
  if (!needsDigits) {
    isComplete = false;
    areMissed = false;
    read(parseRoundedJson(text));
    if (!areMissed) return;
  }
  const json = parseExactJson(text);
  runWithExactNumbers(() => read(json));
}

/** Runs readers over values that have all their digits. */
export function runWithExactNumbers<Result>(read: () => Result): Result {
  isComplete = true;
  return read();
}

/** V8 searches several times faster for a repeated class than for `{16}`. */
const longNumbers = new RegExp(`${"[\\d.]".repeat(16)}[\\d.eE+-]*`, "g");
/** Without a long whole part or an exponent, a hidden fraction begins with a run of zeros or nines. */
const nearlyWhole = /\d(?:\.(?:000000|999999|(?<=\d{9}\.))|[eE][+-]?\d+(?![\w"-]))/;
const tinyNumber = /\d[eE]-\d\d\d+(?![\w"-])/;

/** Whether the text may have a fraction that becomes a whole double, such as 0.99999999999999999999. */
export function mayLoseFractionAsDouble(text: string): boolean {
  if (!nearlyWhole.test(text)) return false;
  const numbers = text.match(longNumbers) ?? [];
  return tinyNumber.test(text) || numbers.some((number) => /[.-]/.test(number) && Number.isInteger(Number(number)));
}
