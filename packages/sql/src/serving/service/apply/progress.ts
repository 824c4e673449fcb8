/** Reports every five seconds which view or table `samsa sql apply` waits for, and how far that has come. */

import { sleep } from "@samsa/env";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import { progressLines } from "../../../engine/running/view-statistics.ts";
import { explainWait, type FreshContext } from "../../reads/views/fresh-reads.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";
import type { ApplyEvent } from "./changes.ts";

interface ProgressContext extends Pick<FreshContext, "epochs"> {
  readonly state: CatalogueAndQueries;
}

const intervalMs = 5000;

export async function* reportProgress<Result>(
  work: Promise<Result>,
  name: string,
  context: ProgressContext,
): AsyncGenerator<ApplyEvent, Result> {
  const ended = new AbortController();
  void Promise.allSettled([work]).then(() => ended.abort());
  for (;;) {
    await sleep(context.epochs.kafka.cluster.world.clock, intervalMs, ended);
    if (ended.signal.aborted) return await work;
    yield { progress: [`Waiting for ${defaultSpelling(name)}`, ...(await detailsOf(name, context))].join("; ") };
  }
}

async function detailsOf(name: string, { state, epochs }: ProgressContext): Promise<string[]> {
  const { current, next } = versionsOfView(name, state.catalogue);
  const copy = state.tables?.copies.get(state.catalogue.sources.get(name)?.stored?.id ?? "");
  const running = copy ?? state.queries.get((next ?? current)?.id ?? "");
  if (running === undefined) return [];
  const lines = await progressLines(running, epochs.kafka).catch(() => []);
  const reason =
    running.view && !next
      ? explainWait([running.view], epochs, (view) => view === running.view)
      : running.failure?.reason;
  return [...lines, ...(reason === undefined ? [] : [reason])];
}
