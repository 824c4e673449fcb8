/** Full-text search over the sections of the manual. */
import MiniSearch, { type SearchResult } from "minisearch";

/** A section of a page. The first one has no anchor, and the page's sentence in the index as its summary. */
export interface SearchText {
  readonly path: string;
  readonly anchor: string;
  readonly title: string;
  readonly heading: string;
  readonly summary: string;
  readonly text: string;
}

export interface Match extends SearchText {
  readonly excerpt: string;
}

const pagesMax = 20;
const excerptLength = { before: 60, total: 220 };
/** A section with the words in their order counts this many times. */
const phraseWeight = 3;
/** Words of a question that its answer may lack. */
const stopWords = new Set(["a", "an", "the", "how", "do", "i", "to", "what", "why", "is", "does", "my", "can"]);

const wordsOf = (text: string): string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];

/** The singular and the plural are one term. So are the manual's "record" and the usual "message". */
function termOf(word: string): string | null {
  if (stopWords.has(word.toLowerCase())) return null;
  return word
    .toLowerCase()
    .replace(/(?<=...)ies$/, "y")
    .replace(/(?<=..[^s])s$/, "")
    .replace(/^message$/, "record");
}

/** Guides come before the reference, and the reference before pages for contributors. */
function weightOf(path: string): number {
  if (/^(start|develop|operate)\//.test(path)) return 1;
  return /^(reference\/(?!api\/)|upgrading)/.test(path) ? 0.6 : 0.35;
}

/** Returns a function that finds the best section of each matching page. */
export async function createSearch(texts: readonly SearchText[]): Promise<(query: string) => Match[]> {
  const index = new MiniSearch({
    fields: ["title", "heading", "summary", "text"],
    tokenize: wordsOf,
    processTerm: termOf,
    searchOptions: {
      boost: { heading: 3, summary: 2, title: 0.5 },
      combineWith: "AND",
      // The last word may be incomplete.
      prefix: (_, position, terms) => position === terms.length - 1,
    },
  });
  await index.addAllAsync(
    texts.map((text, id) => ({ id, ...text })),
    { chunkSize: 200 },
  );
  return (query) => {
    let results = index.search(query);
    if (results.length === 0) results = index.search(query, { fuzzy: 0.2 });
    // A pasted error has names and numbers that the manual lacks.
    if (results.length === 0) results = withMostWords(index, query);
    const phrase = new RegExp(wordsOf(query).join("[^\\p{L}\\p{N}]+"), "iu");
    const ranked = results.map(({ id, score, terms }) => {
      const section = texts[id] as SearchText;
      const hasPhrase = [section.heading, section.summary, section.text].some((text) => phrase.test(text));
      return { section, terms, score: score * weightOf(section.path) * (hasPhrase ? phraseWeight : 1) };
    });
    const byPage = new Map<string, Match>();
    for (const { section, terms } of ranked.sort((one, other) => other.score - one.score)) {
      if (byPage.size === pagesMax) break;
      if (!byPage.has(section.path))
        byPage.set(section.path, { ...section, excerpt: excerptOf(section, phrase, terms) });
    }
    return [...byPage.values()];
  };
}

function withMostWords(index: MiniSearch, query: string): SearchResult[] {
  const terms = new Set(wordsOf(query).flatMap((word) => termOf(word) ?? []));
  return index.search(query, { combineWith: "OR" }).filter(({ queryTerms }) => queryTerms.length > terms.size / 2);
}

function excerptOf({ summary, text: body }: SearchText, phrase: RegExp, terms: readonly string[]): string {
  const text = `${summary} ${body}`.trim();
  const found = phrase.exec(text)?.index ?? text.search(new RegExp(terms.join("|"), "iu"));
  const start = found > excerptLength.before ? text.lastIndexOf(" ", found - excerptLength.before) + 1 : 0;
  const end = `${text} `.indexOf(" ", Math.min(start + excerptLength.total, text.length));
  return `${start > 0 ? "… " : ""}${text.slice(start, end)}${end < text.length ? " …" : ""}`;
}
