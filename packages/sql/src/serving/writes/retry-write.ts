/**
 * The one loop that runs a write again, and the two errors that ask for that. After either error, nothing was written.
 * One server, the *lock server*, keeps all locks. A *lease* is a transaction's hold on its locks there.
 */

import { Deadline } from "@samsa/client/internals";
import type { World } from "@samsa/env";
import { conditionError } from "../../common/parser/sql-state.ts";

/** The lease is no longer valid, because another server has taken over or has written one of the locked rows. */
export class LeaseLost extends Error {
  override readonly name = "LeaseLost";
}

/**
 * A row, a serial number or the table's columns have changed since the statement read them. The statement keeps its
 * locks, so each such retry is nearer to its end, and the retries need no limit.
 */
export class ReadOutdated extends Error {
  override readonly name = "ReadOutdated";
}

/** The attempts that are made even after the timeout. A large COPY can use up the whole timeout with one attempt. */
const attemptsMin = 5;
const backoffMs = { first: 4, max: 250 };

export const takeoversError = (): Error =>
  conditionError("serialization_failure", "Other servers keep taking over the writes. Try again.");

/** `attempt` gets the error of the previous attempt. The timeout begins with the first change of the lock server. */
export async function retryWrite<Result>(
  { clock, random }: World,
  timeoutMs: number,
  attempt: (previous: LeaseLost | ReadOutdated | undefined) => Promise<Result>,
): Promise<Result> {
  let deadline: Deadline | undefined;
  let previous: LeaseLost | ReadOutdated | undefined;
  for (let changes = 0; ;)
    try {
      return await attempt(previous);
    } catch (error) {
      if (!(error instanceof LeaseLost || error instanceof ReadOutdated)) throw error;
      previous = error;
      if (error instanceof ReadOutdated) continue;
      deadline ??= new Deadline(clock, timeoutMs);
      if (++changes >= attemptsMin && deadline.isOver) throw error.cause ?? takeoversError();
      // Two servers that retry at once would conflict again.
      if (changes > 1) await deadline.sleep(random.integer(Math.min(backoffMs.max, backoffMs.first * 2 ** changes)));
    }
}
