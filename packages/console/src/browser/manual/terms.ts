/** Turns English text into search terms, so that a question and its answer can use different forms of a word. */

/** Words of a question that its answer may lack. */
const stopWords = new Set(
  `an and are as at be by can do does for from has have how if in into is it its me my of on or our should than that the
  their them there this to use using versus vs was we what when where which why will with you your
  about been did happen happens just need so some want way were would`.split(/\s+/),
);

/** The words of each line are one term. */
const synonyms = [
  "record message",
  "delete deletion remove removal",
  "add create",
  "change modify",
  "empty purge",
  "renew rotate",
  "broker node",
  "wrong incorrect",
  "stuck hang stall freeze",
  "replay reprocess reread",
  "several multiple",
  "large big",
  "error exception",
  "fail failure",
  "setting config configure configuration",
  "authentication auth",
  "application app",
  "database db",
  "postgresql postgres",
  "kubernetes k8s",
  "tls ssl",
  "not no cannot never nothing",
  "send sent publish",
  "write written wrote",
  "lose lost loss",
  "rebuild rebuilt",
];
const mainStems = new Map(
  synonyms.flatMap((line) => line.split(" ").map((word, _, [main = ""]) => [stemOf(word), stemOf(main)] as const)),
);

export function wordsOf(text: string): string[] {
  return text.replace(/\b\w+n['’]t\b/g, "not").match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** The names of settings, flags, metrics and functions, such as `log.dirs`. Their words alone are on many pages. */
export function identifiersOf(text: string): string[] {
  return text.match(/(?<![\w.-])(?:--[a-z][\w-]*|[a-z][a-z\d]*(?:[._][a-z\d]+)+)/gi) ?? [];
}

/** The manual repeats each of its words many times, and finding a stem is the slowest part of indexing it. */
const knownTerms = new Map<string, string | null>();

/** Returns null for a word that says nothing about the subject. */
export function termOf(word: string): string | null {
  if (!knownTerms.has(word)) knownTerms.set(word, findTerm(word));
  return knownTerms.get(word) ?? null;
}

function findTerm(word: string): string | null {
  const lower = word.toLowerCase();
  if (lower.length === 1 || stopWords.has(lower)) return null;
  if (/[._-]/.test(lower)) return lower;
  const stem = stemOf(lower);
  return mainStems.get(stem) ?? stem;
}

export function termsOf(text: string): string[] {
  return wordsOf(text).flatMap((word) => termOf(word) ?? []);
}

/** Removes the usual endings. It keeps "-er", because a server is not what "serve" asks for. */
function stemOf(word: string): string {
  const singular = word.replace(/(?<=..)ie[sd]$/, "y").replace(/(?<=..[^su])s$/, "");
  // Nearly every page has the verb "set".
  if (singular === "setting") return singular;
  return singular
    .replace(/(?<=.{4})ly$|(?<=.{4}[st])ion$/, "")
    .replace(/(?<=[aeiouy].*)(?<=...)(ing|(?<!e)ed)$/, "")
    .replace(/izat$/, "iz")
    .replace(/enc[ey]$/, "ent")
    .replace(/(?<=...)e$/, "")
    .replace(/(?<=..)([^s\d])\1$/, "$1");
}
