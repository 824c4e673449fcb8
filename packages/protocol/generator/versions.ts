/**
 * Version ranges of the schema language ("0", "2-7", "3+", "none"), and generated expressions that depend on the
 * version.
 *
 * Invariant: a range is empty exactly if `highest` is less than `lowest`.
 */
export interface VersionRange {
  readonly lowest: number;
  /** Infinity if there is no upper limit. */
  readonly highest: number;
}

export const emptyVersionRange: VersionRange = { lowest: 0, highest: -1 };

export function parseVersionRange(text: string | undefined, absent: VersionRange): VersionRange {
  if (text === undefined) return absent;
  if (text === "none") return emptyVersionRange;
  const match = /^(\d+)(\+|-(\d+))?$/.exec(text);
  if (match === null) throw new Error(`invalid version range "${text}"`);
  const lowest = Number(match[1]);
  if (match[2] === undefined) return { lowest, highest: lowest };
  return { lowest, highest: match[2] === "+" ? Number.POSITIVE_INFINITY : Number(match[3]) };
}

export const containsVersion = (range: VersionRange, version: number): boolean =>
  version >= range.lowest && version <= range.highest;

interface Run {
  readonly from: number;
  readonly what: string;
}

/** Calls `choose` for every version of `range` and merges equal neighbours; in ascending order. */
function runs(range: VersionRange, choose: (version: number) => string): Run[] {
  const found: Run[] = [];
  for (let version = range.lowest; version <= range.highest; version++) {
    const what = choose(version);
    if (found.at(-1)?.what !== what) found.push({ from: version, what });
  }
  return found;
}

/** Returns one expression that equals `choose(version)` for each version of the (finite) range. */
export function generateVersionedExpression(range: VersionRange, choose: (version: number) => string): string {
  const [first, ...rest] = runs(range, choose);
  if (first === undefined) throw new Error("an expression needs at least one version");
  return rest.reduce((older, run) => `version >= ${run.from} ? ${run.what} : ${older}`, first.what);
}

/**
 * Returns statements that equal `choose(version)` for each version of the range. There is no branch for an empty
 * result.
 */
export function generateVersionedStatements(
  range: VersionRange,
  choose: (version: number) => readonly string[],
): string[] {
  const found = runs(range, (version) => choose(version).join("\n"));
  const ends = found.map((_, index) => (found[index + 1]?.from ?? range.highest + 1) - 1);
  const branches = found
    .map(({ from, what }, index) => ({
      condition: partCondition({ lowest: from, highest: ends[index] ?? from }, range),
      what,
    }))
    .filter(({ what }) => what !== "")
    .reverse();
  const [only] = branches;
  if (only === undefined || only.condition === "true") return lines(only?.what ?? "");
  if (branches.length === 1 && !only.what.includes("\n")) return [`if (${only.condition}) ${only.what}`];
  const isComplete = branches.length === found.length;
  const [newer, older] = branches;
  // After an `if` without braces, the `else` would belong to it.
  if (isComplete && branches.length === 2 && !newer?.what.startsWith("if ") && branches.every(isOneLine))
    return [`if (${newer?.condition}) ${newer?.what}`, `else ${older?.what}`];
  return [
    ...branches.flatMap(({ condition, what }, index) => {
      const isElse = isComplete && index === branches.length - 1;
      const head = `${index === 0 ? "" : "} else "}${isElse ? "" : `if (${condition}) `}{`;
      return [head, ...lines(what).map((line) => `  ${line}`)];
    }),
    "}",
  ];
}

const isOneLine = ({ what }: { readonly what: string }): boolean => !what.includes("\n");

const lines = (text: string): string[] => (text === "" ? [] : text.split("\n"));

/** Returns the condition on the version for which `holds` is true; "true" or "false" if it is constant. */
export function generateVersionCondition(range: VersionRange, holds: (version: number) => boolean): string {
  const found: VersionRange[] = [];
  for (let version = range.lowest; version <= range.highest; version++) {
    const last = found.at(-1);
    if (!holds(version)) continue;
    if (last !== undefined && last.highest === version - 1) found[found.length - 1] = { ...last, highest: version };
    else found.push({ lowest: version, highest: version });
  }
  if (found.length === 0) return "false";
  return found.map((part) => partCondition(part, range)).join(" || ");
}

function partCondition(part: VersionRange, whole: VersionRange): string {
  const fromStart = part.lowest === whole.lowest;
  const toEnd = part.highest === whole.highest;
  if (fromStart && toEnd) return "true";
  if (fromStart) return `version <= ${part.highest}`;
  if (toEnd) return `version >= ${part.lowest}`;
  return `(version >= ${part.lowest} && version <= ${part.highest})`;
}
