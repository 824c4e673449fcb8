/**
 * The current and past faults between clients and brokers: a partition, group or transactional id is refused for a
 * while, a response is lost or late, a login is refused, or a broker hangs.
 *
 * Invariant: `faults` contains every fault, so a client that was delayed without one of them has a bug.
 */
import type { Logger } from "@samsa/env";
import { type ErrorName, errorCode } from "@samsa/protocol";
import type { RefusableName } from "./refusable-apis.ts";

export interface Refusal {
  readonly apis: readonly RefusableName[];
  /**
   * A partition (`orders-1`), a topic, a group or a transactional id; a `*` at the end matches every name with that
   * prefix.
   */
  readonly item: string;
  readonly error: ErrorName;
  readonly forMs: number;
  /** The most requests to refuse. */
  readonly times?: number;
  /** The broker processes the request, and only the response has the error. */
  readonly isAfterWork?: boolean;
}

/**
 * What happens to a response. `throttledMs`: it indicates that the client is throttled, and the broker does not read
 * from the connection for that time.
 */
export type ResponseFault = "given" | "lost" | { readonly lateMs: number } | { readonly throttledMs: number };

export interface InjectedFault {
  /** The refused item, or a broker's host. */
  readonly item: string;
  readonly fromMs: number;
  untilMs: number;
}

interface Active extends Refusal {
  readonly untilMs: number;
  readonly fault: InjectedFault;
  timesLeft: number;
}

interface ResponseAtRisk {
  readonly api: RefusableName;
  readonly fault: ResponseFault;
}

export class Refusals {
  readonly faults: InjectedFault[] = [];
  /** How often each fault has occurred. */
  readonly counts = new Map<string, number>();
  /** The `transaction.version` that brokers report, if it differs from the real one. */
  transactionVersion: number | undefined;
  readonly #now: () => number;
  readonly #logger: Logger;
  #active: Active[] = [];
  readonly #responses: ResponseAtRisk[] = [];
  readonly #hung = new Map<string, number>();
  #loginsToRefuse = 0;

  constructor(now: () => number, logger: Logger) {
    this.#now = now;
    this.#logger = logger;
  }

  refuse(refusal: Refusal): void {
    const { apis, item, error, forMs, times = "any number of" } = refusal;
    this.#logger.info(`${apis.join(", ")} of ${item}: ${error} for ${forMs} ms, ${times} times`);
    const untilMs = this.#now() + refusal.forMs;
    const fault = this.#fault(refusal.item, refusal.forMs);
    this.#active.push({ ...refusal, untilMs, fault, timesLeft: refusal.times ?? Number.POSITIVE_INFINITY });
  }

  /** Applies `fault` to the next response of this API. */
  endanger(api: RefusableName, fault: ResponseFault): void {
    this.#responses.push({ api, fault });
  }

  /** The broker keeps its connections open, but does not respond. */
  hang(host: string, forMs: number): void {
    this.#count("a broker hangs", `${host} for ${forMs} ms`);
    this.#fault(host, forMs);
    this.#hung.set(host, this.#now() + forMs);
  }

  refuseLogins(times: number): void {
    this.#loginsToRefuse += times;
  }

  /** Ends all refusals. Only hangs and delays that have begun continue. */
  end(): void {
    for (const { fault } of this.#active) fault.untilMs = Math.min(fault.untilMs, this.#now());
    this.#active = [];
    this.#responses.length = 0;
    this.#loginsToRefuse = 0;
  }

  /** Returns the error code, or NONE if the item is not refused. */
  decide(api: RefusableName, item: unknown, isAfterWork = false): number {
    const nowMs = this.#now();
    this.#active = this.#active.filter(({ untilMs, timesLeft }) => untilMs > nowMs && timesLeft > 0);
    const refusal = this.#active.find(
      (each) =>
        isMeant(each.item, String(item)) && each.apis.includes(api) && (each.isAfterWork ?? false) === isAfterWork,
    );
    if (refusal === undefined) return errorCode.NONE;
    if (--refusal.timesLeft === 0) refusal.fault.untilMs = nowMs;
    this.#count(`${api} ${refusal.error}`, item);
    return errorCode[refusal.error];
  }

  faultOf(api: RefusableName, host: string): ResponseFault {
    const index = this.#responses.findIndex((each) => each.api === api);
    if (index < 0) return "given";
    const [drawn] = this.#responses.splice(index, 1);
    const fault = drawn?.fault ?? "given";
    if (fault !== "given") {
      const [what, forMs] =
        fault === "lost"
          ? ["answer lost", 0]
          : "lateMs" in fault
            ? ["answer late", fault.lateMs]
            : ["throttled", fault.throttledMs];
      this.#count(`${api} ${what}`, host);
      this.#fault(host, forMs);
    }
    return fault;
  }

  /** Until when the broker receives nothing. */
  hungUntilMs(host: string): number {
    return this.#hung.get(host) ?? 0;
  }

  isLoginRefused(host: string): boolean {
    if (this.#loginsToRefuse === 0) return false;
    this.#loginsToRefuse--;
    this.#count("a login is refused", host);
    this.#fault(host, 0);
    return true;
  }

  /** When the last fault in that period ended; undefined if there was none. */
  lastFaultMs(items: readonly string[], { fromMs, toMs }: { fromMs: number; toMs: number }): number | undefined {
    const ends = this.faults
      .filter((each) => each.untilMs >= fromMs && each.fromMs <= toMs && items.includes(each.item))
      .map(({ untilMs }) => untilMs);
    return ends.length === 0 ? undefined : Math.max(...ends);
  }

  #fault(item: string, forMs: number): InjectedFault {
    const fault = { item, fromMs: this.#now(), untilMs: this.#now() + forMs };
    this.faults.push(fault);
    return fault;
  }

  #count(what: string, where: unknown): void {
    this.#logger.info(`${what}: ${where}`);
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }
}

function isMeant(refused: string, item: string): boolean {
  return refused.endsWith("*") ? item.startsWith(refused.slice(0, -1)) : item === refused;
}
