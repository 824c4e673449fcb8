/** Checks timestamps of the application. Stream time is committed with the offsets, as a whole number. */
import { KafkaError } from "@samsa/client";

/** Rounds a fraction of a millisecond down. Throws KafkaError BAD_VALUE if the time is out of range. */
export function floorTimestamp(timestamp: number): number {
  const whole = Math.floor(Number(timestamp));
  if (Number.isSafeInteger(whole)) return whole;
  throw new KafkaError("BAD_VALUE", `the timestamp is ${timestamp}; expected milliseconds since 1970`);
}
