/** Lets all pages of a login share an expensive request. The longer it takes, the longer its result is reused. */
import type { ConsoleContext } from "../context.ts";

/** The cluster is busy with it for at most a fifth of the time. */
const reuseFactor = 4;
const reuseMsMin = 1500;

type Reading<Result> = (context: ConsoleContext) => Promise<Result>;

export function cacheRecentResult<Result>(
  read: Reading<Result>,
  { reuseMsMax = 30_000 } = {},
): Reading<Result> & { forget(context: ConsoleContext): void } {
  const latest = new WeakMap<ConsoleContext, { readonly result: Promise<Result>; untilMs: number }>();
  const cached: Reading<Result> = (context) => {
    const { clock } = context;
    const startMs = clock.monotonicMs();
    const known = latest.get(context);
    if (known !== undefined && startMs < known.untilMs) return known.result;
    const reading = { result: read(context), untilMs: Number.POSITIVE_INFINITY };
    latest.set(context, reading);
    reading.result.then(
      () => {
        const endMs = clock.monotonicMs();
        reading.untilMs = endMs + Math.min(reuseMsMax, Math.max(reuseMsMin, (endMs - startMs) * reuseFactor));
      },
      () => latest.delete(context),
    );
    return reading.result;
  };
  return Object.assign(cached, { forget: (context: ConsoleContext) => latest.delete(context) });
}
