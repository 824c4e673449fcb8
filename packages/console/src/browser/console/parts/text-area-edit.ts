/** A text area has each CR and CRLF as a line feed. These functions keep the line breaks of the text that it shows. */

export function normalizeLineEnds(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n");
}

/** Applies an edit in a text area to the text. Other line breaks stay as they are, and new ones are like the first. */
export function applyTextAreaEdit(text: string, edited: string): string {
  if (!text.includes("\r")) return edited;
  const shown = normalizeLineEnds(text);
  const sameMax = Math.min(shown.length, edited.length);
  let [head, tail] = [0, 0];
  while (head < sameMax && shown[head] === edited[head]) head++;
  while (head + tail < sameMax && shown.at(-1 - tail) === edited.at(-1 - tail)) tail++;
  const characters = text.match(/\r\n|./gs) ?? [];
  const inserted = edited.slice(head, edited.length - tail).replaceAll("\n", /\r\n?|\n/.exec(text)?.[0] ?? "\n");
  return characters.slice(0, head).join("") + inserted + characters.slice(characters.length - tail).join("");
}
