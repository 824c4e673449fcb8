/** The warm-up and the rounds of `clients`, `queues`, `keys` and `fetches`. */
import { inTurns } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { geometricMean, type Rounds } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import { warmUp } from "../warm-up.ts";

export interface Cost {
  /** In the unit of the rows. */
  readonly amount: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

export interface Participant {
  readonly key: string;
  /** The size of a step of the warm-up, as a share of a round. */
  readonly warmUpShare: number;
  /** Does that share of each work of a round, and resolves with the costs by the name of the work. */
  takeTurn(share: number): Promise<ReadonlyMap<string, Cost>>;
}

const shortShare = 0.1;

/** `isShort`: one small round without a warm-up, which only shows that the benchmark works. */
export async function measureInTurns(participants: readonly Participant[], isShort: boolean): Promise<Rounds> {
  for (const participant of isShort ? [] : participants)
    await warmUp(participant.key, async () => {
      const costs = [...(await participant.takeTurn(participant.warmUpShare)).values()];
      // A small step can take less than one tick of CPU time.
      return geometricMean(costs.map(cpuUsOf).filter((cpu) => cpu > 0));
    });
  const rounds = Array.from({ length: isShort ? 1 : 3 }, () => new Map<string, Measurements>());
  for (const [round, participant] of inTurns(participants, rounds.length)) {
    const figures: Measurements = new Map();
    for (const [work, cost] of await participant.takeTurn(isShort ? shortShare : 1))
      figures.set(`rate ${work}`, cost.amount / cost.seconds).set(`cpu ${work}`, cpuUsOf(cost));
    rounds[round]!.set(participant.key, figures);
    console.log(`round ${round + 1}: ${participant.key}`);
  }
  return rounds;
}

function cpuUsOf({ cpuSeconds, amount }: Cost): number {
  return (cpuSeconds * 1e6) / amount;
}

/** The rates of all works, and then their CPU. */
export function rowsOf(rounds: Rounds, units: { rate: string; cpu: string }): Record<string, BenchmarkRow> {
  const [figures] = rounds[0]!.values();
  const works = [...figures!.keys()].filter((name) => name.startsWith("rate ")).map((name) => name.slice(5));
  return Object.fromEntries([
    ...works.map((work) => [`rate ${work}`, { work, unit: units.rate, higherIsBetter: true }]),
    ...works.map((work) => [`cpu ${work}`, { work, unit: units.cpu }]),
  ]);
}

/** The same rounds, with that participant in the column of Samsa. */
export function asSamsa(rounds: Rounds, key: string): Rounds {
  return rounds.map((round) => new Map(round).set("samsa", round.get(key)!));
}
