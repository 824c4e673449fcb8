/**
 * Sends a request to one address after the other until one responds. The next address is tried when the last one has
 * failed or is slow, so that an unresponsive one does not use up the whole timeout.
 */
import type { Clock, Timer } from "@samsa/env";

/**
 * How long to wait for the first address. The time doubles with each further one, so that a cluster that is only slow
 * does not receive many times the requests.
 */
const attemptDelayMsMin = 250;

export interface FirstAvailableBrokerOptions<Address, Reply> {
  readonly clock: Clock;
  readonly addresses: readonly Address[];
  readonly send: (address: Address) => Promise<Reply>;
  /** Whether the error would be the same at every other address. */
  readonly isFinal: (error: unknown) => boolean;
  /** Whether the caller no longer waits. */
  readonly isOver: () => boolean;
  /** Returns the error to reject with when all addresses have failed. */
  readonly failed: (errors: readonly unknown[]) => unknown;
}

export function sendToFirstAvailableBroker<Address, Reply>(
  options: FirstAvailableBrokerOptions<Address, Reply>,
): Promise<Reply> {
  const { clock, addresses, send, isFinal, isOver, failed } = options;
  const { promise, resolve, reject } = Promise.withResolvers<Reply>();
  const errors: unknown[] = [];
  let begun = 0;
  let isSettled = false;
  let timer: Timer | undefined;

  const settle = (end: () => void): void => {
    isSettled = true;
    timer?.cancel();
    end();
  };
  const next = (): void => {
    timer?.cancel();
    const address = addresses[begun];
    if (address === undefined || isSettled || isOver()) return;
    const delayMs = attemptDelayMsMin * 2 ** begun++;
    if (begun < addresses.length) timer = clock.setTimer(delayMs, next);
    send(address).then(
      (response) => settle(() => resolve(response)),
      (error: unknown) => {
        errors.push(error);
        if (isFinal(error)) settle(() => reject(error));
        else if (errors.length === addresses.length) settle(() => reject(failed(errors)));
        else next();
      },
    );
  };
  next();
  return promise;
}
