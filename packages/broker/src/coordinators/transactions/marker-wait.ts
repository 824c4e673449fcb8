/**
 * A commit is acknowledged before its markers are written, so a busy producer begins its next transaction too early.
 * Kafka refuses that with CONCURRENT_TRANSACTIONS, and the producer or its broker retries after 20 ms or more. Here the
 * request waits for the markers instead.
 *
 * Invariant: the wait counts from the end of the transaction. Brokers send the additions of many producers in one
 * request, so a marker that cannot be written must not delay each of them.
 */
import { isWritingMarkers, type TransactionCoordinatorState } from "@samsa/coordinator";
import type { Clock } from "@samsa/env";

/** Resolves when the transaction is complete, or the time is over. Returns undefined if there is nothing to wait for. */
export function waitForMarkers(
  clock: Clock,
  state: TransactionCoordinatorState,
  transactionalId: string,
  waitMsMax: number,
): Promise<void> | undefined {
  const transaction = state.get(transactionalId);
  if (transaction === undefined || !isWritingMarkers(transaction)) return undefined;
  // The age is negative if the clock was set back.
  const ageMs = clock.nowMs() - transaction.lastUpdateMs;
  if (ageMs < 0 || ageMs >= waitMsMax) return undefined;
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      stopListening();
      resolve();
    };
    const timer = clock.setTimer(waitMsMax - ageMs, end);
    const stopListening = state.onChange(transactionalId, end);
  });
}
