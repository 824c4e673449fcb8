/**
 * Sort keys for MySQL's older collations. Each function replaces the characters of a text by their *weights*, so that
 * texts which the collation treats as equal get the same key. In `utf8mb4_general_ci`, both `é` and `e` become `E`.
 */

/** The blocks in which `utf8mb4_general_ci` ignores case and accents. */
const foldedCharacters =
  /[a-z\u00b5-\u021f\u0222-\u0233\u0250-\u0292\u0386-\u03f2\u0400-\u04f9\u0561-\u0586\u1e00-\u1ef9\u1f00-\u1ffc\u2170-\u217f\u24d0-\u24e9\uff41-\uff5a]|\u0345|[^\0-\uffff]/gu;
/** The collation follows Unicode 3.0, in which these characters had no upper case, or were letters of their own. */
const unfoldedCharacters = /[ƀƚƛƞɐɑɒɜɡɤɥɦɪɫɬɱɽʂʇʉʌϗϙҋӆӊӎӏӷ\u1fbb\u1fc9\u1fcb\u1fd3\u1fdb\u1fe3\u1feb\u1ff9\u1ffb]/;
const generalExceptions: Readonly<Record<string, string>> = { ß: "S", ϲ: "Σ", й: "Й", Й: "Й" };

export function generalWeightsOf(text: string): string {
  return text.replace(foldedCharacters, (character) => {
    if (character.length > 1) return "\ufffd";
    if (unfoldedCharacters.test(character)) return character;
    const hasAccents = /\p{L}/u.test(character) && !/[\u1f71\u1f73\u1f75\u1f77\u1f79\u1f7b\u1f7d]/.test(character);
    const [letter = character] = hasAccents ? character.normalize("NFD") : character;
    const upper = letter.toUpperCase();
    return generalExceptions[character] ?? (upper.length === 1 ? upper : letter);
  });
}

/** Each of these letters sorts after all texts that begin with its base letter: `æ` comes after `az`. */
const ownLetters: Readonly<Record<string, string>> = { æ: "a1", đ: "d1", ð: "d2", ħ: "h1", ŀ: "l1", ł: "l2", ø: "o1" };

/** `utf8mb4_unicode_ci` has UCA 4.0, in which some letters were no variants of others, and all emoji are equal. */
export function withOlderLetters(text: string): string {
  return text.replace(/[ÆæĐđÐðĦħĿŀŁłØø]|[^\0-\uffff]/gu, (character) => {
    const [letter, number] = ownLetters[character.toLowerCase()] ?? "";
    return letter === undefined ? "\ufffd" : `${letter}\uffff${number}`;
  });
}

/** The weights of À to ÿ. */
const swedishWeights = "AAAA\\[\\CEEEEIIIIDNOOOO]×ØUUUYYÞßAAAA\\[\\CEEEEIIIIDNOOOO]÷ØUUUYYÞÿ";

export const asciiWeightsOf = (text: string): string => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase());

export function swedishWeightsOf(text: string): string {
  return asciiWeightsOf(text).replace(/[À-ÿ]/g, (letter) => swedishWeights.charAt(letter.charCodeAt(0) - 0xc0));
}
