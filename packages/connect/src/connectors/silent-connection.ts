/** Ends the wait for a database whose connection has gone silent. A fixed timeout would also end long statements. */
import type { Clock } from "@samsa/env";

/** For connections on which the other side responds at once, or sends heartbeats. */
export const silenceMsMax = 120_000;
export const probeIntervalMs = 30_000;
/** A probe can also fall between two statements, or meet a response on its way. */
const failedProbesMax = silenceMsMax / probeIntervalMs;

export const silentConnectionError = (system: string): Error =>
  new Error(`${system} has not responded for ${silenceMsMax / 1000} s, so the connection is closed.`);

export interface SilenceProbe {
  readonly system: string;
  readonly clock: Clock;
  /** Asks on a new connection whether the server is still executing the request. */
  isExecuting(): Promise<boolean>;
  close(): void;
}

export function rejectIfSilent<Result>(request: Promise<Result>, probe: SilenceProbe | undefined): Promise<Result> {
  if (probe === undefined) return request;
  const { promise, resolve, reject } = Promise.withResolvers<Result>();
  let failedProbes = 0;
  const check = (): void => {
    // A probe counts as failed until it responds, because it can hang, too.
    if (++failedProbes >= failedProbesMax) {
      reject(silentConnectionError(probe.system));
      probe.close();
      return;
    }
    timer = probe.clock.setTimer(probeIntervalMs, check);
    probe.isExecuting().then(
      (isExecuting) => {
        if (isExecuting) failedProbes = 0;
      },
      () => {},
    );
  };
  let timer = probe.clock.setTimer(probeIntervalMs, check);
  request.then(resolve, reject);
  return promise.finally(() => timer.cancel());
}

/** Only the wait for an item counts, not the time that the reader needs for it. */
export function rejectEachIfSilent<Item>(
  items: AsyncIterable<Item>,
  probe: SilenceProbe | undefined,
): AsyncIterable<Item> {
  const iterator = items[Symbol.asyncIterator]();
  return {
    [Symbol.asyncIterator]: () => ({
      next: () => rejectIfSilent(iterator.next(), probe),
      return: async () => (await iterator.return?.()) ?? { done: true, value: undefined },
    }),
  };
}
