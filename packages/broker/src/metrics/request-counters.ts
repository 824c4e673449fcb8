/**
 * Request statistics of a node by API: the number by version, errors, and durations.
 *
 * Reading the clock costs more than all other counting together, so only some of the requests are timed: the first ones
 * of each API, and then one in sixteen.
 */
import { errorCode } from "@samsa/protocol";
import { DurationHistogram } from "./duration-histogram.ts";

/** The first requests of each API are all timed. */
const timedAtFirst = 256;
const timedEach = 16;

export class RequestCounters {
  readonly #byApi = new Map<string, ApiCounters>();

  /** `whole`: counters that include these, as FETCH includes FETCH_CONSUMER and FETCH_FOLLOWER. */
  of(api: string, whole?: ApiCounters): ApiCounters {
    let counters = this.#byApi.get(api);
    if (counters === undefined) {
      counters = new ApiCounters(whole);
      this.#byApi.set(api, counters);
    }
    return counters;
  }

  /** All counters that were used so far. */
  all(): IterableIterator<[string, ApiCounters]> {
    return this.#byApi.entries();
  }
}

export class ApiCounters {
  /** By version. */
  readonly requests: number[] = [];
  /** By error code plus one, as the lowest code is -1. */
  readonly errors: number[] = [];
  readonly times = new RequestPhaseTimes();
  readonly #whole: ApiCounters | undefined;
  #begun = 0;

  constructor(whole?: ApiCounters) {
    this.#whole = whole;
  }

  /** Counts a request; returns whether it is timed. */
  begins(): boolean {
    const order = this.#begun++;
    return order < timedAtFirst || order % timedEach === 0;
  }

  responded(version: number): void {
    this.requests[version] = (this.requests[version] ?? 0) + 1;
    this.#whole?.responded(version);
  }

  timed(timer: RequestTimer, nowMs: number): void {
    timer.sent(this.times, nowMs);
    this.#whole?.timed(timer, nowMs);
  }

  /** Counts each error code in the response; a response without any counts as a success. */
  countErrors(response: unknown): void {
    if (!this.#countErrorsIn(response)) this.#countError(errorCode.NONE);
  }

  #countError(code: number): void {
    this.errors[code + 1] = (this.errors[code + 1] ?? 0) + 1;
    if (this.#whole !== undefined) this.#whole.#countError(code);
  }

  /** Returns whether there was an error. Skips records and lists of plain values. */
  #countErrorsIn(value: unknown): boolean {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false;
    let hasSome = false;
    if (Array.isArray(value)) {
      for (const item of value) {
        if (typeof item !== "object" || ArrayBuffer.isView(item)) break;
        if (this.#countErrorsIn(item)) hasSome = true;
      }
      return hasSome;
    }
    const fields = value as Readonly<Record<string, unknown>>;
    for (const name in fields) {
      const field = fields[name];
      if (name === "errorCode" && typeof field === "number") {
        this.#countError(field);
        hasSome = true;
      } else if (typeof field === "object" && this.#countErrorsIn(field)) hasSome = true;
    }
    return hasSome;
  }
}

/** The phases of a request's time, as in Kafka. */
export class RequestPhaseTimes {
  /** From the request's arrival until the response was sent. */
  readonly total = new DurationHistogram();
  /** The wait behind other requests. */
  readonly queue = new DurationHistogram();
  /** The node's own processing. */
  readonly local = new DurationHistogram();
  /** The wait for something else than the node: new records, replicas, members of a group. */
  readonly remote = new DurationHistogram();
  /** The wait of the response behind those to earlier requests. */
  readonly responseQueue = new DurationHistogram();
  readonly send = new DurationHistogram();
  readonly throttle = new DurationHistogram();
}

/** One timed request. All times are `Clock.monotonicMs`. */
export class RequestTimer {
  readonly #arrivedMs: number;
  readonly #begunMs: number;
  #waitsMs: number | undefined;
  #respondedMs = 0;
  #sendsMs = 0;
  throttleMs = 0;

  constructor(arrivedMs: number, begunMs: number) {
    this.#arrivedMs = arrivedMs;
    this.#begunMs = begunMs;
  }

  /** The node's own work is done; from now on the request waits for something else. */
  waits(nowMs: number): void {
    this.#waitsMs ??= nowMs;
  }

  responded(nowMs: number): void {
    this.#respondedMs = nowMs;
  }

  sends(nowMs: number): void {
    this.#sendsMs = nowMs;
  }

  /** The response was sent. */
  sent(times: RequestPhaseTimes, nowMs: number): void {
    const waitsMs = this.#waitsMs ?? this.#respondedMs;
    times.total.add(nowMs - this.#arrivedMs);
    times.queue.add(this.#begunMs - this.#arrivedMs);
    times.local.add(waitsMs - this.#begunMs);
    times.remote.add(this.#respondedMs - waitsMs);
    times.responseQueue.add(this.#sendsMs - this.#respondedMs);
    times.send.add(nowMs - this.#sendsMs);
    times.throttle.add(this.throttleMs);
  }
}
