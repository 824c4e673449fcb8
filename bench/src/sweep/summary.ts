/** The medians of a sweep's cells, Samsa's ratios to its peers, and the page that shows them. */
import { type BrokerName, titleOf } from "../broker-names.ts";
import { geometricMean, median } from "../report.ts";

/** `rate` is in million records a second, and `cpu` in µs for a record; or both are ratios. */
export type Figures = Readonly<Record<"rate" | "cpu", number>>;

export interface Sample extends Figures {
  readonly kind: string;
  readonly codec: string;
  readonly size: number;
  readonly broker: BrokerName;
  readonly round: number;
}

interface Cell extends Pick<Sample, "kind" | "codec" | "size"> {
  readonly medians: Partial<Record<BrokerName, Figures>>;
  /** Samsa's figure divided by the peer's in the same round, as the median of the rounds. */
  readonly ratios: Partial<Record<BrokerName, Figures>>;
}

export interface Summary {
  readonly brokers: readonly BrokerName[];
  readonly cells: readonly Cell[];
  /** The geometric means of the cells' ratios. */
  readonly means: readonly (Figures & { readonly peer: BrokerName })[];
  readonly missed: readonly string[];
}

const cellRateMin = 0.9;
const neededOfKafka: Figures = { rate: 1.2, cpu: 0.7 };

const nameOf = ({ kind, codec, size }: Cell | Sample): string => `${kind}, ${codec}, batches of ${size}`;

export function summarize(samples: readonly Sample[]): Summary {
  const brokers = [...new Set(samples.map(({ broker }) => broker))];
  const cells = Array.from(Map.groupBy(samples, nameOf).values(), cellOf);
  const means = brokers.flatMap((peer) => {
    const ratios = cells.flatMap((cell) => cell.ratios[peer] ?? []);
    return ratios.length === 0 ? [] : [{ peer, ...combine(ratios, geometricMean) }];
  });
  const missed = cells.flatMap((cell) =>
    brokers.flatMap((peer) => {
      const rate = cell.ratios[peer]?.rate ?? Number.NaN;
      return rate < cellRateMin ? [`${nameOf(cell)}: ${rate.toFixed(2)} × the throughput of ${titleOf(peer)}`] : [];
    }),
  );
  const { rate, cpu } = means.find(({ peer }) => peer === "kafka") ?? neededOfKafka;
  if (rate < neededOfKafka.rate) missed.push(`the mean throughput is below ${neededOfKafka.rate} × Kafka's`);
  if (cpu > neededOfKafka.cpu) missed.push(`the mean CPU is above ${neededOfKafka.cpu} × Kafka's`);
  return { brokers, cells, means, missed };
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
    if (ratios.length > 0) cell.ratios[broker] = combine(ratios, median);
  }
  return cell;
}

function combine(all: readonly Figures[], mean: (values: number[]) => number): Figures {
  return { rate: mean(all.map(({ rate }) => rate)), cpu: mean(all.map(({ cpu }) => cpu)) };
}

export function formatFigures(figures: Figures | undefined): string {
  return figures === undefined ? "–" : `${figures.rate.toFixed(2)}; ${figures.cpu.toFixed(2)}`;
}

export function formatSummary({ brokers, cells, means }: Summary, failures: readonly string[]): string {
  const peers = means.map(({ peer }) => peer);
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
  return [
    ...means.map(({ peer, rate, cpu }) => {
      const rates = cells.flatMap((cell) => cell.ratios[peer]?.rate ?? []);
      const range = `${Math.min(...rates).toFixed(2)} to ${Math.max(...rates).toFixed(2)}`;
      const slow = rates.filter((each) => each < cellRateMin).length;
      return `- Geometric mean: ${rate.toFixed(2)} × the throughput of ${titleOf(peer)}, at ${cpu.toFixed(2)} × its CPU. The cells have ${range} × its throughput, and ${slow} of ${rates.length} are below ${cellRateMin} ×.`;
    }),
    ...failures.map((text) => `- Failed: ${text}`),
    "",
    ...rows.map((row) => `| ${row.join(" | ")} |`),
  ].join("\n");
}
