/**
 * The faults that a test injects into its node. An error is injected as a missing permission, for which each handler
 * executes nothing and builds a correct response; then the error codes of that response are replaced.
 *
 * Invariants: a rule counts a request at most once; no rule uses a timer or a random number.
 */
import { errorCode } from "@samsa/protocol";
import {
  type AuthorizedResource,
  authorizationErrors,
  type PermissionCheckPurpose,
} from "../authorization/authorizer.ts";
import { type FaultRule, type InjectedFault, invalidRuleReason } from "./fault-rule.ts";

export class FaultInjector {
  /** Oldest first. */
  readonly #faults = new Set<Fault>();
  /** Each listener adds a function that closes the connections of one client, or of all. */
  readonly onOutage: ((clientId: string | undefined) => void)[] = [];

  inject(given: FaultRule): InjectedFault {
    const rule = { ...given };
    const reason = invalidRuleReason(rule);
    if (reason !== undefined) throw new TypeError(`node.inject: ${reason}.`);
    const fault: Fault = new Fault(rule, () => this.#faults.delete(fault));
    this.#faults.add(fault);
    if (rule.disconnect === "before" && rule.api === undefined && rule.times === undefined)
      for (const disconnect of this.onOutage) disconnect(rule.clientId);
    return fault;
  }

  clear(): void {
    for (const fault of this.#faults) fault.clear();
  }

  /** Returns the oldest matching rule for whole requests, with the older ones for single topics. */
  match(api: string, clientId: string | null): RequestFaults | undefined {
    if (this.#faults.size === 0) return undefined;
    const matching: Fault[] = [];
    for (const fault of this.#faults) {
      const { rule } = fault;
      if (fault.isSpent || (rule.api ?? api) !== api || (rule.clientId ?? clientId) !== clientId) continue;
      matching.push(fault);
      if (rule.topic === undefined) break;
    }
    return matching.length === 0 ? undefined : new RequestFaults(api, matching);
  }
}

class Fault implements InjectedFault {
  count = 0;
  readonly rule: FaultRule;
  readonly #triggered = Promise.withResolvers<void>();
  readonly #cleared = Promise.withResolvers<void>();
  readonly triggered: Promise<void> = this.#triggered.promise;
  readonly cleared: Promise<void> = this.#cleared.promise;
  #remove: (() => void) | undefined;

  constructor(rule: FaultRule, remove: () => void) {
    this.rule = rule;
    this.#remove = remove;
  }

  get isSpent(): boolean {
    return this.#remove === undefined || this.count === this.rule.times;
  }

  trigger(): void {
    this.count++;
    this.#triggered.resolve();
  }

  clear(): void {
    this.#remove?.();
    this.#remove = undefined;
    this.#cleared.resolve();
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

const denialCodes: readonly unknown[] = Object.values(authorizationErrors).map((error) => error.errorCode);

/** The faults of one request. */
export class RequestFaults {
  readonly disconnect: FaultRule["disconnect"];
  /** Defined if the request hangs. */
  readonly released: Promise<void> | undefined;
  readonly #api: string;
  readonly #errors: readonly Fault[];
  readonly #applied = new Set<Fault>();

  constructor(api: string, faults: readonly Fault[]) {
    this.#api = api;
    this.#errors = faults.filter(({ rule }) => rule.error !== undefined);
    const other = faults.find(({ rule }) => rule.error === undefined);
    other?.trigger();
    this.disconnect = other?.rule.disconnect;
    this.released = other?.rule.hang && other.cleared;
  }

  denies({ type, name }: AuthorizedResource, purpose: PermissionCheckPurpose | undefined): boolean {
    // These only decide which authorized operations a response lists.
    if (purpose === "description" || (this.#api === "METADATA" && type === "CLUSTER")) return false;
    // Without a permission for the whole cluster, handlers check each topic. Other choices would hide items.
    if (purpose === "choice") return type === "CLUSTER" && this.#errors.length > 0;
    const fault = this.#errors
      .filter(({ rule }) => rule.topic === undefined || (type === "TOPIC" && rule.topic === name))
      .find((each) => this.#applied.has(each) || !each.isSpent);
    if (fault === undefined) return false;
    if (!this.#applied.has(fault)) fault.trigger();
    this.#applied.add(fault);
    return true;
  }

  /** Returns a copy, because responses share constants. */
  withInjectedErrors<R>(response: R, topicNameOf: (id: string) => string | undefined): R {
    const rules = this.#errors.filter((fault) => this.#applied.has(fault)).map(({ rule }) => rule);
    const copy = (value: unknown, outerTopic: unknown): unknown => {
      if (Array.isArray(value)) return value.map((item) => copy(item, outerTopic));
      if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
      const fields: Record<string, unknown> = { ...value };
      const named = fields.name || fields.topic || fields.topicName || fields.resourceName;
      const topic = outerTopic ?? (named || topicNameOf(String(fields.topicId)));
      const error = rules.find((rule) => rule.topic === undefined || rule.topic === (topic ?? rule.topic))?.error;
      for (const [key, field] of Object.entries(fields)) {
        if (error !== undefined && /errorCode$/i.test(key) && denialCodes.includes(field))
          Object.assign(fields, { [key]: errorCode[error], [key.replace("Code", "Message")]: null });
        else if (typeof field === "object" && key !== "records") fields[key] = copy(field, topic);
      }
      return fields;
    };
    return rules.length === 0 ? response : (copy(response, undefined) as R);
  }
}
