/**
 * Fails a query when one of its sources is known to be wrong, which the caller's `checkResult` reports by throwing. A
 * one-off query is checked before its first row, and a push query (EMIT CHANGES) repeatedly. This file is for the
 * queries that do not hold their views at fixed steps.
 */

import { sleep } from "@samsa/env";
import type { EpochReadOptions } from "../../reads/views/common-epoch.ts";

/** The time between two checks of a push query. */
const checkIntervalMs = 1000;

export async function* checked<Item>(
  rows: AsyncIterable<Item>,
  { checkResult }: EpochReadOptions,
): AsyncGenerator<Item> {
  await checkResult?.();
  yield* rows;
}

/** Runs a push query, and aborts it with the error of the first check that fails. */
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
