/**
 * One call of a share consumer's `run`: calls the handler, and retries a record while its lock is renewed.
 *
 * Invariant: a record that waits for a retry has no slot, so failing records do not stop the others.
 */
import type { Logger, World } from "@samsa/env";
import type { HandlerPacer } from "../consumer/handler-pacer.ts";
import { Attempt } from "../consumer/running/attempt.ts";
import { backoffAfter, defaultBackoffMs, reasonForGivingUp, Sleepers } from "../consumer/running/backoff.ts";
import type { KeyOrderedRunner } from "../consumer/running/key-ordered-runner.ts";
import { isPermanentError, type RunOptions } from "../consumer/running/retries.ts";
import type { RecordInProgress } from "./locked-records.ts";

export interface ShareRunContext {
  readonly world: World;
  readonly logger: Logger;
  readonly pacer: HandlerPacer;
  readonly handlerTimeoutMs: number;
  /** Resolves with the group's `share.delivery.count.limit`, or with Infinity if it is unknown. */
  readonly readDeliveryLimit: () => Promise<number>;
}

export const lockLostReason = "the record's lock is lost, so the group delivers it again";

export class ShareRun {
  readonly #context: ShareRunContext;
  readonly #options: RunOptions;
  readonly #attempts = new Set<Attempt>();
  readonly #sleepers: Sleepers;
  #deliveryLimit: Promise<number> | undefined;
  #stopReason: string | undefined;

  constructor(context: ShareRunContext, options: RunOptions) {
    this.#context = context;
    this.#options = options;
    this.#sleepers = new Sleepers(context.world.clock);
  }

  stop(reason: string): void {
    this.#stopReason ??= reason;
    for (const attempt of this.#attempts) attempt.interrupt(reason);
    this.#sleepers.wakeAll();
  }

  /** Resolves with whether the handler has succeeded. Otherwise the record is acknowledged. Never rejects. */
  async process(
    taken: RecordInProgress,
    runner: KeyOrderedRunner,
    handle: (attempt: Attempt) => Promise<unknown>,
  ): Promise<boolean> {
    const { world, pacer, handlerTimeoutMs } = this.#context;
    for (let number = taken.deliveryCount; ; number++) {
      // The attempt has its own timeout, and the waits before it have none.
      taken.sinceMs = Number.POSITIVE_INFINITY;
      for (let pause = pacer.pause(); pause !== undefined; pause = pacer.pause()) await pause;
      if (!this.#continues(taken)) break;
      const attempt = new Attempt(number);
      this.#attempts.add(attempt);
      taken.onLost = () => attempt.interrupt(lockLostReason);
      const startedMs = world.clock.monotonicMs();
      try {
        await attempt.within(world.clock, handlerTimeoutMs, handle(attempt), () => "the record");
        taken.sinceMs = startedMs;
        return true;
      } catch (error) {
        if (!(await this.#prepareRetry(taken, runner, attempt, error))) break;
      } finally {
        this.#attempts.delete(attempt);
      }
    }
    taken.settle("release");
    return false;
  }

  /** Waits for the backoff. Resolves with whether the next attempt is made here, instead of after a release. */
  async #prepareRetry(
    taken: RecordInProgress,
    runner: KeyOrderedRunner,
    { attempt, isInterrupted }: Attempt,
    error: unknown,
  ): Promise<boolean> {
    const { world, logger } = this.#context;
    const { attempts, backoffMs: firstMs } = this.#options;
    if (taken.isSettled || isInterrupted) return false;
    const fields = { ...taken.position, attempt, error };
    const isRejected = isPermanentError(error) || attempt >= (attempts ?? Number.POSITIVE_INFINITY);
    if (isRejected) taken.settle("reject");
    if (isRejected || (attempts === undefined && attempt >= (await this.#readDeliveryLimit()))) {
      logger.error(`A record is given up and not delivered again, because ${reasonForGivingUp(error)}`, fields);
      return false;
    }
    const backoffMs = backoffAfter(attempt, firstMs ?? defaultBackoffMs, world.random);
    logger.warn("A handler failed, and its record will be retried", { ...fields, backoffMs });
    if (backoffMs > 0 && this.#continues(taken)) await runner.withoutSlot(this.#sleepers.sleep(backoffMs));
    // The broker would discard a released record at its delivery limit, which can be below `attempts`.
    return attempts !== undefined && this.#continues(taken);
  }

  #continues({ isSettled, locked }: RecordInProgress): boolean {
    return this.#stopReason === undefined && !isSettled && !locked.isLost;
  }

  #readDeliveryLimit(): Promise<number> {
    this.#deliveryLimit ??= this.#context.readDeliveryLimit();
    return this.#deliveryLimit;
  }
}
