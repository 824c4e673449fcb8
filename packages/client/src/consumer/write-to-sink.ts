/** Writes to a stream of Node without reading ahead, because a consumer takes each requested record as progress. */
import { KafkaError } from "../kafka-error.ts";

/** What `consumer.writeTo` needs of a `Writable` of Node. */
export interface WritableSink {
  /** Calls back when the chunk is stored, or with the reason why it is not. */
  write(chunk: never, callback: (error?: Error | null) => void): unknown;
  /** Adds a listener. */
  on(event: "error" | "close", listener: (error?: unknown) => void): unknown;
  /** Removes a listener. */
  off(event: "error" | "close", listener: (error?: unknown) => void): unknown;
}

export async function writeToSink<Item>(
  items: AsyncIterable<Item>,
  sink: WritableSink,
  toChunk: (item: Item) => unknown,
): Promise<void> {
  if ("readable" in sink && sink.readable === true)
    throw new KafkaError(
      "BAD_OPTION",
      "consumer.writeTo: a Transform or Duplex only passes records on, so they could be lost. Pass the last Writable, and convert the records in the second argument",
    );
  let failure: unknown;
  let rejectWrite: (error: unknown) => void = () => {};
  const fail = (error?: unknown): void => {
    failure ??= error || new KafkaError("CLOSED", "the sink is closed");
    rejectWrite(failure);
  };
  sink.on("error", fail);
  sink.on("close", fail);
  try {
    for await (const item of items) {
      const chunk = await toChunk(item);
      if (failure !== undefined) break;
      if (chunk === undefined) continue;
      await new Promise<void>((resolve, reject) => {
        rejectWrite = reject;
        sink.write(chunk as never, (error) => (error ? fail(error) : resolve()));
      });
    }
    if (failure !== undefined) throw failure;
  } finally {
    sink.off("close", fail);
    // The event of a failed write follows its callback.
    if (failure === undefined) sink.off("error", fail);
  }
}
