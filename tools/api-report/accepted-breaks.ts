/** Compares the breaks that the API report finds with those that api/breaks.txt and api/compatible.txt accept. */
import { checkStep, stepPrefix } from "../upgrade-steps.ts";

/** The texts of the files that can accept a break, and the release that they refer to. */
export interface Acceptance {
  readonly release: string;
  readonly breaks: string;
  readonly compatible: string;
  readonly changelog: string;
}

const entriesOf = (text: string): string[] => text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));

/** Returns an error for each break that has no upgrade step, and for each entry that is no longer reported. */
export function checkBreaks(found: readonly string[], acceptance: Acceptance): string[] {
  const { release, breaks, compatible, changelog } = acceptance;
  const errors: string[] = [];
  const fileOfEntry = new Map(entriesOf(compatible).map((line) => [line, "api/compatible.txt"]));
  let title: string | undefined;
  for (const line of entriesOf(breaks)) {
    if (line.startsWith(stepPrefix)) {
      title = line.slice(stepPrefix.length);
      const error = checkStep(changelog, release, title);
      if (error !== undefined) errors.push(error);
      continue;
    }
    if (title === undefined) errors.push(`api/breaks.txt names no step above this line: ${line}`);
    fileOfEntry.set(line, "api/breaks.txt");
  }
  for (const [line, file] of fileOfEntry)
    if (!found.includes(line)) errors.push(`Remove this line from ${file}, because it is no longer reported: ${line}`);
  const unaccepted = found.filter((line) => !fileOfEntry.has(line));
  if (unaccepted.length > 0)
    errors.push(
      ...unaccepted,
      `These changes break programs of ${release}, and need upgrade steps; see api/README.md.`,
    );
  return errors;
}
