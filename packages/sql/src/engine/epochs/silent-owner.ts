/**
 * Fails the requests to a view's server at once while it does not respond, and repeats one of them in the background.
 * Otherwise each write to a stored table would wait for its own timeout, and lose its fence meanwhile.
 */
import type { Clock } from "@samsa/env";

type Send = (signal: AbortSignal) => AsyncIterable<string>;

/** After this long without a request, the next one is sent, because its fallback can be costly. */
const silenceMsMax = 5000;

export class SilentOwner {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #timeout: { readonly endpoint: string; readonly error: unknown; readonly atMs: number } | undefined;
  #isProbing = false;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  async *request(endpoint: string, send: Send, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
    const timeout = this.#timeout;
    if (timeout?.endpoint !== endpoint || this.#clock.monotonicMs() - timeout.atMs > silenceMsMax)
      return yield* this.#send(endpoint, send, signal);
    if (!this.#isProbing) void this.#probe(endpoint, send);
    throw timeout.error;
  }

  async *#send(endpoint: string, send: Send, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
    try {
      for await (const line of send(signal)) {
        this.#timeout = undefined;
        yield line;
      }
    } catch (error) {
      this.#timeout = isTimeout(error) ? { endpoint, error, atMs: this.#clock.monotonicMs() } : undefined;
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
