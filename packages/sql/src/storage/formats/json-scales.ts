/** Counts the decimal places of the numbers in a JSON object. `JSON.parse` loses their trailing zeros. */

import { toBufferView } from "@samsa/values";

const [quote, point, colon, backslash] = [0x22, 0x2e, 0x3a, 0x5c];
const [openBracket, closeBracket, openBrace, closeBrace] = [0x5b, 0x5d, 0x7b, 0x7d];

const isDigit = (byte = 0): boolean => byte >= 0x30 && byte <= 0x39;
const isExponent = (byte = 0): boolean => (byte | 0x20) === 0x65;

/** Visits the outermost fields whose numbers have at least `leastScale` places. A name keeps its quotes and escapes. */
export function visitNumberFields(
  json: Uint8Array,
  leastScale: number,
  visit: (name: string, scale: number) => void,
): void {
  let [depth, nameStart, nameEnd] = [0, 0, 0];
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === quote) {
      for (nameStart = at++; at < json.length && json[at] !== quote; at++) if (json[at] === backslash) at++;
      nameEnd = at + 1;
    } else if (byte === openBrace || byte === openBracket) depth++;
    else if (byte === closeBrace || byte === closeBracket) depth--;
    else if (byte === colon && depth === 1) {
      const scale = scaleAt(json, at + 1);
      if (scale >= leastScale) visit(toBufferView(json).toString("utf8", nameStart, nameEnd), scale);
    }
  }
}

/** Returns the decimal places of the value at `start`. That is zero for a number with an exponent, or for no number. */
function scaleAt(json: Uint8Array, start: number): number {
  let at = start;
  while ((json[at] ?? quote) <= 0x20 || json[at] === 0x2d || isDigit(json[at])) at++;
  if (json[at] !== point) return 0;
  const first = ++at;
  while (isDigit(json[at])) at++;
  return isExponent(json[at]) ? 0 : at - first;
}
