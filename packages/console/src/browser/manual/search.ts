/** Full-text search over the sections of the manual. */
import MiniSearch, { type SearchResult } from "minisearch";
import { termOf, termsOf, wordsOf } from "./terms.ts";

/**
 * A section of a page. The first one has no anchor, and the page's sentence in the contents as its summary. A row of
 * a troubleshooting table counts as a section too, with its symptom as the summary.
 */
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
const excerptLength = 220;
/** So many of the best sections are read sentence by sentence. */
const candidatesMax = 60;
/** What a word counts in each field. In the text it counts up to 1. */
const fieldWeights: Readonly<Record<string, number>> = { heading: 1.5, summary: 1, title: 0.5 };

/** A term of the query. `forms` are the terms of the index that count for it, and the shares of all terms add up to 1. */
interface QueryTerm {
  /** How much each section that has the term is about it, by the section's id. */
  readonly scores: ReadonlyMap<number, number>;
  readonly forms: ReadonlySet<string>;
  readonly share: number;
}

/** Guides come before the reference, and the reference before pages for contributors. */
function weightOf(path: string): number {
  if (/^(start\/|develop\/|operate\/|upgrading)/.test(path)) return 1;
  return /^reference\/(?!api\/)/.test(path) ? 0.6 : 0.3;
}

/** Returns a function that finds the best section of each matching page. */
export async function createSearch(texts: readonly SearchText[]): Promise<(query: string) => Match[]> {
  const index = new MiniSearch({
    fields: ["title", "heading", "summary", "text"],
    tokenize: wordsOf,
    processTerm: termOf,
    // With the default `d`, a long section would score for merely having each word somewhere.
    searchOptions: { bm25: { k: 1.2, b: 0.5, d: 0 } },
  });
  await index.addAllAsync(
    texts.map((text, id) => ({ id, ...text })),
    { chunkSize: 200 },
  );
  return (query) => {
    const terms = lookUp(index, query);
    const ranked = candidatesOf(terms, texts).map(({ section, score }) => {
      const sentence = bestSentence(section, terms);
      return { section, sentence, score: score * (1 + sentence.fit) };
    });
    const byPage = new Map<string, Match>();
    for (const { section, sentence } of ranked.sort(byScore)) {
      if (byPage.size === pagesMax) break;
      if (!byPage.has(section.path))
        byPage.set(section.path, { ...section, excerpt: excerptOf(section, sentence.text) });
    }
    return [...byPage.values()];
  };
}

const byScore = (one: { score: number }, other: { score: number }): number => other.score - one.score;
const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** Leaves out the words that the manual lacks, such as the names in a pasted error. A rare word has a larger share. */
function lookUp(index: MiniSearch, query: string): QueryTerm[] {
  const found = wordsOf(query).flatMap((word) => {
    // The word may be incomplete or misspelled.
    for (const options of [{}, { prefix: true }, { fuzzy: word.length > 5 && 0.15 }]) {
      const hits = index.search(word, options);
      if (hits.length === 0) continue;
      const scores = scoresOf(hits, index.search(word, { ...options, fields: ["text"] }));
      const forms = new Set(hits.flatMap(({ terms }) => terms));
      return [{ scores, forms, rarity: Math.log(1 + index.documentCount / hits.length) }];
    }
    return [];
  });
  const total = sumOf(found.map(({ rarity }) => rarity));
  return found.map(({ rarity, ...term }) => ({ ...term, share: rarity / total }));
}

/** The library's own sum would overrate a common word that is rare in headings, because it rates each field alone. */
function scoresOf(hits: readonly SearchResult[], inText: readonly SearchResult[]): Map<number, number> {
  const best = inText[0]?.score ?? 1;
  const scores = new Map<number, number>(inText.map(({ id, score }) => [id, score / best]));
  for (const { id, match } of hits) {
    const fields = [...new Set(Object.values(match).flat())];
    scores.set(id, (scores.get(id) ?? 0) + sumOf(fields.map((field) => fieldWeights[field] ?? 0)));
  }
  return scores;
}

/** A section need not have every word, but loses with the share of those that it lacks. */
function candidatesOf(
  terms: readonly QueryTerm[],
  texts: readonly SearchText[],
): { section: SearchText; score: number }[] {
  const sums = new Map<number, { score: number; share: number }>();
  for (const { scores, share } of terms) {
    for (const [id, score] of scores) {
      const sum = sums.get(id) ?? { score: 0, share: 0 };
      sums.set(id, { score: sum.score + score * share, share: sum.share + share });
    }
  }
  const scored = Array.from(sums, ([id, { score, share }]) => {
    const section = texts[id] as SearchText;
    return { section, score: score * share * weightOf(section.path) };
  });
  return scored.sort(byScore).slice(0, candidatesMax);
}

/** Words in one sentence belong together. `fit` is 1 if it has them all, and more if it has them in a row. */
function bestSentence(
  { heading, summary, text }: SearchText,
  terms: readonly QueryTerm[],
): { text: string; fit: number } {
  const sentences = [heading, summary, ...text.split(/(?<=[.?:;]) /)].map((sentence) => {
    const own = termsOf(sentence);
    const share = sumOf(terms.filter(({ forms }) => own.some((term) => forms.has(term))).map((term) => term.share));
    const isPhrase = own.some((_, start) => terms.every(({ forms }, at) => forms.has(own[start + at] ?? "")));
    return { text: sentence, fit: isPhrase ? 1.5 : share ** 2 };
  });
  return sentences.reduce((best, each) => (each.fit > best.fit ? each : best));
}

function excerptOf({ summary, text: body }: SearchText, sentence: string): string {
  const text = `${summary} ${body}`.trim();
  const start = Math.max(0, text.indexOf(sentence));
  const end = `${text} `.indexOf(" ", Math.min(start + excerptLength, text.length));
  return `${start > 0 ? "… " : ""}${text.slice(start, end)}${end < text.length ? " …" : ""}`;
}
