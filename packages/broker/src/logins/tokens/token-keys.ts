/**
 * The keys that verify tokens, reloaded periodically.
 *
 * If loading fails, the old ones stay in effect. A token may name an unknown key because its issuer has a new one: then
 * the keys are reloaded at once, but at most every `jwksReloadIntervalMsMin`, as any client can name unknown keys.
 */
import { backoffMs, type Clock, type Logger, messageOf, type Timer } from "@samsa/env";
import type { JwksEndpoint } from "@samsa/metadata/configuration";
import { jwksReloadIntervalMsMin } from "../../limits.ts";

/** Rejects with the reason. Has a timeout. */
export type JwksLoader = (endpoint: JwksEndpoint) => Promise<string>;

export interface JwksKeyCacheOptions<Keys> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly endpoint: JwksEndpoint;
  readonly read: JwksLoader;
  readonly parse: (text: string) => Keys | Promise<Keys>;
}

export class JwksKeyCache<Keys> {
  readonly #options: JwksKeyCacheOptions<Keys>;
  #keys: Keys | undefined;
  #reading: Promise<void> | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: JwksKeyCacheOptions<Keys>) {
    this.#options = options;
    void this.#read();
  }

  /** Undefined until they were loaded once. */
  async current(): Promise<Keys | undefined> {
    if (this.#keys === undefined) await this.#reading;
    return this.#keys;
  }

  /** Reloads the keys after a token that none of the current ones has signed. */
  async renewed(): Promise<Keys | undefined> {
    const isDue = this.#options.clock.monotonicMs() - this.#readMs >= jwksReloadIntervalMsMin;
    await (isDue ? this.#read() : this.#reading);
    return this.#keys;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #read(): Promise<void> {
    this.#reading ??= this.#readOnce().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #readOnce(): Promise<void> {
    const { clock, endpoint, read, parse } = this.#options;
    this.#timer?.cancel();
    this.#readMs = clock.monotonicMs();
    let waitMs = endpoint.refreshMs;
    try {
      this.#keys = await parse(await read(endpoint));
      if (this.#failures > 0) this.#options.logger.info("The keys that verify tokens were reloaded successfully");
      this.#failures = 0;
    } catch (error) {
      waitMs = backoffMs({ min: endpoint.retryBackoffMs, max: endpoint.retryBackoffMsMax }, this.#failures);
      this.#failures++;
      if (this.#failures === 1 && !this.#isClosed) this.#logFailure(error);
    }
    if (this.#isClosed) return;
    this.#timer = clock.setTimer(waitMs, () => void this.#read(), { background: true });
  }

  /** Logs only the first failure until loading succeeds again. */
  #logFailure(error: unknown): void {
    const reason = messageOf(error);
    const meanwhile = this.#keys === undefined ? "OAUTHBEARER logins fail" : "the previous ones stay in effect";
    this.#options.logger.warn(
      `The keys that verify tokens could not be loaded; ${meanwhile} until that succeeds: ${reason}`,
    );
  }
}
