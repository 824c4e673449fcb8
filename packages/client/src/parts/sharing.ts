/** The consumer of share groups, as web pages load it. */
import { checkMethods, setCallWarningLogger } from "../check-calls.ts";
import { methodsOfShareConsumer } from "../generated/calls.ts";
import { ShareConsumer } from "../share-consumer/share-consumer.ts";

checkMethods(ShareConsumer, methodsOfShareConsumer);

export function createShareConsumer<Key, Value>(
  ...given: ConstructorParameters<typeof ShareConsumer<Key, Value>>
): ShareConsumer<Key, Value> {
  const consumer = new ShareConsumer<Key, Value>(...given);
  setCallWarningLogger(given[0].logger, consumer);
  return consumer;
}
