/** A transaction that the program ends with `commit` or `abort`, on the client's, which lasts as long as a function. */
import assert from "node:assert";
import type { Transaction as ClientTransaction } from "@samsa/client";
import type { Sender, Transaction } from "../api/producer.ts";
import { checkArgument } from "../common/arguments.ts";
import { parseOffsetsToCommit, type TransactionalCommitListeners } from "../common/offsets.ts";
import type { RetryPolicy } from "../common/retries.ts";
import { toKafkaJSError } from "../common/translated-errors.ts";
import type { SendQueue } from "./send-queue.ts";

export interface TransactionOptions {
  readonly queue: SendQueue;
  readonly sender: Sender;
  readonly retry: RetryPolicy;
  readonly commits: TransactionalCommitListeners;
}

export async function beginTransaction({ queue, sender, retry, commits }: TransactionOptions): Promise<Transaction> {
  const opened = Promise.withResolvers<ClientTransaction<never, never>>();
  const decision = Promise.withResolvers<void>();
  const abortReason = new Error("the transaction was aborted");
  let isActive = true;
  const ended = queue.producer
    .transaction((transaction) => {
      opened.resolve(transaction);
      return decision.promise;
    })
    .catch((error: unknown) => {
      isActive = false;
      if (error !== abortReason) throw toKafkaJSError(error, retry);
    });
  ended.catch(opened.reject);
  const transaction = await opened.promise;

  const whileActive =
    <Given extends unknown[], Result>(method: (...given: Given) => Promise<Result>) =>
    async (...given: Given): Promise<Result> => {
      checkArgument(isActive, "the transaction has already ended");
      return method(...given);
    };
  /** Sends that wait for their topic must not slip into the next transaction. */
  const end = (decide: () => void) =>
    whileActive(async () => {
      isActive = false;
      await queue.settled();
      decide();
      await ended;
    });
  return {
    send: whileActive(sender.send),
    sendBatch: whileActive(sender.sendBatch),
    sendOffsets: whileActive(async ({ consumerGroupId: groupId, topics }) => {
      assert(groupId && topics, "sendOffsets requires consumerGroupId and topics");
      const offsets = parseOffsetsToCommit(topics);
      // The call does not specify which member has read the records.
      const group = { groupId, memberId: "", instanceId: null, generation: -1 };
      await transaction
        .commitOffsets(group, offsets)
        .catch((error: unknown) => Promise.reject(toKafkaJSError(error, retry)));
      for (const listener of commits) listener(groupId, offsets);
    }),
    commit: end(decision.resolve),
    abort: end(() => decision.reject(abortReason)),
    isActive: () => isActive,
  };
}
