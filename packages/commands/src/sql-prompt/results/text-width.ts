/**
 * The width of text on a terminal: East Asian characters and most emoji take two columns, and combining characters
 * none.
 */

const segmenter = new Intl.Segmenter(undefined, { granularity: "grapheme" });
const printableAscii = /^[ -~]*$/;
/** Hangul, Chinese and Japanese characters with their punctuation, and emoji. */
const wide =
  /^(?:[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97c\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6\u{17000}-\u{18aff}\u{1b000}-\u{1b2ff}\u{20000}-\u{3fffd}]|\p{Emoji_Presentation}|\p{Emoji}\ufe0f)/u;
const zeroWidth = /^[\p{M}\p{Cf}]+$/u;

/** A longer text exceeds any line, so its exact width does not matter. */
const measuredLengthMax = 2000;

export function displayWidth(text: string): number {
  if (text.length > measuredLengthMax || printableAscii.test(text)) return text.length;
  let width = 0;
  for (const { segment } of segmenter.segment(text)) width += widthOfOne(segment);
  return width;
}

function widthOfOne(segment: string): number {
  if (zeroWidth.test(segment)) return 0;
  return wide.test(segment) ? 2 : 1;
}

/** Truncates the text to the width, with `…` at the end. */
export function truncateToWidth(text: string, width: number): string {
  // Shortcut for ASCII, where each character takes one column.
  if (text.length <= width && printableAscii.test(text)) return text;
  let taken = 0;
  let fitting = 0;
  for (const { segment, index } of segmenter.segment(text)) {
    taken += widthOfOne(segment);
    if (taken < width) fitting = index + segment.length;
    if (taken > width) return `${text.slice(0, fitting)}…`;
  }
  return text;
}
