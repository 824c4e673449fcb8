/** A subscription to a live query on a server. It ends at a failure, or when its user may no longer read a source. */

import assert from "node:assert";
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

/** The subscriptions that share one running query. A subscription that joins later gets the last result at once. */
export class Subscriptions {
  readonly #listeners = new Set<ResultListener & Pick<Subscription, "fail">>();
  readonly #onEnd: (error: unknown) => void;
  #state: "running" | "ended" = "running";
  #last: LiveResult | undefined;

  /** `onEnd` is called once, when the query fails or its last subscription ends. */
  constructor(onEnd: (error: unknown) => void) {
    this.#onEnd = onEnd;
  }

  add({ publish, leaveFrontier }: ResultListener): Subscription {
    assert(this.#state !== "ended", "a query that has ended is no longer shared");
    const failure = Promise.withResolvers<never>();
    const fail = (error: unknown): void => {
      if (!this.#listeners.delete(listener)) return;
      if (this.#listeners.size === 0) this.end(error);
      leaveFrontier();
      failure.reject(error);
    };
    const listener = { publish, leaveFrontier, fail };
    this.#listeners.add(listener);
    if (this.#last !== undefined) publish(this.#last);
    return { failure, fail };
  }

  publish(result: LiveResult): void {
    this.#last = result;
    for (const listener of this.#listeners) listener.publish(result);
  }

  /** Called when the query loads its rows again. A subscription that joins meanwhile waits for the new rows. */
  leaveFrontier(): void {
    this.#last = undefined;
    for (const listener of this.#listeners) listener.leaveFrontier();
  }

  end(error: unknown): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#onEnd(error);
    for (const listener of this.#listeners) listener.fail(error);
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
