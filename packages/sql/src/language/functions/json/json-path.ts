/** The paths of EXTRACTJSONFIELD: `$.log.cloud`, `$['log']["cloud"]`, `$.tags[0]`. */

/** Each step is the name of a field in an object, and the index of an item in an array: `.0` and `[0]` are the same. */
export type JsonPath = readonly string[];

const step = /\.(?<name>[^.[\]]+)|\[(?:(?<index>-?\d+)|'(?<single>[^']*)'|"(?<double>[^"]*)")\]/y;

export function parseJsonPath(path: string): JsonPath {
  const steps: string[] = [];
  step.lastIndex = path.startsWith("$") ? 1 : path.length;
  let at = step.lastIndex;
  for (let found = step.exec(path); found !== null; found = step.exec(path)) {
    const { name, index, single, double } = found.groups ?? {};
    // Wildcards are not supported.
    if (name === "*") break;
    steps.push(index ?? name ?? single ?? double ?? "");
    at = step.lastIndex;
  }
  if (!path.startsWith("$") || at < path.length)
    throw new Error(`'${path}' is not a valid path. Expected for example $.field, $['field'] or $.list[0].`);
  return steps;
}
