/**
 * `ts_rank` and `ts_rank_cd`, which score how well a tsvector matches a tsquery. The vector maps each lexeme
 * (normalized word) to its *occurrences*, which are positions with a weight letter. `weights` are the values of D, C, B
 * and A, and the bits of `norms` choose what the score is divided by, such as the document's length.
 *
 * Pages are sorted by these scores, so they round to `real` at the same steps as PostgreSQL's.
 */
import { compareStandard } from "../expressions/comparisons.ts";
import { hasWeight, lexemesOf, matchesSearch } from "./match.ts";
import type { SearchQuery, SearchTerm } from "./tsquery.ts";
import { type Occurrence, positionMax, type SearchVector } from "./tsvector.ts";

export type Rank = (vector: SearchVector, query: SearchQuery, weights: readonly number[], norms: number) => number;
type WeightOf = (occurrence: Occurrence) => number;

const real = Math.fround;
/** The sum of 1/n², to PostgreSQL's digits. */
const seriesSum = 1.64493406685;
/** It stands for the positions of a lexeme that has none. */
const unplaced: readonly Occurrence[] = [{ position: positionMax, weight: "D" }];
const levelOf = ({ weight }: Occurrence): number => "DCBA".indexOf(weight);

function termsIn(query: SearchQuery): SearchTerm[] {
  if (query.operator === "term") return [query];
  return query.operator === "!" ? termsIn(query.operand) : [...termsIn(query.left), ...termsIn(query.right)];
}

/** Words that must all match count by their distances, and others by their frequencies. */
export const rankByFrequency: Rank = (vector, query, weights, norms) => {
  const weightOf: WeightOf = (each) => weights[levelOf(each)] as number;
  const lists = [...new Map(termsIn(query).map((term) => [term.lexeme, term])).values()]
    .sort((one, other) => compareStandard(one.lexeme, other.lexeme))
    .map((term) =>
      lexemesOf(term, vector)
        .sort(compareStandard)
        .map((lexeme) => vector.get(lexeme) as Occurrence[])
        .map((list) => (list.length === 0 ? unplaced : list)),
    );
  const needsAll = (query.operator === "&" || query.operator === "<") && lists.length > 1;
  const rank = needsAll
    ? proximityOf(lists, weightOf)
    : real(lists.flat().reduce((sum, list) => real(sum + frequencyOf(list, weightOf)), 0) / lists.length);
  const divided = divisorsOf(vector, norms, Math.log2, 1).reduce((rest, by) => real(rest / by), rank);
  return norms & 32 ? real(divided / real(divided + 1)) : divided;
};

/** The heaviest occurrence counts whole, and otherwise the nth by 1/n². */
function frequencyOf(list: readonly Occurrence[], weightOf: WeightOf): number {
  const weights = list.map(weightOf);
  const shares = weights.map((weight, at) => real(weight / (at + 1) ** 2));
  const heaviest = Math.max(...weights);
  const sum = real(heaviest + shares.reduce((all, share) => real(all + share), 0));
  return real(sum - (shares[weights.indexOf(heaviest)] as number)) / seriesSum;
}

/** Each pair of occurrences of two terms counts like an independent probability. An earlier prefix has its last lexeme. */
function proximityOf(terms: readonly (readonly (readonly Occurrence[])[])[], weightOf: WeightOf): number {
  let rank: number | undefined;
  const addPairs = (list: readonly Occurrence[], earlier: readonly Occurrence[]): void => {
    const distanceOfEqual = list === unplaced || earlier === unplaced ? positionMax : 0;
    for (const one of list)
      for (const other of earlier) {
        const distance = Math.abs(one.position - other.position) || distanceOfEqual;
        if (distance === 0) continue;
        const closeness = real(distance > 100 ? 1e-30 : 1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
        const pair = real(Math.sqrt(real(real(weightOf(one) * weightOf(other)) * closeness)));
        rank = rank === undefined ? pair : real(1 - (1 - rank) * (1 - pair));
      }
  };
  for (const [at, lists] of terms.entries())
    for (const list of lists) for (const earlier of terms.slice(0, at)) addPairs(list, earlier.at(-1) ?? []);
  return rank ?? real(1e-20);
}

/** A cover is a shortest passage that matches. It counts less for each other word in it. */
export const rankByCovers: Rank = (vector, query, weights, norms) => {
  const terms = termsIn(query);
  const hits = [...new Set(terms.flatMap((term) => lexemesOf(term, vector)))]
    .sort(compareStandard)
    .flatMap((lexeme) => {
      const own = terms.filter((term) => lexemesOf(term, new Map([[lexeme, []]])).length > 0);
      const list = (vector.get(lexeme) as Occurrence[]).filter((each) => own.some((term) => hasWeight(term, each)));
      return list.map((each): Hit => ({ ...each, lexeme }));
    })
    .sort((one, other) => one.position - other.position || levelOf(one) - levelOf(other));
  let [rank, spread, count, lastMiddle] = [0, 0, 0, 0];
  for (let first = 0; ; first++) {
    const last = findMatch(hits, query, first, 1);
    if (last === undefined) break;
    first = findMatch(hits, query, last, -1) as number;
    const cover = hits.slice(first, last + 1);
    const [start, end] = [hits[first], hits[last]].map((hit) => (hit as Hit).position) as [number, number];
    const others = end - start - (last - first);
    const meanWeight = cover.length / cover.reduce((sum, hit) => sum + 1 / (weights[levelOf(hit)] as number), 0);
    rank += meanWeight / (1 + (others < 0 ? (last - first) >> 1 : others));
    const middle = (start + end) / 2;
    if (count++ > 0 && middle > lastMiddle) spread += 1 / (middle - lastMiddle);
    lastMiddle = middle;
  }
  const divided = divisorsOf(vector, norms, Math.log, spread > 0 ? count / spread : 1).reduce((a, by) => a / by, rank);
  return real(norms & 32 ? divided / (divided + 1) : divided);
};

type Hit = Occurrence & { readonly lexeme: string };

/** Returns the first hit in that direction with which those from `start` match. */
function findMatch(hits: readonly Hit[], query: SearchQuery, start: number, step: 1 | -1): number | undefined {
  const passage: SearchVector = new Map();
  for (let at = start, hit = hits[at]; hit !== undefined; at += step, hit = hits[at]) {
    passage.set(hit.lexeme, [...(passage.get(hit.lexeme) ?? []), hit]);
    if (matchesSearch(passage, query)) return at;
  }
  return undefined;
}

/** Those that the bits of `norms` ask for. */
function divisorsOf(vector: SearchVector, norms: number, log: (of: number) => number, distance: number): number[] {
  const length = [...vector.values()].reduce((sum, list) => sum + (list.length || 1), 0);
  const all = [log(length + 1), length, distance, vector.size, Math.log2(vector.size + 1)];
  return all.filter((_, bit) => norms & (1 << bit));
}
