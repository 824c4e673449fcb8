/** Suggests a name for a misspelled one. */
import { editDistance } from "@samsa/client/edit-distance";

/** Returns the most similar name, or undefined if none is similar. */
function nearestName(written: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined;
  // A third of the letters may be wrong.
  let leastDistance = Math.max(2, Math.floor(written.length / 3)) + 1;
  const parts = written.split(".").length;
  for (const name of names) {
    // The last parts of a name are often forgotten, as in `every` for `every.ms`.
    for (const [candidate, missing] of [
      [name, 0],
      [name.split(".").slice(0, parts).join("."), 1],
    ] as const) {
      if (Math.abs(candidate.length - written.length) >= leastDistance) continue;
      const distance = editDistance(written.toLowerCase(), candidate.toLowerCase()) + missing;
      if (distance < leastDistance) [nearest, leastDistance] = [name, distance];
    }
  }
  return nearest;
}

/** Returns a sentence with a space before it, or nothing. */
export function formatDidYouMeanHint(written: string, names: Iterable<string>): string {
  const nearest = nearestName(written, names);
  return nearest === undefined ? "" : ` Did you mean ${nearest}?`;
}
