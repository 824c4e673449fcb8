/**
 * `ts_headline`: the excerpts of a text around the matches of a tsquery, as PostgreSQL chooses them since version 16.
 *
 * The text becomes a list of *entries*, one for each token, and a *hit* is an entry that matches a term of the query. A
 * *cover* is a shortest span of entries that matches the whole query. An excerpt is a cover that is widened or cut to
 * between MinWords and MaxWords, and avoids a *bad end*, such as a number or a short word.
 */
import { conditionError } from "../../../common/parser/sql-state.ts";
import { checkValueSize } from "../../../common/values/limits.ts";
import { countBelow, likelyCovers } from "./covers.ts";
import type { HeadlineOptions } from "./headline-options.ts";
import { headlineTokensOf, type Token } from "./headline-tokens.ts";
import type { Dictionary } from "./lexemes.ts";
import { matchesSearch } from "./match.ts";
import type { SearchQuery, SearchTerm } from "./tsquery.ts";
import { positionMax, type SearchVector } from "./tsvector.ts";

interface Entry extends Token {
  readonly position: number;
  /** The number of the query's term that it matches. */
  readonly term: number | undefined;
  /** A token has a further entry for each further term. These are not shown, but count as words. */
  readonly isCopy: boolean;
}

/** Both ends belong to it. */
interface Span {
  readonly first: number;
  readonly last: number;
}

/** A cover, or a part of a long one. The entry after a cut can belong to it, but is not counted. */
interface Piece extends Span {
  readonly words: number;
  readonly hits: number;
}

/** The entries and the terms of the query that one headline may visit. It runs without a pause. */
const stepsMax = 5_000_000;

export function headlineOf(
  text: string,
  given: SearchQuery | undefined,
  lexemeOf: Dictionary,
  options: HeadlineOptions,
): string {
  const terms: SearchTerm[] = [];
  const query = given && numbered(given, terms);
  const headline = new Headline(options, terms);
  headline.read(headlineTokensOf(text), lexemeOf);
  const covers = query ? headline.covers(query) : [];
  if (options.MaxFragments !== 0) return headline.print(headline.fragments(covers));
  return headline.print([options.HighlightAll ? headline.whole() : headline.bestExcerpt(covers)]);
}

/** Collects the terms, and replaces each by its number. So equal ones differ, and weights are ignored. */
function numbered(query: SearchQuery, terms: SearchTerm[]): SearchQuery {
  if (query.operator === "term") return { operator: "term", lexeme: String(terms.push(query) - 1), flags: "" };
  if (query.operator === "!") return { ...query, operand: numbered(query.operand, terms) };
  const right = numbered(query.right, terms);
  return { ...query, right, left: numbered(query.left, terms) };
}

class Headline {
  readonly #options: HeadlineOptions;
  readonly #terms: readonly SearchTerm[];
  readonly #entries: Entry[] = [];
  /** The words and the matching words before each entry. */
  readonly #wordsBefore = [0];
  readonly #hitsBefore = [0];
  #steps = 0;

  constructor(options: HeadlineOptions, terms: readonly SearchTerm[]) {
    this.#options = options;
    this.#terms = terms;
  }

  read(tokens: readonly Token[], lexemeOf: Dictionary): void {
    let position = 0;
    for (const token of tokens) {
      const hasPosition = token.kind === "word" || token.kind === "number" || token.kind === "whole";
      if (hasPosition) position = Math.min(position + 1, positionMax);
      const lexeme = hasPosition ? lexemeOf(token.text) : undefined;
      const [term, ...others] = lexeme === undefined ? [] : this.#termsOf(lexeme);
      this.#add({ ...token, position, term, isCopy: false });
      for (const other of others) this.#add({ ...token, position, term: other, isCopy: true });
    }
  }

  #termsOf(own: string): number[] {
    const found: number[] = [];
    for (const [at, { lexeme, flags }] of this.#terms.entries())
      if (flags.startsWith("*") ? own.startsWith(lexeme) : own === lexeme) found.push(at);
    // An entry costs far more than a comparison.
    this.#spend(this.#terms.length + 20 * found.length);
    return found;
  }

  #add(entry: Entry): void {
    const at = this.#entries.push(entry) - 1;
    const isWord = entry.kind === "word" || entry.kind === "number" || entry.kind === "symbol";
    this.#wordsBefore.push((this.#wordsBefore[at] as number) + Number(isWord));
    this.#hitsBefore.push((this.#hitsBefore[at] as number) + Number(this.#isHit(at)));
  }

  *covers(query: SearchQuery): Generator<Span, void, undefined> {
    const matching = this.#entries.flatMap(({ term }, at) => (term === undefined ? [] : [at]));
    const positions = matching.map((at) => (this.#entries[at] as Entry).position);
    for (const [first, last] of likelyCovers(this.#vectorOf(matching), query, (steps) => this.#spend(steps))) {
      const within = matching.slice(countBelow(positions, first), countBelow(positions, last + 1));
      if (within.length > 0 && matchesSearch(this.#vectorOf(within), query))
        yield { first: within[0] as number, last: within.at(-1) as number };
    }
  }

  /** Its lexemes are the numbers of the terms. */
  #vectorOf(matching: readonly number[]): SearchVector {
    this.#spend(this.#terms.length + 5 * matching.length);
    const entries = matching.map((at) => ({ ...(this.#entries[at] as Entry), weight: "D" }));
    return Map.groupBy(entries, ({ term }) => String(term));
  }

  whole(): Span {
    return { first: 0, last: this.#entries.length - 1 };
  }

  /** It prefers one that has its whole cover, then more matching words, and then a good end. */
  bestExcerpt(covers: Iterable<Span>): Span {
    let best: { readonly span: Span; readonly merits: readonly number[] } | undefined;
    for (const cover of covers) {
      const span = this.#excerptOf(cover);
      const merits = [Number(span.last >= cover.last), this.#hitsIn(span), Number(!this.#isBadEnd(span.last))];
      const difference = merits.map((merit, at) => merit - (best?.merits[at] ?? -1)).find(Boolean) ?? 0;
      if (difference > 0) best = { span, merits };
    }
    return best?.span ?? this.#beginning();
  }

  #excerptOf(cover: Span): Span {
    const { MinWords, MaxWords } = this.#options;
    let [{ first }, last] = [cover, this.#endOfWords(cover.first, MaxWords, cover.last)];
    const words = (): number => this.#wordsIn({ first, last });
    if (words() >= MaxWords) {
      // The entry after a cut decides on the first step back.
      let [count, at] = [words(), Math.min(last + 1, cover.last)];
      for (; count > MinWords && this.#isBadEnd(at); last = --at) count -= this.#wordsIn({ first: at, last: at });
      return { first, last };
    }
    const isComplete = (end: number): boolean => words() >= MaxWords || (words() >= MinWords && !this.#isBadEnd(end));
    while (!isComplete(last) && last + 1 < this.#entries.length) last++;
    if (words() < MinWords) while (first > 0 && !isComplete(--first));
    this.#spend(last - first);
    return { first, last };
  }

  /** It prefers those with more matching words, and then shorter ones. */
  fragments(covers: Iterable<Span>): Span[] {
    const candidates: Piece[] = [];
    for (const cover of covers) for (const piece of this.#piecesOf(cover)) candidates.push(piece);
    candidates.sort((one, other) => other.hits - one.hits || one.words - other.words);
    const chosen: Span[] = [];
    for (const candidate of candidates) {
      if (chosen.length >= this.#options.MaxFragments) break;
      this.#spend(chosen.length);
      if (!chosen.some(({ first, last }) => candidate.first <= last && candidate.last >= first))
        chosen.push(
          this.#widened(
            candidate,
            chosen.map((span) => this.#shownPartOf(span)),
          ),
        );
    }
    return chosen.length > 0 ? chosen.sort((one, other) => one.first - other.first) : [this.#beginning()];
  }

  /** A long cover has several, which each begin and end with a matching word. */
  *#piecesOf(cover: Span): Generator<Piece, void, undefined> {
    for (let { first } = cover; first <= cover.last;) {
      while (first < cover.last && !this.#isHit(first)) first++;
      const counted = { first, last: this.#endOfWords(first, this.#options.MaxWords, cover.last) };
      const cut = Math.min(counted.last + 1, cover.last);
      let last = cut;
      if (last < cover.last) while (last > first && !this.#isHit(last)) last--;
      const words = this.#wordsIn(counted) - this.#wordsIn({ first: last + 1, last: cut });
      yield { first, last, words, hits: this.#hitsIn(counted) };
      first = last + 1;
    }
  }

  /** Half of the missing words come from before it, and the others from after it. */
  #widened(piece: Piece, taken: readonly Span[]): Span {
    const missing = this.#options.MaxWords - piece.words;
    const lowest = taken.reduce((most, { last }) => (last < piece.first ? Math.max(most, last + 1) : most), 0);
    const end = taken.reduce(
      (least, { first }) => (first > piece.last ? Math.min(least, first) : least),
      this.#entries.length,
    );
    let { first } = piece;
    const wordsBefore = (): number => this.#wordsIn({ first, last: piece.first - 1 });
    while (first > lowest && wordsBefore() < missing >> 1) first--;
    while (first < piece.first && this.#isBadEnd(first)) first++;
    let last = this.#endOfWords(piece.last + 1, missing - wordsBefore(), end - 1);
    while (last > piece.last && this.#isBadEnd(last)) last--;
    return { first, last };
  }

  #shownPartOf({ first, last }: Span): Span {
    while (first < last && this.#entries[first]?.isCopy) first++;
    while (last > first && this.#entries[last]?.isCopy) last--;
    return { first, last };
  }

  /** For a text without a cover. */
  #beginning(): Span {
    return { first: 0, last: this.#endOfWords(0, this.#options.MinWords, this.#entries.length - 1) };
  }

  /** The spans ascend. */
  print(spans: readonly Span[]): string {
    const { StartSel, StopSel, FragmentDelimiter, HighlightAll } = this.#options;
    let [result, end] = ["", undefined as number | undefined];
    for (const { first, last } of spans) {
      if (end !== undefined && this.#entries.slice(end, first).some(({ isCopy }) => !isCopy))
        result += FragmentDelimiter;
      for (const { kind, text, term, isCopy } of this.#entries.slice(first, last + 1))
        if (kind === "tag" && !HighlightAll) result += " ";
        else if (kind !== "whole" && !isCopy)
          result = checkValueSize(result + (term === undefined ? text : StartSel + text + StopSel));
      end = last + 1;
    }
    return result;
  }

  /** Returns the entry with which a span from `first` on has so many words, but at most `lastMax`. */
  #endOfWords(first: number, count: number, lastMax: number): number {
    let last = first - 1;
    while (last < lastMax && this.#wordsIn({ first, last }) < count) last++;
    this.#spend(last + 1 - first);
    return last;
  }

  #wordsIn({ first, last }: Span): number {
    return (this.#wordsBefore[last + 1] as number) - (this.#wordsBefore[first] as number);
  }

  #hitsIn({ first, last }: Span): number {
    return (this.#hitsBefore[last + 1] as number) - (this.#hitsBefore[first] as number);
  }

  #isHit(at: number): boolean {
    const { term, isCopy } = this.#entries[at] as Entry;
    return term !== undefined && !isCopy;
  }

  #isBadEnd(at: number): boolean {
    const { kind, text } = this.#entries[at] as Entry;
    return !this.#isHit(at) && (kind !== "word" || Buffer.byteLength(text) <= this.#options.ShortWord);
  }

  #spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > stepsMax)
      throw conditionError(
        "program_limit_exceeded",
        `ts_headline can take at most ${stepsMax} steps. Use a shorter text or query, or a lower MaxWords.`,
      );
  }
}
