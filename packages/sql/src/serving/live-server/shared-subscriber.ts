/** Equal queries of a user that take one view row by row share one subscriber, and so its rows. */
import type { LiveResult } from "../../live-client/protocol.ts";
import type { ResultListener } from "./rerun-query.ts";
import type { Subscription } from "./subscription.ts";

export class SharedSubscriber {
  readonly #listeners = new Set<ResultListener & Pick<Subscription, "fail">>();
  readonly #ending = new AbortController();
  readonly #onEnd: () => void;
  /** Undefined while the rows are loaded, also again. */
  #last: LiveResult | undefined;

  /** `follow` rejects when its signal aborts. */
  constructor(follow: (listener: ResultListener, signal: AbortSignal) => Promise<never>, onEnd: () => void) {
    this.#onEnd = onEnd;
    const listener: ResultListener = {
      publish: (result) => {
        this.#last = result;
        for (const each of this.#listeners) each.publish(result);
      },
      hold: () => {
        this.#last = undefined;
        for (const each of this.#listeners) each.hold();
      },
    };
    follow(listener, this.#ending.signal).catch((error: unknown) => this.#end(error));
  }

  /** The query ends with its last subscription. */
  subscribe({ publish, hold }: ResultListener): Subscription {
    const failure = Promise.withResolvers<never>();
    const fail = (error: unknown): void => {
      if (!this.#listeners.delete(listener)) return;
      if (this.#listeners.size === 0) this.#end(error);
      hold();
      failure.reject(error);
    };
    const listener = { publish, hold, fail };
    this.#listeners.add(listener);
    if (this.#last !== undefined) publish(this.#last);
    return { failure, fail };
  }

  #end(error: unknown): void {
    if (this.#ending.signal.aborted) return;
    this.#onEnd();
    this.#ending.abort(error);
    for (const listener of [...this.#listeners]) listener.fail(error);
  }
}
