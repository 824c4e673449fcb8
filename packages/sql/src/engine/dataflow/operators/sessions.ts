/**
 * The second half of GROUP BY over the sessions of a stream. It stores one entry for each session, by its group and its
 * end. Its input is partial aggregates, each of which is a short session too, and is merged with the stored sessions
 * that it touches. So [4, 12] merges the stored [0, 5] and [10, 15]: both are retracted (weight -1), and [0, 15] is
 * emitted (weight 1).
 */
import { messageOf } from "@samsa/env";
import type { Row } from "../../../common/values/sql-value.ts";
import type { Fold } from "../../../language/postgresql/functions/accumulator.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { ExpiryIndex } from "../../../storage/stores/expiry-index.ts";
import { sortKey } from "../../../storage/stores/sort-keys.ts";
import type { ChangeContext, ChangeOperator, Emit, Work } from "./operator.ts";

export interface SessionsOptions {
  readonly keyCount: number;
  /** The first two calls compute the session's start and end. */
  readonly calls: readonly { readonly text: string; readonly fold: Fold }[];
  /** A session is final this long after its end; undefined without a watermark. */
  readonly lagMs: number | undefined;
}

/** An input row and a stored entry both have the group's keys, followed by the state of each call. */
export class SessionsOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: SessionsOptions;
  readonly #context: ChangeContext;
  readonly #keys: readonly number[];
  /** The call of each column of a session; undefined for a key. */
  readonly #callAt: readonly (SessionsOptions["calls"][number] | undefined)[];
  readonly #partials = new ChangeSet();
  readonly #expiry: ExpiryIndex;

  constructor(options: SessionsOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#keys = Array.from({ length: options.keyCount }, (_, index) => index);
    this.#callAt = [...this.#keys.map(() => undefined), ...options.calls];
    this.#expiry = new ExpiryIndex(context.store);
    this.inputs = [this.#partials.input(context)];
  }

  *flush(): Work {
    for (const { key, changes } of yield* this.#partials.takeGroups(this.#keys)) {
      const sorted = changes.map(({ row }) => row).sort((one, other) => this.#startOf(one) - this.#startOf(other));
      let session = sorted.shift() as Row;
      for (const next of sorted) {
        const isApart = this.#startOf(next) > this.#endOf(session);
        if (isApart) yield this.#add(key, session);
        session = isApart ? next : this.#merged(session, next);
      }
      yield this.#add(key, session);
    }
  }

  *expire(watermarkMs: number): Work {
    for (const key of this.#expiry.takeBefore(watermarkMs)) yield this.#context.store.put(key, undefined);
  }

  #add(prefix: string, partial: Row): void {
    let session = partial;
    for (const [key, stored] of this.#context.store.scan(prefix + sortKey(this.#startOf(partial)), prefix)) {
      if (this.#startOf(stored) > this.#endOf(partial)) break;
      this.#change(key, stored, -1);
      session = this.#merged(stored, session);
    }
    this.#change(prefix + sortKey(this.#endOf(session)), session, 1);
  }

  #change(key: string, session: Row, weight: 1 | -1): void {
    const { store, emit } = this.#context;
    const { lagMs } = this.#options;
    store.put(key, weight > 0 ? session : undefined);
    if (lagMs !== undefined) this.#expiry[weight > 0 ? "add" : "remove"](this.#endOf(session) + lagMs, key);
    emit(this.#resultOf(session, weight), weight);
  }

  #merged(one: Row, other: Row): Row {
    return one.map((state, index) => this.#callAt[index]?.fold.merge(state, other[index] ?? null) ?? state);
  }

  #resultOf(session: Row, weight: number): Row {
    return session.map((state, index) => {
      const call = this.#callAt[index];
      try {
        return call === undefined ? state : call.fold.result(state);
      } catch (error) {
        this.#context.report(`evaluating ${call?.text}`, messageOf(error), weight, error);
        return null;
      }
    });
  }

  #startOf(session: Row): number {
    return session[this.#options.keyCount] as number;
  }

  #endOf(session: Row): number {
    return session[this.#options.keyCount + 1] as number;
  }
}
