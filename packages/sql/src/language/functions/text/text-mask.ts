/** MASK and its variants replace letters and digits, and keep the shape of the text. */
import { type SqlFunction, scalar } from "../sql-function.ts";

/** The replacements of upper case letters, lower case letters, digits and all other characters. NULL keeps them. */
type Masks = readonly (string | null)[];

const defaultMasks: Masks = ["X", "x", "n", "-"];

const masksText =
  "The last four arguments replace upper case letters, lower case letters, digits and other characters; NULL keeps them.";

export const maskFunctions: readonly SqlFunction[] = [
  scalar("MASK", ["VARCHAR"], "VARCHAR", (text: string) => mask(text, defaultMasks), {
    description:
      "Masks each character: upper case letters with X, lower case letters with x, digits with n, and others with a hyphen.",
  }),
  scalar(
    "MASK",
    ["VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR"],
    "VARCHAR",
    (text: string | null, ...masks: Masks) => (text === null ? null : mask(text, masks)),
    { description: `Masks all characters. ${masksText}`, takesNull: true },
  ),
  ...partly("MASK_LEFT", "left", "left", "Masks this number of characters at the beginning."),
  ...partly("MASK_RIGHT", "right", "right", "Masks this number of characters at the end."),
  ...partly("MASK_KEEP_LEFT", "left", "right", "Masks all characters except this number at the beginning."),
  ...partly("MASK_KEEP_RIGHT", "right", "left", "Masks all characters except this number at the end."),
];

type Side = "left" | "right";

/** The function cuts its text after a number of characters from the `counted` side, and masks one of the two parts. */
function partly(name: string, counted: Side, masked: Side, description: string): readonly SqlFunction[] {
  const checked = (text: string | null, count: number | null, ...masks: Masks) => {
    if (text === null || count === null) return null;
    if (count < 0) throw new Error(`${name} does not accept the negative number ${count}.`);
    const cut = counted === "left" ? count : Math.max(text.length - count, 0);
    const [left, right, used] = [text.slice(0, cut), text.slice(cut), masks.length === 0 ? defaultMasks : masks];
    return masked === "left" ? mask(left, used) + right : left + mask(right, used);
  };
  const masks = ["VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR"];
  return [
    scalar(name, ["VARCHAR", "INT"], "VARCHAR", checked, { description }),
    scalar(name, ["VARCHAR", "INT", ...masks], "VARCHAR", checked, {
      description: `${description} ${masksText}`,
      takesNull: true,
    }),
  ];
}

function mask(text: string, [capital, small, digit, other]: Masks): string {
  return text.replaceAll(/./gsu, (character) => {
    if (/\p{Uppercase}/u.test(character)) return capital ?? character;
    if (/\p{Lowercase}/u.test(character)) return small ?? character;
    return (/\p{Nd}/u.test(character) ? digit : other) ?? character;
  });
}
