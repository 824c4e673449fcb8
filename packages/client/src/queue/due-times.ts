/** The due times of a recurring job. The library only computes them, and reads no clock. */
import { messageOf } from "@samsa/env";
import { importClientModule } from "../import-client-module.ts";
import { KafkaError } from "../kafka-error.ts";

export interface DueTimes {
  /** The first due time after this one; infinite if there is none. */
  after(timeMs: number): number;
  /** The last due time up to this one, if there is one. */
  upTo(timeMs: number): number | undefined;
}

// biome-ignore lint/style/noRestrictedGlobals: the library takes times as dates.
const dateOf = (timeMs: number) => new Date(timeMs);

export const formatDueTime = (timeMs: number): string => dateOf(timeMs).toISOString();

/** Rejects with BAD_OPTION. `what` names the job. */
export async function parseDueTimes(what: string, cron: string, timeZone: string, nowMs: number): Promise<DueTimes> {
  const { Cron } = await importClientModule(() => import("croner"));
  const invalid = (reason: string): KafkaError => new KafkaError("BAD_OPTION", `${what} ${reason}`);
  try {
    new Intl.DateTimeFormat("en", { timeZone });
  } catch {
    throw invalid(`has the unknown time zone ${JSON.stringify(timeZone)}; expected a name such as Europe/Oslo`);
  }
  // The library would take it for a single date.
  if (cron.includes(":"))
    throw invalid(`has the time ${JSON.stringify(cron)}; expected an expression such as "30 2 * * *"`);
  let times: DueTimes;
  let firstMs: number;
  try {
    const pattern = new Cron(cron, {
      timezone: timeZone,
      // With this rule, a list of hours such as 2,14 also runs once on the days when the clocks change.
      fixedTimeRule: "no-wildcard",
      mode: "5-or-6-parts",
      // A step can start at a number, as in 0/5.
      sloppyRanges: true,
    });
    times = {
      after: (timeMs) => pattern.nextRun(dateOf(timeMs))?.getTime() ?? Number.POSITIVE_INFINITY,
      upTo: (timeMs) => pattern.previousRuns(1, dateOf(Math.floor(timeMs / 1000) * 1000 + 1000))[0]?.getTime(),
    };
    firstMs = times.after(nowMs);
  } catch (error) {
    throw invalid(`has the invalid expression ${JSON.stringify(cron)}: ${messageOf(error)}`);
  }
  if (firstMs === Number.POSITIVE_INFINITY) throw invalid(`is never due with ${JSON.stringify(cron)}`);
  return times;
}
