/**
 * Joins two tables by a foreign key in the left rows. The matching right row is usually in another partition, so the
 * left side subscribes to it through one topic and receives responses through another.
 */

import { BoundedMap } from "@samsa/env";
import { requireSynchronous } from "../../checks/synchronous.ts";
import { murmur3, type SubscriptionInstruction } from "../../formats/index.ts";
import type { RowChange, StreamRecord } from "../../records/stream-record.ts";
import type { LeftRowSubscription, SubscriptionStore } from "../../stores/joins/subscription-store.ts";
import type { ValueAndTimestamp } from "../../stores/key-value-store.ts";
import type { OperatorFactory } from "../operator.ts";
import type { TableValueGetter } from "../tables/table-rows.ts";

export interface SubscriptionSendOptions<Key, Value, ForeignKey> {
  /** Returns the key of the right row; null or undefined if there is none. */
  readonly on: (value: Value, key: Key) => ForeignKey | null | undefined;
  readonly isSameKey: (one: ForeignKey, other: ForeignKey) => boolean;
  readonly valueBytes: (value: Value) => Buffer;
  /** Whether left rows without a matching right row have a result too. */
  readonly isLeft: boolean;
  readonly newRows: NewLeftRows<Key>;
}

/** Rows beyond this may get a needless tombstone. */
const newRowsMax = 100_000;

/**
 * The left rows of an inner join that wait for the response to their first subscription. It comes even without a
 * match, because it may follow a delayed response to an earlier row with the same bytes. Otherwise it need not delete
 * anything. A row that is forgotten here, as in a restart, only gets a needless tombstone.
 */
export class NewLeftRows<Key> {
  /** By the object that identifies a task. */
  readonly #keys = new WeakMap<object, BoundedMap<string, true>>();
  readonly #keyBytes: (key: Key) => Buffer;

  constructor(keyBytes: (key: Key) => Buffer) {
    this.#keyBytes = keyBytes;
  }

  add(task: object, key: Key): void {
    const keys = this.#keys.get(task) ?? new BoundedMap(newRowsMax);
    this.#keys.set(task, keys.set(this.#keyBytes(key).toString("latin1"), true));
  }

  /** Returns whether the row was new. */
  delete(task: object, key: Key): boolean {
    const keys = this.#keys.get(task);
    return keys !== undefined && keys.size > 0 && keys.delete(this.#keyBytes(key).toString("latin1"));
  }
}

/** The response of the right side to a subscription. */
export interface ForeignKeyResponse<Other> {
  /** The hash of the left row at the time of the subscription. */
  readonly hash: Buffer | null;
  readonly foreignValue: Other | null;
  /** The partition of the left row. */
  readonly primaryPartition: number | null;
}

/** Left side: updates the subscription when a row changes. */
export function subscriptionSendOperator<Key, Value, ForeignKey>(
  subscribing: SubscriptionSendOptions<Key, Value, ForeignKey>,
): OperatorFactory<Key, RowChange<Value>> {
  const { on, isLeft, valueBytes, newRows } = subscribing;
  return ({ partition, forward, skip, task }) => ({
    process(record) {
      const { key, value: change } = record;
      if (change.isLate === true) return;
      if (isLeft && change.value === null && change.old === null) return;
      const before = change.old === null ? null : (requireSynchronous(on(change.old, key)) ?? null);
      const now = change.value === null ? null : (requireSynchronous(on(change.value, key)) ?? null);
      if (!isLeft && change.value !== null && now === null) skip("a row without a foreign key cannot be joined");
      const hash = change.value === null ? null : murmur3(valueBytes(change.value));
      if (!isLeft && before === null && now !== null) newRows.add(task, key);
      for (const [foreignKey, instruction] of instructions(subscribing, before, now)) {
        const value: LeftRowSubscription<Key> = { instruction, hash, primaryKey: key, primaryPartition: partition };
        forward({ ...record, key: foreignKey, value });
      }
    },
  });
}

function instructions<Key, Value, ForeignKey>(
  { isSameKey, isLeft }: SubscriptionSendOptions<Key, Value, ForeignKey>,
  before: ForeignKey | null,
  now: ForeignKey | null,
): (readonly [ForeignKey | null, SubscriptionInstruction])[] {
  const isMoved = before !== null && (now === null || !isSameKey(now, before));
  if (isMoved && now === null && !isLeft) return [[before, "DELETE_KEY_AND_PROPAGATE"]];
  // The new row has the result, so the old subscription is only removed.
  const gone = isMoved ? [[before, "DELETE_KEY_NO_PROPAGATE"] as const] : [];
  // A left join always needs a response, even if the row has no foreign key or is deleted.
  if (isLeft || isMoved || (before === null && now !== null))
    return [...gone, [now, "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE"]];
  return now === null ? [] : [[now, "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE"]];
}

/** Right side: stores the subscriptions. */
export function subscriptionReceiveOperator<ForeignKey, Key>(
  storeName: string,
): OperatorFactory<ForeignKey | null, LeftRowSubscription<Key>> {
  return ({ forward, skip, store }) => {
    const subscriptions = store<SubscriptionStore<ForeignKey, Key>>(storeName);
    return {
      process(record) {
        const { key, value } = record;
        const { instruction } = value;
        if (key !== null) {
          const isGone = instruction === "DELETE_KEY_AND_PROPAGATE" || instruction === "DELETE_KEY_NO_PROPAGATE";
          if (isGone) subscriptions.remove({ ...record, key });
          else subscriptions.put({ ...record, key });
        } else if (instruction !== "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE") {
          return skip("a subscription without a foreign key has no effect");
        }
        forward(record);
      },
    };
  };
}

/** Right side: responds to each new subscription. */
export function subscriptionJoinOperator<ForeignKey, Key, Other>(
  others: TableValueGetter<ForeignKey, Other>,
): OperatorFactory<ForeignKey | null, LeftRowSubscription<Key>> {
  return (context) => {
    const find = others.open(context);
    return {
      process(record) {
        const { key, value: subscription } = record;
        const { instruction } = subscription;
        if (instruction === "DELETE_KEY_NO_PROPAGATE") return;
        const other = key === null ? null : find(key);
        if (other === null && instruction === "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE") return;
        const foreignValue = other === null || instruction === "DELETE_KEY_AND_PROPAGATE" ? null : other.value;
        const timestamp = Math.max(record.timestamp, other?.timestamp ?? 0);
        context.forward(response({ ...record, timestamp }, subscription, foreignValue));
      },
    };
  };
}

/** Right side: sends each change of a row to its subscribers. */
export function foreignTableJoinOperator<ForeignKey, Other>(
  storeName: string,
): OperatorFactory<ForeignKey, RowChange<Other>> {
  return ({ forward, store }) => {
    const subscriptions = store<SubscriptionStore<ForeignKey, unknown>>(storeName);
    return {
      process(record) {
        if (record.value.isLate === true) return;
        for (const subscription of subscriptions.to(record.key))
          forward(response(record, subscription, record.value.value));
      },
    };
  };
}

function response<Key, Other>(
  record: StreamRecord,
  { hash, primaryKey, primaryPartition }: LeftRowSubscription<Key>,
  foreignValue: Other | null,
): StreamRecord<Key, ForeignKeyResponse<Other>> {
  return { ...record, key: primaryKey, value: { hash, foreignValue, primaryPartition } };
}

export interface ResponseJoinOptions<Key, Value, Other, Result> {
  readonly on: SubscriptionSendOptions<Key, Value, unknown>["on"];
  /** The step that writes the subscriptions. */
  readonly subscriptionSink: string;
  readonly rows: TableValueGetter<Key, Value>;
  readonly joiner: (value: Value | null, other: Other | null) => Result;
  readonly valueBytes: (value: Value) => Buffer;
  readonly isLeft: boolean;
  readonly newRows: NewLeftRows<Key>;
}

/**
 * Left side: computes the result. A response for an earlier version of the row is ignored, because another one is on its
 * way. But an inner join may get none for a row without a match. So there each response without a match deletes the
 * result, and an outdated one repeats the subscription, whose response restores the result if the row has a match now.
 */
export function responseJoinOperator<Key, Value, Other, Result>({
  on,
  subscriptionSink,
  rows,
  joiner,
  valueBytes,
  isLeft,
  newRows,
}: ResponseJoinOptions<Key, Value, Other, Result>): OperatorFactory<Key, ForeignKeyResponse<Other>> {
  return (context) => {
    const find = rows.open(context);
    const subscribeAgain = (record: StreamRecord<Key>, { value: row, timestamp }: ValueAndTimestamp<Value>): void => {
      const key = requireSynchronous(on(row, record.key)) ?? null;
      if (key === null) return;
      const value: LeftRowSubscription<Key> = {
        instruction: "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE",
        hash: murmur3(valueBytes(row)),
        primaryKey: record.key,
        primaryPartition: context.partition,
      };
      context.forwardToSink(subscriptionSink, {
        ...record,
        key,
        value,
        timestamp: Math.max(timestamp, record.timestamp),
      });
    };
    return {
      process(record) {
        const { hash, foreignValue } = record.value;
        if (newRows.delete(context.task, record.key) && foreignValue === null) return;
        const row = find(record.key);
        const isCurrent = row === null || hash === null ? row === hash : murmur3(valueBytes(row.value)).equals(hash);
        if (!isCurrent && (isLeft || foreignValue !== null)) return;
        if (!isCurrent && row !== null) subscribeAgain(record, row);
        const hasResult = foreignValue !== null || (isLeft && row !== null);
        const value = hasResult ? requireSynchronous(joiner(row === null ? null : row.value, foreignValue)) : null;
        context.forward({ ...record, value });
      },
    };
  };
}
