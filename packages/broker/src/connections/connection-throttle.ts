/**
 * Holds one client to its quotas: what its requests use is counted, and while it is over a quota its connection is not
 * read. Its responses are sent all the same, with the throttle time (KIP-219).
 */

import type { Clock, Timer } from "@samsa/env";
import type { QuotaClient } from "@samsa/metadata/quotas";
import { apiKey, apis, type RequestHeader } from "@samsa/protocol";
import type { RequestQuota } from "../handlers/handler.ts";
import type { ClientQuotas } from "../quotas/client-quotas.ts";
import { isProduceApi } from "./waiting-requests.ts";

/** Requests between nodes, which are never throttled. */
const interNodeConnectionOptions: ReadonlySet<number> = new Set(
  apis.filter(({ clusterAction }) => clusterAction).map(({ key }) => key),
);

export class ConnectionThrottle {
  readonly #clock: Clock;
  readonly #quotas: ClientQuotas | undefined;
  readonly #changed: () => void;
  #untilMs = 0;
  #timer: Timer | undefined;

  /** `quotas`: undefined where no quotas apply. `changed` is called when throttling begins or ends. */
  constructor(clock: Clock, quotas: ClientQuotas | undefined, changed: () => void) {
    this.#clock = clock;
    this.#quotas = quotas;
    this.#changed = changed;
  }

  /** Whether the client is throttled now. */
  get isOn(): boolean {
    return this.#timer !== undefined;
  }

  /** Returns undefined if the request counts against no quota. */
  begin(user: string, header: RequestHeader, requestBytes: number): QuotaTrackedRequest | undefined {
    const quotas = this.#quotas;
    const clock = this.#clock;
    if (quotas === undefined || !quotas.isUsed || interNodeConnectionOptions.has(header.apiKey)) return undefined;
    const client = { user, clientId: header.clientId ?? "" };
    return new QuotaTrackedRequest({ throttle: this, clock, quotas, client, apiKey: header.apiKey, requestBytes });
  }

  /** Throttles the client for `throttleMs`, or longer if an earlier throttle time ends later. */
  hold(throttleMs: number): void {
    const untilMs = this.#clock.monotonicMs() + throttleMs;
    if (throttleMs <= 0 || untilMs <= this.#untilMs) return;
    this.#untilMs = untilMs;
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(throttleMs, () => {
      this.#timer = undefined;
      this.#changed();
    });
    this.#changed();
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}

interface Counting {
  readonly throttle: ConnectionThrottle;
  readonly clock: Clock;
  readonly quotas: ClientQuotas;
  readonly client: QuotaClient;
  readonly apiKey: number;
  readonly requestBytes: number;
}

export class QuotaTrackedRequest implements RequestQuota {
  readonly #counting: Counting;
  readonly #begunMs: number;
  /** The handler's time until its first wait; undefined before that. Time after a wait is not counted. */
  #workedMs: number | undefined;
  #laterWorkMs = 0;

  constructor(counting: Counting) {
    this.#counting = counting;
    this.#begunMs = counting.clock.monotonicMs();
  }

  /** The handler has returned to the event loop. */
  waits(): void {
    this.#workedMs ??= this.#counting.clock.monotonicMs() - this.#begunMs;
  }

  addWork(ms: number): void {
    this.#laterWorkMs += ms;
  }

  get fetchBytesMax(): number {
    const { quotas, client, clock } = this.#counting;
    return quotas.fetchBytesMax(client, clock.monotonicMs());
  }

  count(responseBytes: number, throttleTimeMs: number): number {
    const { throttle, quotas, client, clock } = this.#counting;
    const nowMs = clock.monotonicMs();
    const workMs = quotas.work(client, (this.#workedMs ?? nowMs - this.#begunMs) + this.#laterWorkMs, nowMs);
    const heldMs = Math.max(throttleTimeMs, workMs, this.#countBytes(responseBytes, nowMs));
    throttle.hold(heldMs);
    return heldMs;
  }

  #countBytes(responseBytes: number, nowMs: number): number {
    const { quotas, client, requestBytes, apiKey: key } = this.#counting;
    if (isProduceApi(key)) return quotas.produce(client, requestBytes, nowMs);
    return key === apiKey.FETCH || key === apiKey.READ_KEY ? quotas.fetch(client, responseBytes, nowMs) : 0;
  }
}
