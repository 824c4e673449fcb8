/**
 * Writes metrics in Prometheus' text format, version 0.0.4. All samples of a name are adjacent, after its description.
 */

export interface MetricFamily<Subject> {
  readonly name: string;
  /** Quantiles of durations have the type `summary`. */
  readonly type: "counter" | "gauge" | "summary";
  /** The description for readers of the page. */
  readonly help: string;
  /** Returns undefined if the subject has no value. */
  value(subject: Subject): number | boolean | undefined;
}

/** The work on a page in small steps; after a yielded promise it resumes when that is settled. */
export type IncrementalMetricsWrite = Generator<Promise<void> | undefined>;

/** Each metric by its name, for the API report and the reference. It has those that modules define when they are loaded. */
export const definedMetrics: Map<string, Omit<MetricFamily<never>, "value">> = new Map();

type DefineMetric = <Subject>(
  name: string,
  help: string,
  value: MetricFamily<Subject>["value"],
) => MetricFamily<Subject>;

function definerOf(type: MetricFamily<never>["type"]): DefineMetric {
  return (name, help, value) => {
    definedMetrics.set(name, { name, type, help });
    return { name, type, help, value };
  };
}

export const defineGauge: DefineMetric = definerOf("gauge");
export const defineCounter: DefineMetric = definerOf("counter");
export const defineSummary: DefineMetric = definerOf("summary");

/** `labels`: the text between the braces; "" for none. */
export interface LabelledMetricSubject<Subject> {
  readonly labels: string;
  readonly subject: Subject;
}

/** A step passes through several generators and reads the clock, which costs more than a sample. */
const samplesPerStep = 50;

export class PrometheusTextWriter {
  #text = "";
  #family = "";
  #samples = 0;

  /** Yields in steps, since there may be many samples. */
  *write<Subject>(
    families: readonly MetricFamily<Subject>[],
    subjects: readonly LabelledMetricSubject<Subject>[],
  ): IncrementalMetricsWrite {
    for (const family of families) {
      for (const { labels, subject } of subjects) {
        const value = family.value(subject);
        if (value !== undefined) this.#sample(family, labels, Number(value));
        if (++this.#samples % samplesPerStep === 0) yield;
      }
    }
  }

  /** Returns what was written since the last call. */
  take(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }

  #sample({ name, type, help }: Omit<MetricFamily<never>, "value">, labels: string, value: number): void {
    if (name !== this.#family) this.#text += `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
    this.#family = name;
    const written = value === Number.POSITIVE_INFINITY ? "+Inf" : value;
    this.#text += labels === "" ? `${name} ${written}\n` : `${name}{${labels}} ${written}\n`;
  }
}

const escapes: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };

/** For example, `formatMetricLabels({ topic: "orders" })` returns `topic="orders"`. */
export function formatMetricLabels(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}="${String(value).replace(/[\\"\n]/g, (character) => escapes[character] ?? "")}"`)
    .join();
}

/** For metrics of the whole node. */
export function unlabelledMetricSubjects<Subject>(subject: Subject): LabelledMetricSubject<Subject>[] {
  return [{ labels: "", subject }];
}
