/** A page has no connection to a database, so it does not load the code for the outbox. */
import { KafkaError } from "../kafka-error.ts";

export function addToOutbox(): Promise<never> {
  return Promise.reject(new KafkaError("BAD_OPTION", "addToOutbox needs Node"));
}
