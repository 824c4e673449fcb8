/** A page has no streams of Node, so it does not load the code for them. */
import { KafkaError } from "../kafka-error.ts";

export function writeToSink(): Promise<never> {
  return Promise.reject(new KafkaError("BAD_OPTION", "consumer.writeTo needs Node"));
}
