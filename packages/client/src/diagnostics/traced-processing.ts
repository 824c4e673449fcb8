/** Publishes the handlers and loops of consumers on the tracing channel `samsa:process`. */
import type { ReceivedRecord } from "../consumer/received-record.ts";
import { type ProcessTraceEvent, processTracingChannel } from "./tracing.ts";

type Received = ReceivedRecord<unknown, unknown>;
type Loop<Item> = AsyncGenerator<Item, void, undefined>;

function startProcessing({ topic, partition, offset, headerList }: Received, group: string | undefined) {
  return processTracingChannel.start({ topic, partition, offset, headers: headerList, group });
}

export function traceRecordHandler<Item extends Received, Context>(
  handler: (record: Item, context: Context) => unknown,
  group: string | undefined,
): (record: Item, context: Context) => unknown {
  const traced = async (record: Item, context: Context): Promise<unknown> => {
    const event = startProcessing(record, group);
    let result: unknown;
    try {
      result = await (event.run === undefined ? handler(record, context) : event.run(() => handler(record, context)));
    } catch (error) {
      processTracingChannel.fail(event, error);
      throw error;
    }
    processTracingChannel.finish(event);
    return result;
  };
  return (record, context) =>
    processTracingChannel.hasSubscribers ? traced(record, context) : handler(record, context);
}

/**
 * Returns the same loop. Only one that starts with subscribers is traced. An error in its body looks like `break`, so
 * it is not published.
 */
export function traceRecordLoop<Item extends Received | readonly Received[]>(
  loop: Loop<Item>,
  group: string | undefined,
): Loop<Item> {
  if (!processTracingChannel.hasSubscribers) return loop;
  let events: ProcessTraceEvent[] = [];
  const finish = (): void => {
    for (const event of events.splice(0)) processTracingChannel.finish(event);
  };
  const [next, leave] = [loop.next.bind(loop), loop.return.bind(loop)];
  loop.return = (value) => {
    finish();
    return leave(value);
  };
  loop.next = async () => {
    finish();
    const result = await next();
    if (result.value === undefined) return result;
    const { value } = result;
    events = (Array.isArray(value) ? value : [value]).map((record) => startProcessing(record, group));
    // The body of a batch belongs to no single record.
    const only = events.length === 1 ? events[0] : undefined;
    return {
      value,
      // The function with the loop reads this, so it is the only code here that runs in that function's context.
      get done(): false {
        only?.enter?.();
        return result.done as false;
      },
    };
  };
  return loop;
}
