/** Suggests a name for a misspelled one. */
import { editDistance } from "@samsa/client/edit-distance";

/** The largest edit distance that still counts as a typo. */
const distanceMax = 2;

/** Returns the most similar name, the first of several; undefined if none is similar. */
export function findMostSimilarName(written: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined;
  let leastDistance = distanceMax + 1;
  for (const name of names) {
    if (Math.abs(name.length - written.length) >= leastDistance) continue;
    const distance = editDistance(written, name);
    if (distance < leastDistance) [nearest, leastDistance] = [name, distance];
  }
  return nearest;
}
