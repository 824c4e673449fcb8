/** Splits a java.time pattern such as `yyyy-MM-dd['T'HH]` into fields, literal text, and optional parts in `[ ]`. */

export type TimePatternPart =
  | FieldPatternPart
  | { readonly kind: "literal"; readonly text: string }
  | { readonly kind: "optional"; readonly parts: readonly TimePatternPart[] };

export interface FieldPatternPart {
  readonly kind: "field";
  readonly letter: string;
  readonly count: number;
  readonly of: "date" | "ms" | "zone";
}

/** How often each letter may be repeated. */
const letters = new Map<string, { readonly of: FieldPatternPart["of"]; readonly counts: readonly [number, number] }>([
  ...lettersOf("date", { 1: "F", 2: "dw", 3: "D", 5: "GMLQqEec", 19: "uyYg" }),
  ...lettersOf("ms", { 1: "a", 2: "hHkKms", 5: "B", 9: "S", 19: "AnN" }),
  ...lettersOf("zone", { 4: "zO", 5: "XxZ" }),
  ["W", { of: "date", counts: [1, 1] }],
  ["V", { of: "zone", counts: [2, 2] }],
]);

function lettersOf(of: FieldPatternPart["of"], byCount: Readonly<Record<number, string>>) {
  return Object.entries(byCount).flatMap(([countMax, names]) => {
    return Array.from(names, (letter) => [letter, { of, counts: [1, Number(countMax)] as const }] as const);
  });
}

const token = /'(?:[^']|'')*'|(?<letter>[A-Za-z])\k<letter>*|./gs;

/** Maximum length in characters. Longer patterns are never useful, and would be slow to parse. */
const patternLengthMax = 1000;

export function parseTimePattern(pattern: string): readonly TimePatternPart[] {
  if (pattern.length > patternLengthMax)
    throw new Error(`The date or time pattern exceeds the limit of ${patternLengthMax} characters.`);
  const open: TimePatternPart[][] = [[]];
  const add = (part: TimePatternPart) => open.at(-1)?.push(part);
  for (const [text] of pattern.matchAll(token)) {
    if (text === "[") {
      // An unclosed [ extends to the end.
      const parts: TimePatternPart[] = [];
      add({ kind: "optional", parts });
      open.push(parts);
    } else if (text === "]") {
      open.pop();
      if (open.length === 0) throw new Error(`The pattern '${pattern}' has a ] without a [.`);
    } else if (/^[A-Za-z]/.test(text)) add(fieldOf(text));
    else if (/^['{}#]$/.test(text))
      throw new Error(`The pattern '${pattern}' contains ${text}, which is reserved or an unclosed quote.`);
    else add({ kind: "literal", text: text === "''" ? "'" : text.replace(/^'|'$/g, "").replaceAll("''", "'") });
  }
  return open[0] ?? [];
}

function fieldOf(text: string): FieldPatternPart {
  const [letter = ""] = text;
  const known = letters.get(letter);
  if (known === undefined) throw new Error(`Unknown pattern letter ${letter}. Literal text needs quotes.`);
  const [countMin, countMax] = known.counts;
  if (text.length < countMin || text.length > countMax)
    throw new Error(`${text} has an invalid length for the pattern letter ${letter}.`);
  return { kind: "field", letter, count: text.length, of: known.of };
}
