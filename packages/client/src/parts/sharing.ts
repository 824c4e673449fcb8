/** The consumer of share groups, as web pages load it. */
import { checkMethods } from "../check-calls.ts";
import { methodsOfShareConsumer } from "../generated/calls.ts";
import { ShareConsumer } from "../share-consumer/share-consumer.ts";

checkMethods(ShareConsumer, methodsOfShareConsumer);

export function createShareConsumer<Key, Value>(
  ...given: ConstructorParameters<typeof ShareConsumer<Key, Value>>
): ShareConsumer<Key, Value> {
  return new ShareConsumer<Key, Value>(...given);
}
