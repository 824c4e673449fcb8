/** The queue, as web pages load it. */
import { checkMethods } from "../check-calls.ts";
import { methodsOfQueue } from "../generated/calls.ts";
import { Queue } from "../queue/queue.ts";

checkMethods(Queue, methodsOfQueue);

export function createQueue<Value>(...given: ConstructorParameters<typeof Queue<Value>>): Queue<Value> {
  return new Queue<Value>(...given);
}
