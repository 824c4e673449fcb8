/** Ends the queries that pin no steps when one of their sources is known to be wrong. */

import { sleep } from "@samsa/env";
import type { EpochReadOptions } from "../../reads/views/common-epoch.ts";

/** A push query without changes fails after this time. */
const checkIntervalMs = 1000;

export async function* checked<Item>(
  rows: AsyncIterable<Item>,
  { checkResult }: EpochReadOptions,
): AsyncGenerator<Item> {
  await checkResult?.();
  yield* rows;
}

/** For a push query. */
export async function* whileRight<Item, Options extends EpochReadOptions>(
  run: (options: Options) => AsyncIterable<Item>,
  options: Options,
): AsyncGenerator<Item> {
  const { checkResult, kafka } = options;
  const ending = new AbortController();
  const signal = AbortSignal.any([options.signal, ending.signal]);
  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      await checkResult?.();
      await sleep(kafka.cluster.world.clock, checkIntervalMs, { signal, background: true });
    }
  };
  await checkResult?.();
  watch().catch((error: unknown) => ending.abort(error));
  try {
    yield* run({ ...options, signal });
  } catch (error) {
    if (!ending.signal.aborted) throw error;
  } finally {
    if (!ending.signal.aborted) ending.abort(null);
  }
  if (ending.signal.reason !== null) throw ending.signal.reason;
}
