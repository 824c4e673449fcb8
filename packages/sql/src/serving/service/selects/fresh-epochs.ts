/**
 * Serves a live client's `caughtUp`, which waits until its results include everything that is committed now. This file
 * waits until the sources are that *fresh*, and returns the epoch that the client's results must reach.
 */
import { Deadline } from "@samsa/client/internals";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { awaitFresh } from "../../reads/views/fresh-reads.ts";
import type { SqlServiceState } from "../service-state.ts";

/** Returns null without sources. Rejects if the sources do not become fresh in time. */
export async function awaitFreshEpoch(
  sources: readonly DataSource[],
  { epochs, queries, kafka }: SqlServiceState,
  signal: AbortSignal,
): Promise<number | null> {
  if (sources.length === 0) return null;
  const deadline = new Deadline(kafka.cluster.world.clock, waitTimeoutOf(new Map()), signal);
  await awaitFresh(sources, { epochs, queries, deadline });
  const views = sources.flatMap((source) => epochs.viewOf(source) ?? []);
  const steps = views.length === sources.length ? epochs.commonSteps(views) : undefined;
  // The newest epoch is fresh too, but can cost the wait for a further step.
  return steps ? Math.max(...steps.map(({ epoch }) => epoch)) : (epochs.log.recent.at(-1)?.number ?? null);
}
