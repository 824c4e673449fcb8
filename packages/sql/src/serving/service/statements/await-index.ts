/** CREATE INDEX and `samsa wait` return when reads use the index. */

import { Deadline } from "@samsa/client/internals";
import type { World } from "@samsa/env";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import { waitTimeoutOf } from "../../../language/settings/settings.ts";
import type { QueryForwarder } from "../../reads/pull/forward-query.ts";
import { RemoteView } from "../../reads/views/remote-view.ts";
import type { Session } from "../engine.ts";

interface IndexWaitContext {
  readonly world: Pick<World, "clock">;
  readonly session: Session;
  readonly signal?: AbortSignal | undefined;
  readonly forwardQuery?: QueryForwarder | undefined;
}

const pollIntervalMs = 50;

/** Returns a notice if the wait has timed out. */
export async function awaitIndex(
  id: number,
  queries: () => readonly TrackedQuery[],
  { world, session, forwardQuery, signal }: IndexWaitContext,
): Promise<string[]> {
  const deadline = new Deadline(world.clock, waitTimeoutOf(session.properties), signal);
  if (await awaitIndexUntil(id, queries, deadline, forwardQuery)) return [];
  return ["The index is still being built. Reads use it when it is complete."];
}

/** Returns false at the deadline. A view that is not running builds its indexes when it is, so it is not awaited. */
export async function awaitIndexUntil(
  id: number,
  queries: () => readonly TrackedQuery[],
  deadline: Deadline,
  forwardQuery: QueryForwarder | undefined,
): Promise<boolean> {
  const { signal = new AbortController().signal } = deadline.remaining;
  for (; !deadline.hasEnded; await deadline.sleep(pollIntervalMs)) {
    const running = queries().find(({ view }) => view?.indexes.some((index) => index.id === id));
    const step = running?.view?.steps.at(-1)?.step;
    if (running?.view === undefined || step === undefined || running.state !== "RUNNING") return true;
    const ready =
      running.view.task?.circuit.result?.indexes.readyAt(step) ??
      (await RemoteView.of(running.view, step, forwardQuery, signal)
        ?.fetchReadyIndexes()
        .catch(() => undefined));
    if (ready?.includes(id) ?? true) return true;
  }
  return false;
}
