/** Finds the word that a misspelt one was meant to be. */
import { editDistance } from "@samsa/client/edit-distance";

/** The edit distance that still counts as a typo: smaller for shorter words. */
function distanceMax(length: number): number {
  if (length < 3) return 0;
  return length < 5 ? 1 : 2;
}

/** No keyword is longer, so longer words are not compared. */
const lengthMax = 64;

/** Returns the closest name, the first of several; undefined if none is close. */
export function findClosestName(written: string, names: Iterable<string>): string | undefined {
  if (written.length > lengthMax) return undefined;
  let nearest: string | undefined;
  let leastDistance = distanceMax(written.length) + 1;
  for (const name of names) {
    if (Math.abs(name.length - written.length) >= leastDistance) continue;
    const distance = editDistance(written, name);
    if (distance < leastDistance) [nearest, leastDistance] = [name, distance];
  }
  return nearest;
}

/** With a leading space; empty if no name is close. */
export function formatDidYouMeanHint(written: string, names: Iterable<string>): string {
  const nearest = findClosestName(written, names);
  return nearest === undefined ? "" : ` Did you mean ${nearest}?`;
}
