/**
 * A circuit breaker for the requests that a server forwards to the owner of a view. After a timeout, further requests
 * fail at once, and one request is repeated in the background as a probe. Otherwise each write to a stored table would
 * wait for its own timeout, and lose its fence meanwhile.
 *
 *     responding ── a request times out ─▶ silent ── any response, or another error ─▶ responding
 */
import type { Clock } from "@samsa/env";

type Send = (signal: AbortSignal) => AsyncIterable<string>;

type OwnerState =
  | { readonly name: "responding" }
  | { readonly name: "silent"; readonly endpoint: string; readonly error: unknown; readonly atMs: number };

const responding: OwnerState = { name: "responding" };
/** A timeout that is older than this no longer blocks requests, because their fallback can be costly. */
const silenceMsMax = 5000;

export class SilentOwner {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #state: OwnerState = responding;
  /** A probe can outlast the state in which it began. */
  #isProbing = false;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  async *request(endpoint: string, send: Send, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
    const state = this.#state;
    if (
      state.name === "responding" ||
      state.endpoint !== endpoint ||
      this.#clock.monotonicMs() - state.atMs > silenceMsMax
    )
      return yield* this.#send(endpoint, send, signal);
    if (!this.#isProbing) void this.#probe(endpoint, send);
    throw state.error;
  }

  async *#send(endpoint: string, send: Send, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
    try {
      for await (const line of send(signal)) {
        this.#state = responding;
        yield line;
      }
    } catch (error) {
      this.#state = isTimeout(error)
        ? { name: "silent", endpoint, error, atMs: this.#clock.monotonicMs() }
        : responding;
      throw error;
    }
  }

  async #probe(endpoint: string, send: Send): Promise<void> {
    this.#isProbing = true;
    const lines = this.#send(endpoint, send, new AbortController().signal);
    await lines
      .next()
      .then(() => lines.return())
      .catch(() => {});
    this.#isProbing = false;
  }
}

function isTimeout(error: unknown): boolean {
  return Error.isError(error) && (("code" in error && error.code === "ETIMEDOUT") || isTimeout(error.cause));
}
