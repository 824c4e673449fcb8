/** Joins the metrics of a node's brokers into one page. Prometheus needs all samples of a family together. */

interface MetricFamily {
  /** The lines HELP and TYPE. */
  header: string;
  samples: string;
}

/** By name, in the order of the page. */
export type MetricFamilies = ReadonlyMap<string, Readonly<MetricFamily>>;

/** Splits a page into its families, and adds the label `core` to each sample. Each piece must have whole lines. */
export async function familiesOfCore(pieces: AsyncIterable<string>, core: number): Promise<MetricFamilies> {
  const families = new Map<string, MetricFamily>();
  let family: MetricFamily = { header: "", samples: "" };
  for await (const piece of pieces)
    for (const line of piece.split("\n")) {
      if (line.startsWith("#")) {
        const name = line.split(" ", 3)[2] ?? "";
        family = families.get(name) ?? { header: "", samples: "" };
        families.set(name, family);
        family.header += `${line}\n`;
      } else if (line !== "") family.samples += `${withCoreLabel(line, core)}\n`;
    }
  return families;
}

function withCoreLabel(sample: string, core: number): string {
  const nameEnd = sample.search(/[{ ]/);
  const [name, rest] = [sample.slice(0, nameEnd), sample.slice(nameEnd + 1)];
  if (sample[nameEnd] === " ") return `${name}{core="${core}"} ${rest}`;
  return `${name}{core="${core}"${rest.startsWith("}") ? "" : ","}${rest}`;
}

export function* joinFamilies(pages: readonly MetricFamilies[]): Iterable<string> {
  for (const name of new Set(pages.flatMap((page) => [...page.keys()]))) {
    const ofBrokers = pages.flatMap((page) => page.get(name) ?? []);
    yield (ofBrokers[0]?.header ?? "") + ofBrokers.map(({ samples }) => samples).join("");
  }
}
