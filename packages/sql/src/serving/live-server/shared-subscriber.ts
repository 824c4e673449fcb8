/**
 * Lets a user's equal live queries share one `Subscriber`, which keeps the rows of a query that only filters and sorts
 * one view. A subscription that joins later gets the current result at once.
 */
import assert from "node:assert";
import type { LiveResult } from "../../live-client/protocol.ts";
import { type ResultListener, type Subscription, Subscriptions } from "./subscription.ts";

/** The query is `loading` again when deletions have left too few rows to fill its LIMIT. */
type State = { readonly name: "loading" | "ended" } | { readonly name: "current"; readonly result: LiveResult };

export class SharedSubscriber {
  readonly #subscriptions = new Subscriptions((error) => this.#end(error));
  readonly #ending = new AbortController();
  readonly #onEnd: () => void;
  #state: State = { name: "loading" };

  /** `follow` rejects when its signal aborts. */
  constructor(follow: (listener: ResultListener, signal: AbortSignal) => Promise<never>, onEnd: () => void) {
    this.#onEnd = onEnd;
    const listener: ResultListener = {
      publish: (result) => {
        if (this.#state.name !== "ended") this.#state = { name: "current", result };
        for (const each of this.#subscriptions.listeners) each.publish(result);
      },
      leaveFrontier: () => {
        if (this.#state.name !== "ended") this.#state = { name: "loading" };
        for (const each of this.#subscriptions.listeners) each.leaveFrontier();
      },
    };
    follow(listener, this.#ending.signal).catch((error: unknown) => this.#end(error));
  }

  /** The query ends with its last subscription. */
  subscribe(listener: ResultListener): Subscription {
    assert(this.#state.name !== "ended", "a query that has ended is no longer shared");
    return this.#subscriptions.add(listener, this.#state.name === "current" ? this.#state.result : undefined);
  }

  #end(error: unknown): void {
    if (this.#state.name === "ended") return;
    this.#state = { name: "ended" };
    this.#onEnd();
    this.#ending.abort(error);
    for (const listener of [...this.#subscriptions.listeners]) listener.fail(error);
  }
}
