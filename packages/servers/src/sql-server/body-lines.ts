/** Splits a body into lines while it is received. */
import { RequestRefused } from "./request-refused.ts";

const lineFeed = 0x0a;

/** Throws a 413 if a line is too long. */
export async function* readBodyLines(body: AsyncIterable<Buffer>, bytesMax: number): AsyncGenerator<Buffer, undefined> {
  // A long line arrives in many chunks, which are joined only once.
  const begun: Buffer[] = [];
  let begunBytes = 0;
  for await (const bytes of body) {
    let start = 0;
    for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, start)) {
      yield Buffer.concat([...begun.splice(0), bytes.subarray(start, end)]);
      begunBytes = 0;
      start = end + 1;
    }
    begun.push(bytes.subarray(start));
    begunBytes += bytes.length - start;
    if (begunBytes > bytesMax) throw new RequestRefused(413, `A line can have at most ${bytesMax} bytes.`);
  }
  if (begunBytes > 0) yield Buffer.concat(begun);
}

/** Throws a 413 if the line is too long. */
export async function splitFirstLine(
  body: AsyncIterableIterator<Buffer>,
  bytesMax: number,
): Promise<{ readonly line: Buffer; readonly rest: AsyncIterable<Buffer> }> {
  const begun: Buffer[] = [];
  let after: Buffer | undefined;
  for (let begunBytes = 0; after === undefined;) {
    const { done, value: bytes } = await body.next();
    if (done) break;
    const end = bytes.indexOf(lineFeed);
    if (end >= 0) after = bytes.subarray(end + 1);
    begun.push(end >= 0 ? bytes.subarray(0, end) : bytes);
    begunBytes += end >= 0 ? end : bytes.length;
    if (begunBytes > bytesMax) throw new RequestRefused(413, `A line can have at most ${bytesMax} bytes.`);
  }
  async function* rest(): AsyncGenerator<Buffer> {
    if (after !== undefined) yield after;
    yield* body;
  }
  return { line: Buffer.concat(begun), rest: rest() };
}
