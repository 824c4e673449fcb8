/**
 * Evaluates the operator `@@`: whether a tsvector matches a tsquery. The vector maps each lexeme (normalized word) to
 * its positions, each with a weight from A to D. The query is a tree of terms with `!`, `&`, `|`, and `<` for a phrase
 * whose right side follows at a distance. A term's `flags` have `*` for a prefix, and the weights that it accepts.
 */
import type { SearchQuery, SearchTerm } from "./tsquery.ts";
import type { Occurrence, SearchVector } from "./tsvector.ts";

/** Returns the lexemes of the vector that the term names. */
export function lexemesOf({ lexeme, flags }: SearchTerm, vector: SearchVector): string[] {
  if (flags.startsWith("*")) return [...vector.keys()].filter((each) => each.startsWith(lexeme));
  return vector.has(lexeme) ? [lexeme] : [];
}

const occurrencesOf = (term: SearchTerm, vector: SearchVector): Occurrence[][] =>
  lexemesOf(term, vector).map((lexeme) => vector.get(lexeme) as Occurrence[]);

export const hasWeight = ({ flags }: SearchTerm, { weight }: Occurrence): boolean =>
  !/\w/.test(flags) || flags.includes(weight);

export function matchesSearch(vector: SearchVector, query: SearchQuery): boolean {
  switch (query.operator) {
    case "term":
      return occurrencesOf(query, vector).some(
        (list) => list.length === 0 || list.some((each) => hasWeight(query, each)),
      );
    case "!":
      return !matchesSearch(vector, query.operand);
    case "&":
      return matchesSearch(vector, query.left) && matchesSearch(vector, query.right);
    case "|":
      return matchesSearch(vector, query.left) || matchesSearch(vector, query.right);
    case "<": {
      const { starts, isInverted } = locate(vector, query);
      return isInverted || starts.size > 0;
    }
  }
}

/** Where a part of a phrase begins: at `starts`, or if it is inverted, everywhere else. */
interface Places {
  readonly starts: ReadonlySet<number>;
  readonly isInverted: boolean;
  readonly width: number;
}

export function locate(vector: SearchVector, query: SearchQuery): Places {
  if (query.operator === "term") {
    const found = occurrencesOf(query, vector)
      .flat()
      .filter((each) => hasWeight(query, each));
    return { starts: new Set(found.map(({ position }) => position)), isInverted: false, width: 0 };
  }
  if (query.operator === "!") {
    const places = locate(vector, query.operand);
    return { ...places, isInverted: !places.isInverted };
  }
  const [left, right] = [locate(vector, query.left), locate(vector, query.right)];
  const shift = query.operator === "<" ? left.width + query.distance : 0;
  const isValidAt = (start: number): boolean => {
    const [one, other] = [
      left.starts.has(start) !== left.isInverted,
      right.starts.has(start + shift) !== right.isInverted,
    ];
    return query.operator === "|" ? one || other : one && other;
  };
  const isInverted = isValidAt(Number.POSITIVE_INFINITY);
  const candidates = [...left.starts, ...Array.from(right.starts, (start) => start - shift)];
  const starts = new Set(candidates.filter((start) => isValidAt(start) !== isInverted));
  return { starts, isInverted, width: isInverted || starts.size > 0 ? Math.max(left.width, shift + right.width) : 0 };
}
