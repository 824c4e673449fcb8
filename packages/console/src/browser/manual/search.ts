/** Full-text search over the sections of the manual, and over the rows of its long tables. */
import MiniSearch, { type SearchResult } from "minisearch";
import { identifiersOf, termOf, termsOf, wordsOf } from "./terms.ts";

/**
 * A section of a page, or a row of one of its tables. The first section has no anchor, and the page's sentence in the
 * contents as its summary. The summary of a row is its first cell, which in a troubleshooting table is a symptom.
 */
export interface SearchText {
  readonly kind: "section" | "row" | "symptom";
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

export interface SearchOutcome {
  /** The best place of each of the best pages. */
  readonly matches: readonly Match[];
  /** The number of pages that have any of the words. */
  readonly pageCount: number;
  /** The words that no page has. The search has left them out. */
  readonly missingWords: readonly string[];
  /** The words that no page has as they are. The search has taken longer or similar words. */
  readonly replacedWords: readonly string[];
}

const pagesMax = 20;
const excerptLength = 220;
/** So many of the best places are read sentence by sentence. The rows of one long table must not displace all others. */
const candidatesMax = { all: 100, ofPage: 5 };
/** What a word counts in each field. In the text it counts up to 1. A row has its heading in common with the others. */
const fieldWeights: Readonly<Record<SearchText["kind"], Readonly<Record<string, number>>>> = {
  section: { heading: 1.5, summary: 1, title: 0.5 },
  symptom: { heading: 1, summary: 1, title: 0.5 },
  row: { heading: 0.5, summary: 0.5, title: 0.25 },
};

/** Enough for the row that defines a setting to come before the guides that mention it. */
const nameWeight = 3;

/** A term of the query. `forms` are the terms of the index that count for it, and the shares of all terms add up to 1. */
interface QueryTerm {
  readonly word: string;
  readonly isExact: boolean;
  /** How much each place that has the term is about it, by the place's id. */
  readonly scores: ReadonlyMap<number, number>;
  readonly forms: ReadonlySet<string>;
  readonly share: number;
}

interface Candidate {
  readonly place: SearchText;
  readonly score: number;
}

/** Guides come before the reference, and the reference before pages for contributors. */
function weightOf(path: string): number {
  if (/^(start\/|develop\/|operate\/|upgrading)/.test(path)) return 1;
  return /^reference\/(?!api\/)/.test(path) ? 0.6 : 0.3;
}

/** Returns a function that finds the best place of each matching page. */
export async function createSearch(texts: readonly SearchText[]): Promise<(query: string) => SearchOutcome> {
  const index = new MiniSearch({
    fields: ["title", "heading", "summary", "text"],
    tokenize: (text) => [...wordsOf(text), ...identifiersOf(text)],
    processTerm: termOf,
    // With the default `d`, a long section would score for merely having each word somewhere.
    searchOptions: { bm25: { k: 1.2, b: 0.5, d: 0 }, tokenize: (word) => [word] },
  });
  await index.addAllAsync(
    texts.map((text, id) => ({ id, ...text })),
    { chunkSize: 200 },
  );
  return (query) => {
    const words = [...new Set(wordsOf(query))].filter((word) => termOf(word) !== null);
    const terms = lookUp(index, texts, [...words, ...identifiersOf(query)]);
    const ofWords = terms.filter(({ word }) => words.includes(word));
    const pages = Map.groupBy(candidatesOf(terms, texts), ({ place }) => place.path);
    const ranked = [...pages.values()]
      .flatMap((ofPage) => ofPage.slice(0, candidatesMax.ofPage))
      .slice(0, candidatesMax.all)
      .map(({ place, score }) => {
        const sentence = bestSentence(place, ofWords);
        return { place, sentence, score: score * (1 + sentence.fit) * (1 + nameWeight * nameFit(place, ofWords)) };
      });
    const best = new Map<string, Match>();
    for (const { place, sentence } of ranked.sort(byScore))
      if (!best.has(place.path)) best.set(place.path, { ...place, excerpt: excerptOf(place, sentence.text) });
    return {
      matches: [...best.values()].slice(0, pagesMax),
      pageCount: pages.size,
      missingWords: words.filter((word) => !terms.some((term) => term.word === word)),
      replacedWords: terms.flatMap(({ word, isExact }) => (isExact ? [] : word)),
    };
  };
}

const byScore = (one: { score: number }, other: { score: number }): number => other.score - one.score;
const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** Leaves out the words that the manual lacks, such as the names in a pasted error. A rare word has a larger share. */
function lookUp(index: MiniSearch, texts: readonly SearchText[], words: readonly string[]): QueryTerm[] {
  const found = words.flatMap((word) => {
    // The word may be incomplete or misspelled.
    for (const [attempt, options] of [{}, { prefix: true }, { fuzzy: word.length > 5 && 0.15 }].entries()) {
      const hits = index.search(word, options);
      if (hits.length === 0) continue;
      const scores = scoresOf(texts, hits, index.search(word, { ...options, fields: ["text"] }));
      const forms = new Set(hits.flatMap(({ terms }) => terms));
      return [{ word, isExact: attempt === 0, scores, forms, rarity: Math.log(1 + index.documentCount / hits.length) }];
    }
    return [];
  });
  const total = sumOf(found.map(({ rarity }) => rarity));
  return found.map(({ rarity, ...term }) => ({ ...term, share: rarity / total }));
}

/** The library's own sum would overrate a common word that is rare in headings, because it rates each field alone. */
function scoresOf(
  texts: readonly SearchText[],
  hits: readonly SearchResult[],
  inText: readonly SearchResult[],
): Map<number, number> {
  const best = inText[0]?.score ?? 1;
  const scores = new Map<number, number>(inText.map(({ id, score }) => [id, score / best]));
  for (const { id, match } of hits) {
    const weights = fieldWeights[(texts[id] as SearchText).kind];
    const fields = [...new Set(Object.values(match).flat())];
    scores.set(id, (scores.get(id) ?? 0) + sumOf(fields.map((field) => weights[field] ?? 0)));
  }
  return scores;
}

/** A place need not have every word, but loses more than the share of those that it lacks. The best comes first. */
function candidatesOf(terms: readonly QueryTerm[], texts: readonly SearchText[]): Candidate[] {
  const sums = new Map<number, { score: number; share: number }>();
  for (const { scores, share } of terms) {
    for (const [id, score] of scores) {
      const sum = sums.get(id) ?? { score: 0, share: 0 };
      sums.set(id, { score: sum.score + score * share, share: sum.share + share });
    }
  }
  return Array.from(sums, ([id, { score, share }]) => {
    const place = texts[id] as SearchText;
    return { place, score: score * share ** 2 * weightOf(place.path) };
  }).sort(byScore);
}

/** The part of the query that these terms have. */
function shareIn(own: readonly string[], terms: readonly QueryTerm[]): number {
  const shareOf = (some: readonly QueryTerm[]): number => sumOf(some.map(({ share }) => share));
  return shareOf(terms.filter(({ forms }) => own.some((term) => forms.has(term)))) / (shareOf(terms) || 1);
}

/**
 * It is 1 if the heading of a section, or the first cell of a row, says the query and nothing else. So "add a node"
 * asks for "Adding a node" rather than for "Adding cores to a node".
 */
function nameFit({ kind, anchor, heading, summary }: SearchText, terms: readonly QueryTerm[]): number {
  // All commands begin with the program's name.
  const own = termsOf((kind === "section" ? heading : summary).replace(/^samsa /, ""));
  // Within a page, one word such as "Limits" names only an aspect of that page's subject.
  const weight = own.length === 1 && anchor !== "" ? 0.1 : 1;
  const asked = own.filter((term) => terms.some(({ forms }) => forms.has(term)));
  return weight * (shareIn(own, terms) * (asked.length / (own.length || 1))) ** 2;
}

/** Words in one sentence belong together. `fit` is 1 if it has them all, and more if it has them in a row. */
function bestSentence(
  { heading, summary, text }: SearchText,
  terms: readonly QueryTerm[],
): { text: string; fit: number } {
  const sentences = [heading, summary, ...text.split(/(?<=[.?:;]) /)].map((sentence) => {
    const own = termsOf(sentence);
    const isPhrase = own.some((_, start) => terms.every(({ forms }, at) => forms.has(own[start + at] ?? "")));
    return { text: sentence, fit: isPhrase ? 1.5 : shareIn(own, terms) ** 2 };
  });
  return sentences.reduce((best, each) => (each.fit > best.fit ? each : best));
}

/** That of a row begins with its first cell, which tells what the row is about. */
function excerptOf({ kind, summary, text: body }: SearchText, sentence: string): string {
  const text = (kind === "section" || body === "" ? `${summary} ${body}` : `${summary} — ${body}`).trim();
  const start = kind === "section" ? Math.max(0, text.indexOf(sentence)) : 0;
  const end = `${text} `.indexOf(" ", Math.min(start + excerptLength, text.length));
  return `${start > 0 ? "… " : ""}${text.slice(start, end)}${end < text.length ? " …" : ""}`;
}

/** Says what was found, and what the search has left out. */
export function describeOutcome(query: string, outcome: SearchOutcome): string {
  const { matches, pageCount, missingWords, replacedWords } = outcome;
  const quoted = (words: readonly string[]): string => words.map((word) => `‘${word}’`).join(", ");
  if (termsOf(query).length === 0) return `Nothing was searched, because “${query}” has only common words or signs.`;
  if (matches.length === 0) return `No page has “${query}”.`;
  const pages = matches.length < pageCount ? `The best ${matches.length} of ${pageCount} pages` : "All pages";
  return [
    `${pages} for “${query}”, each with its best place.`,
    ...(missingWords.length > 0 ? [`Left out, because no page has it: ${quoted(missingWords)}.`] : []),
    ...(replacedWords.length > 0 ? [`Similar words stand for ${quoted(replacedWords)}.`] : []),
  ].join(" ");
}
