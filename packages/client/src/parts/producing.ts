/** The producer with its transactions, as web pages load it. */
import { checkMethods } from "../check-calls.ts";
import { methodsOfProducer, methodsOfTransaction } from "../generated/calls.ts";
import { Producer } from "../producer/producer.ts";
import { Transaction } from "../producer/transactions/transaction.ts";

checkMethods(Producer, methodsOfProducer);
checkMethods(Transaction, methodsOfTransaction);

export function createProducer<Key, Value>(
  ...given: ConstructorParameters<typeof Producer<Key, Value>>
): Producer<Key, Value> {
  return new Producer<Key, Value>(...given);
}
