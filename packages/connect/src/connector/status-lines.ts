/** Returns the first problems as the lines of a status, and a line that counts the others. */
export const statusLinesOf = (problems: readonly string[], listedMax: number): readonly string[] =>
  problems.length > listedMax
    ? [...problems.slice(0, listedMax), `${problems.length - listedMax} more are in the log.`]
    : problems;
