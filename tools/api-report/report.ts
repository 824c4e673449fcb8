/**
 * The format of the API report, and what counts as a break. A line has the name of an item and its facts, separated by
 * tabs. A name without its last word is that of the item's parent.
 */

/** Users supply the children of this item: its fields, parameters or flags. */
export const input = "(input)";
/** Users must supply this item. */
export const required = "(required)";
/** Users get this item, and need not expect null or undefined. */
export const neverMissing = "(never missing)";

export class Report {
  readonly items = new Map<string, Set<string>>();

  static parse(text: string): Report {
    const report = new Report();
    for (const [name = "", ...facts] of text.split(/\r?\n/).map((line) => line.split("\t")))
      if (name !== "" && !name.startsWith("#")) report.add(name, ...facts);
    return report;
  }

  add(name: string, ...facts: readonly (string | false | undefined)[]): void {
    const known = this.items.get(name) ?? new Set();
    for (const fact of facts) if (fact) known.add(fact.replace(/\s+/g, " ").trim());
    this.items.set(name, known);
  }

  toString(): string {
    const lines = Array.from(this.items, ([name, facts]) => `${[name, ...[...facts].sort()].join("\t")}\n`);
    return lines.sort().join("");
  }
}

/** Users receive these types, but also implement them to test their connectors. */
const mocked = /^type connect (ConnectorContext|SinkContext|SourceContext|MachineAccess|TopicRouting) /;

const parentOf = (name: string): string => name.slice(0, name.lastIndexOf(" "));

/** Programs that compute with a result fail if it can now be of another primitive type. */
const primitive = /^(string|number|bigint|boolean)$/;

/** An item may gain facts, such as a further member of a union, but may lose none and must not become required. */
export function findBreaks({ items: released }: Report, { items: current }: Report): string[] {
  const breaks: string[] = [];
  const isGone = (name: string) => released.has(name) && !current.has(name);
  for (const [name, facts] of released) {
    const now = current.get(name);
    if (now === undefined) {
      // An ACL that is no longer needed does no harm.
      if (!isGone(parentOf(name)) && !name.startsWith("acl ")) breaks.push(`${name} is gone`);
      continue;
    }
    const lost = [...facts].filter((fact) => fact !== required && fact !== input && !now.has(fact));
    const gained = [...now].filter((fact) => !facts.has(fact)).sort();
    if (lost.length > 0)
      breaks.push(`${name} has changed from ${lost.join(", ")} to ${gained.join(", ") || "nothing"}`);
    else if (facts.has(neverMissing) && gained.some((fact) => primitive.test(fact)))
      breaks.push(`${name} can also be ${gained.join(", ")} now`);
    else if (name.startsWith("command ") && gained.some((fact) => fact.startsWith("default ")))
      breaks.push(`${name} has ${gained.join(", ")} now`);
  }
  for (const [name, facts] of current) {
    const isNewInput =
      facts.has(required) && !released.get(name)?.has(required) && released.get(parentOf(name))?.has(input);
    const isNewInMock = mocked.test(name) && facts.has(neverMissing) && !released.has(name);
    if (isNewInput || (isNewInMock && released.has(parentOf(name)))) breaks.push(`${name} is required now`);
  }
  return breaks;
}
