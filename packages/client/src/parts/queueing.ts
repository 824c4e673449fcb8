/** The queue, as web pages load it. */
import { checkMethods, setCallWarningLogger } from "../check-calls.ts";
import { methodsOfQueue } from "../generated/calls.ts";
import { Queue } from "../queue/queue.ts";

checkMethods(Queue, methodsOfQueue);

export function createQueue<Value>(...given: ConstructorParameters<typeof Queue<Value>>): Queue<Value> {
  const queue = new Queue<Value>(...given);
  setCallWarningLogger(given[0].logger, queue);
  return queue;
}
