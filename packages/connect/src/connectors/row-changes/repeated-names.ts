/** An object in PostgreSQL's `json` can have a name twice. A parsed document keeps only its last value. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { JsonScanner } from "@samsa/values";

export const repeatedNamesProblem = (column: string, topic: string): Problem =>
  createProblem(
    "values-missing",
    topic,
    `The column ${column} of ${topic} has JSON objects with a name twice. The target has only the last value of such a name.`,
  );

/** The text must be valid JSON. */
export const hasRepeatedName = (json: string): boolean => isInNextValue(new JsonScanner().reset(Buffer.from(json)));

function isInNextValue(scanner: JsonScanner): boolean {
  const kind = scanner.nextKind();
  if (kind === "array") {
    for (let more = scanner.enterArray(); more; more = scanner.nextItem()) if (isInNextValue(scanner)) return true;
  } else if (kind === "object") {
    const names = new Set<string>();
    for (let more = scanner.enterObject(); more; more = scanner.nextMember()) {
      const name = scanner.readName();
      if (names.has(name) || isInNextValue(scanner)) return true;
      names.add(name);
    }
  } else scanner.skipValue();
  return false;
}
