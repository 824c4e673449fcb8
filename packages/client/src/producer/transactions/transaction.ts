/** The transaction that `producer.transaction` passes to its function. */
import {
  type CommittableRecord,
  type GroupIdentity,
  type GroupOffsetCommit,
  type OffsetToCommit,
  toRecordList,
} from "../../offsets/group-identity.ts";
import type { Delivery } from "../delivery.ts";
import { isRecordList, MultiRecordSendResult } from "../multi-record-send-result.ts";
import type { RecordToSend } from "../producer.ts";

export interface TransactionControl {
  /** Throws if the transaction has ended. */
  check(): void;
  /** `now` is called for each try. */
  commitOffsets(now: () => GroupOffsetCommit): Promise<void>;
  /**
   * Runs work as a part of the transaction: the transaction waits for it, and is aborted if it fails, even if nobody
   * awaits it. Rejects if the transaction has already ended.
   */
  during<Result>(work: () => Promise<Result>): Promise<Result>;
  /** Calls the listener once, when the outcome of the transaction is known. */
  whenOver(listener: (isCommitted: boolean) => void): void;
}

/** `check` throws if the record must no longer be sent. */
export type TransactionalSendFunction<Key, Value> = (
  topic: string,
  record: RecordToSend<Key, Value>,
  check: () => void,
  isEncoded?: boolean,
) => Delivery;

/** An open transaction. `producer.transaction` passes it to its function. */
export class Transaction<Key, Value> {
  readonly #control: TransactionControl;
  readonly #send: TransactionalSendFunction<Key, Value>;

  /** @internal */
  constructor(control: TransactionControl, send: TransactionalSendFunction<Key, Value>) {
    this.#control = control;
    this.#send = send;
  }

  /**
   * Sends a record like the producer's `send`. Awaiting it is optional: the transaction commits only when all its
   * records are acknowledged.
   */
  send(topic: string, record: RecordToSend<Key, Value>): Delivery;
  send(topic: string, records: readonly RecordToSend<Key, Value>[]): MultiRecordSendResult;
  send(
    topic: string,
    records: RecordToSend<Key, Value> | readonly RecordToSend<Key, Value>[],
  ): Delivery | MultiRecordSendResult {
    const send = (record: RecordToSend<Key, Value>) => this.#send(topic, record, this.#control.check);
    return isRecordList(records) ? new MultiRecordSendResult(records.map(send)) : send(records);
  }

  /**
   * Marks these records as processed: if the transaction commits, the consumer's group continues after them. For each
   * partition the last record counts.
   */
  commit(records: CommittableRecord | readonly CommittableRecord[]): Promise<void> {
    return this.#control.during(async () => {
      const all = toRecordList("transaction.commit", records);
      for (const [reader, ofReader] of Map.groupBy(all, (record) => record.reader)) {
        const { now, ended } = await reader.leave(ofReader);
        this.#control.whenOver(ended);
        await this.#control.commitOffsets(now);
      }
    });
  }

  /**
   * Sends a record without the producer's types.
   * @internal
   */
  sendEncoded(topic: string, record: RecordToSend<string | Uint8Array | null, string | Uint8Array | null>): Delivery {
    return this.#send(topic, record as RecordToSend<Key, Value>, this.#control.check, true);
  }

  /**
   * The transaction waits for the work, and is aborted if it fails.
   * @internal
   */
  including<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#control.during(work);
  }

  /** Commits specific offsets as a part of the transaction. */
  commitOffsets(group: GroupIdentity, offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.commitLatest(() => ({ group, offsets, isAwaited: true }));
  }

  /**
   * `now` is called for each try, because the member's identity may change in the meantime.
   * @internal
   */
  commitLatest(now: () => GroupOffsetCommit): Promise<void> {
    return this.#control.during(() => this.#control.commitOffsets(now));
  }
}
