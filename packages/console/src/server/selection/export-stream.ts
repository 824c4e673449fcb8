/**
 * The body of an export. A search may find nothing for minutes, and a load balancer closes a response that is silent
 * for 60 s. CSV allows no filler, so the last line is held back, and each heartbeat sends one character of it.
 */
import { Readable } from "node:stream";
import type { Clock } from "@samsa/env";
import { type ExportFormat, exportHeaderLine } from "./export-format.ts";

/** The first byte is sent after two of these intervals. */
export const heartbeatMs = 25_000;
/** Records are sent in chunks of about this length. */
const chunkLength = 64 * 1024;

export function streamLines(lines: AsyncIterable<string>, format: ExportFormat, clock: Clock): Readable {
  let unsent = exportHeaderLine(format);
  const sendHeartbeat = (): void => {
    // JSON may begin with spaces.
    const [character = format === "jsonl" ? " " : ""] = unsent;
    unsent = unsent.slice(character.length);
    body.push(character);
    timer = clock.setTimer(heartbeatMs, sendHeartbeat);
  };
  let timer = clock.setTimer(heartbeatMs, sendHeartbeat);
  async function* chunks(): AsyncGenerator<string> {
    for await (const line of lines) {
      const chunk = unsent.length < chunkLength ? "" : unsent;
      unsent = unsent.slice(chunk.length) + line;
      if (chunk !== "") yield chunk;
    }
    timer.cancel();
    if (unsent !== "") yield unsent;
  }
  const body = Readable.from(chunks(), { objectMode: false });
  return body.once("close", () => timer.cancel());
}
