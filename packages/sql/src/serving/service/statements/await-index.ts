/** Waits until a new index of a view or stored table is built, here or at its owner, so that reads use it. */

import type { Deadline } from "@samsa/client/internals";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import type { QueryForwarder } from "../../reads/pull/forward-query.ts";
import { RemoteView } from "../../reads/views/remote-view.ts";

const pollIntervalMs = 50;

/** Returns false at the deadline. A view that is not running builds its indexes when it is, so it is not awaited. */
export async function awaitIndex(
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
