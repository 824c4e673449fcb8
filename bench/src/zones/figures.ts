/** The rows of `npm run bench -- zones`. */
import type { BenchmarkRow } from "../rows.ts";

const rowsWithLimits = {
  throughput: {
    work: "1 KB records to one partition, acks=all",
    unit: "MB/s",
    higherIsBetter: true,
    ratio: { needed: 2, aim: 2 },
  },
  acknowledgement: { work: "a single record to its acknowledgement", unit: "ms" },
  followerConsumer: { work: "a single record to a consumer of a follower", unit: "ms", own: { needed: 150, aim: 60 } },
  forgottenPause: { work: "pause after forgotten connections", unit: "s", own: { needed: 8, aim: 3 } },
  cutOffPause: { work: "pause while a leader is cut off for 20 s", unit: "s", own: { needed: 15, aim: 5 } },
} satisfies Readonly<Record<string, BenchmarkRow>>;

/** The limits apply to this distance. */
const limitedRoundTripMs = 30;

export type ZoneFigures = Readonly<Record<keyof typeof rowsWithLimits, number>>;

export function zoneRowName(figure: string, roundTripMs: number): string {
  return `${figure}${roundTripMs}`;
}

export function zoneRows(roundTripsMs: readonly number[]): Record<string, BenchmarkRow> {
  const entries = roundTripsMs.flatMap((roundTripMs) =>
    Object.entries<BenchmarkRow>(rowsWithLimits).map(([figure, row]) => {
      const { own: _own, ratio: _ratio, ...withoutLimits } = row;
      const shown = roundTripMs === limitedRoundTripMs ? row : withoutLimits;
      return [zoneRowName(figure, roundTripMs), { ...shown, work: `${roundTripMs} ms apart: ${row.work}` }] as const;
    }),
  );
  return Object.fromEntries(entries);
}
