/** Splits a body into lines while it is received. */
import { RequestRefused } from "./request-refused.ts";

/** Throws a 413 if a line is too long. */
export async function* readBodyLines(
  body: AsyncIterable<Buffer>,
  lengthMax: number,
): AsyncGenerator<string, undefined> {
  const decoder = new TextDecoder();
  let begun = "";
  for await (const bytes of body) {
    const text = decoder.decode(bytes, { stream: true });
    // A long line arrives in many chunks, which are joined only once.
    const [rest = "", ...lines] = text.split("\n").reverse();
    for (const line of lines.reverse()) {
      yield begun + line;
      begun = "";
    }
    begun += rest;
    if (begun.length > lengthMax) throw new RequestRefused(413, `A line can have at most ${lengthMax} characters.`);
  }
  if (begun !== "") yield begun;
}
