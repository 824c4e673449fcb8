/** A subscription to a live query on a server. It ends at a failure, or when its user may no longer read a source. */

import type { DataSource } from "../../language/sources/source.ts";
import type { LiveResult } from "../../live-client/protocol.ts";
import type { QueryMemory } from "../reads/query-memory.ts";
import type { EpochReadOptions } from "../reads/views/common-epoch.ts";

export interface FollowOptions extends Omit<EpochReadOptions, "memory"> {
  readonly queryMemory: QueryMemory;
  /** Rejects if the user may no longer read the topic. Undefined without authentication. */
  readonly authorize: ((topic: string) => Promise<void>) | undefined;
}

export interface Subscription {
  readonly failure: { readonly promise: Promise<never> };
  /** Ends the subscription, and rejects `failure`. */
  fail(error: unknown): void;
}

export interface ResultListener {
  readonly publish: (result: LiveResult) => void;
  /** The last rows can be outdated after the next step, because the query ends or loads its rows again. */
  readonly leaveFrontier: () => void;
}

/** The subscriptions that share one running query. */
export class Subscriptions {
  readonly listeners: Set<ResultListener & Pick<Subscription, "fail">> = new Set();
  readonly #onLastEnd: (error: unknown) => void;

  constructor(onLastEnd: (error: unknown) => void) {
    this.#onLastEnd = onLastEnd;
  }

  add({ publish, leaveFrontier }: ResultListener, last: LiveResult | undefined): Subscription {
    const failure = Promise.withResolvers<never>();
    const fail = (error: unknown): void => {
      if (!this.listeners.delete(listener)) return;
      if (this.listeners.size === 0) this.#onLastEnd(error);
      leaveFrontier();
      failure.reject(error);
    };
    const listener = { publish, leaveFrontier, fail };
    this.listeners.add(listener);
    if (last !== undefined) publish(last);
    return { failure, fail };
  }
}

export const liveRowsMax = 10_000;
const authorizationIntervalMs = 3000;

/** Rejects when `signal` aborts, when a permission is missing, and when the subscription fails. */
export async function runSubscription(
  sources: readonly DataSource[],
  { signal, authorize, kafka }: FollowOptions,
  subscribe: () => Subscription,
): Promise<never> {
  const authorizeAll = async (): Promise<unknown> => Promise.all(sources.map(({ topic }) => authorize?.(topic)));
  await authorizeAll();
  signal.throwIfAborted();
  const subscription = subscribe();
  const stop = (): void => subscription.fail(signal.reason);
  const { clock } = kafka.cluster.world;
  const check = (): void => {
    timer = clock.setTimer(authorizationIntervalMs, check);
    authorizeAll().catch((error: unknown) => subscription.fail(error));
  };
  let timer = authorize && clock.setTimer(authorizationIntervalMs, check);
  // A listener that gets its first rows at once may already have aborted the signal.
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  try {
    return await subscription.failure.promise;
  } finally {
    timer?.cancel();
    signal.removeEventListener("abort", stop);
  }
}
