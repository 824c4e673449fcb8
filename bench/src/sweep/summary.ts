/** The medians of a sweep's cells, Samsa's ratios to its peers, and the page that shows them. */
import { type BrokerName, titleOf } from "../broker-names.ts";
import type { CodecName, RecordKind } from "../prepared/batches.ts";
import { geometricMean, median } from "../report.ts";

/** `rate` is in million records a second, and `cpu` in µs for a record; or both are ratios. */
export type Figures = Readonly<Record<"rate" | "cpu", number>>;

export interface Sample extends Figures {
  readonly kind: RecordKind;
  readonly codec: CodecName;
  readonly size: number;
  readonly broker: BrokerName;
  readonly round: number;
}

interface Cell extends Pick<Sample, "kind" | "codec" | "size"> {
  readonly medians: Partial<Record<BrokerName, Figures>>;
  /** Samsa's figure divided by the peer's in the same round, as the median of the rounds. */
  readonly ratios: Partial<Record<BrokerName, Figures & { readonly rateMax: number }>>;
}

export interface Summary {
  readonly brokers: readonly BrokerName[];
  readonly cells: readonly Cell[];
  /** The geometric means of the cells' ratios. */
  readonly means: readonly (Figures & { readonly peer: BrokerName })[];
  /** The cells that have long rounds, with the figures of those. */
  readonly confirmed: readonly Cell[];
  readonly missed: readonly string[];
}

const cellRateMin = 0.9;
const neededOfKafka: Figures = { rate: 1.2, cpu: 0.7 };

const nameOf = ({ kind, codec, size }: Cell | Sample): string => `${kind}, ${codec}, batches of ${size}`;

const cellsOf = (samples: readonly Sample[]): Cell[] => Array.from(Map.groupBy(samples, nameOf).values(), cellOf);

export const isWeak = (cell: Cell, peer: BrokerName): boolean => (cell.ratios[peer]?.rate ?? 1) < cellRateMin;
const isBehindKafka = (cell: Cell): boolean => isWeak(cell, "kafka") || (cell.ratios.kafka?.rateMax ?? 1) < 1;

/** Where a cell has `longSamples`, they decide whether it misses its limit. */
export function summarize(samples: readonly Sample[], longSamples: readonly Sample[] = []): Summary {
  const brokers = [...new Set(samples.map(({ broker }) => broker))];
  const cells = cellsOf(samples);
  const confirmed = cellsOf(longSamples).filter(({ ratios }) => "kafka" in ratios);
  const means = brokers.flatMap((peer) => {
    const ratios = cells.flatMap((cell) => cell.ratios[peer] ?? []);
    return ratios.length === 0 ? [] : [{ peer, ...combine(ratios, geometricMean) }];
  });
  const missed = cells.flatMap((short) =>
    brokers.flatMap((peer) => {
      const cell = confirmed.find((long) => nameOf(long) === nameOf(short) && peer in long.ratios) ?? short;
      if (peer === "floor" || !isWeak(cell, peer)) return [];
      return [`${nameOf(cell)}: ${cell.ratios[peer]!.rate.toFixed(2)} × the throughput of ${titleOf(peer)}`];
    }),
  );
  const { rate, cpu } = means.find(({ peer }) => peer === "kafka") ?? neededOfKafka;
  if (rate < neededOfKafka.rate) missed.push(`the mean throughput is below ${neededOfKafka.rate} × Kafka's`);
  if (cpu > neededOfKafka.cpu) missed.push(`the mean CPU is above ${neededOfKafka.cpu} × Kafka's`);
  return { brokers, cells, means, confirmed, missed };
}

function cellOf(samples: readonly Sample[]): Cell {
  const { kind, codec, size } = samples[0]!;
  const cell: Cell = { kind, codec, size, medians: {}, ratios: {} };
  const byBroker = Map.groupBy(samples, ({ broker }) => broker);
  for (const [broker, rounds] of byBroker) {
    cell.medians[broker] = combine(rounds, median);
    const ratios = rounds.flatMap((theirs) => {
      const own = byBroker.get("samsa")?.find(({ round }) => round === theirs.round);
      return own === undefined || own === theirs ? [] : [{ rate: own.rate / theirs.rate, cpu: own.cpu / theirs.cpu }];
    });
    if (ratios.length > 0)
      cell.ratios[broker] = { ...combine(ratios, median), rateMax: Math.max(...ratios.map(({ rate }) => rate)) };
  }
  return cell;
}

function combine(all: readonly Figures[], mean: (values: number[]) => number): Figures {
  return { rate: mean(all.map(({ rate }) => rate)), cpu: mean(all.map(({ cpu }) => cpu)) };
}

export function formatFigures(figures: Figures | undefined): string {
  return figures === undefined ? "–" : `${figures.rate.toFixed(2)}; ${figures.cpu.toFixed(2)}`;
}

export function formatSummary({ brokers, cells, means, confirmed }: Summary, failures: readonly string[]): string {
  return [
    ...means.map(({ peer, rate, cpu }) => {
      const rates = cells.flatMap((cell) => cell.ratios[peer]?.rate ?? []);
      const range = `${Math.min(...rates).toFixed(2)} to ${Math.max(...rates).toFixed(2)}`;
      const slow = rates.filter((each) => each < cellRateMin).length;
      return `- Geometric mean: ${rate.toFixed(2)} × the throughput of ${titleOf(peer)}, at ${cpu.toFixed(2)} × its CPU. The cells have ${range} × its throughput, and ${slow} of ${rates.length} are below ${cellRateMin} ×.`;
    }),
    ...formatVerdicts(cells, confirmed),
    ...failures.map((text) => `- Failed: ${text}`),
    "",
    formatTable(brokers, cells),
  ].join("\n");
}

function formatVerdicts(cells: readonly Cell[], confirmed: readonly Cell[]): string[] {
  const listOf = (some: readonly Cell[]): string =>
    some.map((cell) => `${nameOf(cell)} (${cell.ratios.kafka?.rate.toFixed(2)} ×)`).join("; ") || "none";
  const open = cells.filter(
    (cell) => isWeak(cell, "kafka") && !confirmed.some((long) => nameOf(long) === nameOf(cell)),
  );
  const behind = `- Confirmed to be behind ${titleOf("kafka")}, of ${confirmed.length} with long rounds: ${listOf(confirmed.filter(isBehindKafka))}.`;
  return [
    ...(confirmed.length > 0 ? [behind] : []),
    ...(open.length > 0 ? [`- Below ${cellRateMin} × without long rounds: ${listOf(open)}.`] : []),
  ];
}

export function formatTable(brokers: readonly BrokerName[], cells: readonly Cell[]): string {
  const peers = brokers.filter((peer) => cells.some(({ ratios }) => peer in ratios));
  const titles = [...brokers.map(titleOf), ...peers.map((peer) => `× ${titleOf(peer)}`)];
  const rows = [
    ["million records/s; CPU-µs/record", ...titles],
    ["---", ...titles.map(() => "--:")],
    ...cells.map((cell) => [
      nameOf(cell),
      ...brokers.map((broker) => formatFigures(cell.medians[broker])),
      ...peers.map((peer) => formatFigures(cell.ratios[peer])),
    ]),
  ];
  return rows.map((row) => `| ${row.join(" | ")} |`).join("\n");
}
