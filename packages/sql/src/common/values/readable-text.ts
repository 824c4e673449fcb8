/** Prepares texts for messages: shortens them, and escapes what could control a terminal or hide something. */

const shortEscapes: ReadonlyMap<string, string> = new Map([
  ["\n", "\\n"],
  ["\r", "\\r"],
  ["\t", "\\t"],
]);
/** Zero-width joiners stay, since scripts and emoji need them. */
const hidden = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Escapes these characters as in JSON. One above U+FFFF becomes two escapes. */
export function escapeControlCharacters(text: string): string {
  const unitText = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replaceAll(
    hidden,
    (character) => shortEscapes.get(character) ?? character.split("").map(unitText).join(""),
  );
}

export function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
