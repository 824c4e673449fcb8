/** The messages of COPY. The engine encodes and decodes the data. */
import type { CopyDescription, StatementRun } from "@samsa/sql";
import type { Channel } from "./channel.ts";
import { requestTypes } from "./message-reader.ts";
import { responseTypes } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";

/** Returns the command tag. */
export async function sendCopyData(
  run: StatementRun,
  copy: CopyDescription,
  channel: Channel,
  signal: AbortSignal,
): Promise<string> {
  const { output } = channel;
  channel.flushSoon();
  let next = await run.next();
  writeCopyResponse(channel, responseTypes.copyOut, copy);
  for (; !next.done; next = await run.next()) {
    for (const [piece] of next.value) {
      if (channel.isFull) await channel.drain();
      signal.throwIfAborted();
      output
        .begin(responseTypes.copyData)
        .data(piece as string | Uint8Array)
        .end();
    }
    channel.flushSoon();
  }
  output.begin(responseTypes.copyDone).end();
  return next.value;
}

/** Asks the client for its data when the first is needed, so a refused statement gets none. */
export async function* receiveCopyData(
  copy: CopyDescription,
  channel: Channel,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const { messageBytesMax } = channel.limits;
  writeCopyResponse(channel, responseTypes.copyIn, copy);
  for (;;) {
    signal.throwIfAborted();
    const message = channel.poll(messageBytesMax) ?? (await channel.receive(messageBytesMax, 1, signal));
    if (message.type === requestTypes.copyDone) return;
    if (message.type === requestTypes.copyData) yield message.rest();
    else if (message.type === requestTypes.copyFail)
      throw new PgError("query_canceled", `COPY from stdin failed: ${message.string()}`);
    // A driver sends these before it knows that the statement is a COPY.
    else if (message.type !== requestTypes.sync && message.type !== requestTypes.flush)
      throw new PgError("protocol_violation", `The message type ${JSON.stringify(message.type)} is invalid in COPY.`);
  }
}

function writeCopyResponse({ output }: Channel, type: string, { isBinary, columnCount }: CopyDescription): void {
  output
    .begin(type)
    .letter(isBinary ? "\x01" : "\0")
    .int16(columnCount);
  for (let left = columnCount; left > 0; left--) output.int16(Number(isBinary));
  output.end();
}
