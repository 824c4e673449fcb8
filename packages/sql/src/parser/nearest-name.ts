/** Finds the word that a misspelt one was meant to be. */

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

/** The edit distance, where swapping two neighbours is one edit. */
function editDistance(from: string, to: string): number {
  const rows = [Array.from({ length: to.length + 1 }, (_, column) => column)];
  const cell = (row: number, column: number): number => rows[row]?.[column] ?? 0;
  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    rows.push(current);
    for (let column = 1; column <= to.length; column++) {
      const exchanged = cell(row - 1, column - 1) + (from[row - 1] === to[column - 1] ? 0 : 1);
      const isSwapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      const swapped = isSwapped ? cell(row - 2, column - 2) + 1 : exchanged;
      current.push(Math.min(exchanged, swapped, cell(row - 1, column) + 1, cell(row, column - 1) + 1));
    }
  }
  return cell(from.length, to.length);
}
