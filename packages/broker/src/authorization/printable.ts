/** Makes a client's text safe for a log line. */

/** Limits names that clients choose: a group's may have 32 KiB. */
const shownCharactersMax = 500;

/** Control characters could forge log lines or move a terminal's cursor; format characters hide text. */
const hidden = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu;

export function printable(text: string, charactersMax: number = shownCharactersMax): string {
  const short = text.length > charactersMax ? `${text.slice(0, charactersMax)}…` : text;
  return short.replace(hidden, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
}
