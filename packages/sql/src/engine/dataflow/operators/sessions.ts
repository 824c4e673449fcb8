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
import type { ChangeContext, ChangeOperator } from "./operator.ts";

export interface SessionsOptions {
  readonly keyCount: number;
  /** The first two calls compute the session's start and end. */
  readonly calls: readonly { readonly text: string; readonly fold: Fold }[];
  /** A session is final this long after its end; undefined without a watermark. */
  readonly lagMs: number | undefined;
}

/** An input row and a stored entry both have the group's keys, followed by the state of each call. */
export function sessionsOperator({ keyCount, calls, lagMs }: SessionsOptions, context: ChangeContext): ChangeOperator {
  const { store, emit, report } = context;
  const keys = Array.from({ length: keyCount }, (_, index) => index);
  const callAt = [...keys.map(() => undefined), ...calls];
  const partials = new ChangeSet();
  const expiry = new ExpiryIndex(store);
  const startOf = (session: Row): number => session[keyCount] as number;
  const endOf = (session: Row): number => session[keyCount + 1] as number;

  function resultOf(session: Row, weight: number): Row {
    return session.map((state, index) => {
      const call = callAt[index];
      try {
        return call === undefined ? state : call.fold.result(state);
      } catch (error) {
        report(`evaluating ${call?.text}`, messageOf(error), weight, error);
        return null;
      }
    });
  }

  function change(key: string, session: Row, weight: 1 | -1): void {
    store.put(key, weight > 0 ? session : undefined);
    if (lagMs !== undefined) expiry[weight > 0 ? "add" : "remove"](endOf(session) + lagMs, key);
    emit(resultOf(session, weight), weight);
  }

  function merged(one: Row, other: Row): Row {
    return one.map((state, index) => callAt[index]?.fold.merge(state, other[index] ?? null) ?? state);
  }

  function add(prefix: string, partial: Row): void {
    let session = partial;
    for (const [key, stored] of store.scan(prefix + sortKey(startOf(partial)), prefix)) {
      if (startOf(stored) > endOf(partial)) break;
      change(key, stored, -1);
      session = merged(stored, session);
    }
    change(prefix + sortKey(endOf(session)), session, 1);
  }

  return {
    inputs: [partials.input(context)],
    *flush() {
      for (const { key, changes } of yield* partials.takeGroups(keys)) {
        const sorted = changes.map(({ row }) => row).sort((one, other) => startOf(one) - startOf(other));
        let session = sorted.shift() as Row;
        for (const next of sorted) {
          const isApart = startOf(next) > endOf(session);
          if (isApart) yield add(key, session);
          session = isApart ? next : merged(session, next);
        }
        yield add(key, session);
      }
    },
    *expire(watermarkMs) {
      for (const key of expiry.takeBefore(watermarkMs)) yield store.put(key, undefined);
    },
  };
}
