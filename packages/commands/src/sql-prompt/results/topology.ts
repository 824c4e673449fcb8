/**
 * Draws the topology of a query, which Kafka Streams describes as a list of nodes with their neighbours: one line for
 * each path of rows between sources, sinks, and nodes where paths join or split.
 */

interface Node {
  readonly name: string;
  readonly shown: string;
  readonly before: string[];
  readonly after: string[];
}

const arrow = " ─▶ ";
const indent = "    ";
/** Matches lines such as `Processor: JOIN (stores: [a, b])`. */
const nodeLine = /^(Source|Processor|Sink): (\S+) \((?:topics?|stores|extractor class): ([^)]*)\)/;

/** Returns undefined if the description cannot be parsed. `room`: the width of a line. */
export function drawTopology(description: string, room: number): string | undefined {
  const nodes = nodesIn(description);
  if (nodes.size === 0) return undefined;
  const isJunction = ({ before, after }: Node) => before.length > 1 || after.length > 1;
  const ways: string[] = [];
  for (const first of nodes.values()) {
    if (first.before.length > 0 && !isJunction(first)) continue;
    if (first.before.length === 0 && first.after.length === 0) ways.push(wrapped([first.shown], room));
    for (const next of first.after) {
      const way = [first];
      for (let node = nodes.get(next); node !== undefined && !way.includes(node);) {
        way.push(node);
        node = isJunction(node) ? undefined : nodes.get(node.after[0] ?? "");
      }
      // Nodes where paths join are shown in full only at the beginning of a line, and by name elsewhere.
      const steps = way.map((node, index) => (index > 0 && isJunction(node) ? node.name : node.shown));
      ways.push(wrapped(steps, room));
    }
  }
  return ways.join("");
}

function nodesIn(description: string): ReadonlyMap<string, Node> {
  const nodes = new Map<string, Node>();
  let last: Node | undefined;
  for (const line of description.split("\n").map((each) => each.trim())) {
    const [, kind, name, parts = ""] = nodeLine.exec(line) ?? [];
    if (kind !== undefined && name !== undefined) {
      const inside = parts.replace(/^\[/, "").replace(/\]$/, "");
      last = { name, shown: shownAs(kind, name, inside), before: [], after: [] };
      nodes.set(name, last);
    } else if (line.startsWith("--> ")) last?.after.push(...neighboursIn(line));
    else if (line.startsWith("<-- ")) last?.before.push(...neighboursIn(line));
  }
  return nodes;
}

function shownAs(kind: string, name: string, inside: string): string {
  if (kind !== "Processor") return `[${inside}]`;
  return inside === "" ? name : `${name} (${inside})`;
}

function neighboursIn(line: string): string[] {
  const names = line.slice("--> ".length).split(", ");
  return names.filter((name) => name !== "none");
}

/** Continues on an indented line if a step does not fit. */
function wrapped(steps: readonly string[], room: number): string {
  let text = "";
  let width = 0;
  for (const step of steps) {
    const isFirst = text === "";
    const isFitting = isFirst || width + arrow.length + step.length <= room;
    const added = isFirst ? step : isFitting ? arrow + step : `\n${indent}${arrow.trimStart()}${step}`;
    text += added;
    width = isFitting ? width + added.length : added.length - 1;
  }
  return `${text}\n`;
}
