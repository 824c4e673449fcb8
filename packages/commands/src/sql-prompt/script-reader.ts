/** Reads a script while it runs, because the data of COPY in it can be larger than the memory. */
import { createReadStream } from "node:fs";
import { detectUnicodeEncoding } from "@samsa/env";
import { StartError } from "../calling/start-error.ts";

const lineFeed = 0x0a;

export class ScriptReader {
  /** The lines that `copyData` has taken, with their end markers. */
  dataLines = 0;
  readonly #chunks: AsyncIterator<Uint8Array>;
  /** Whole lines, except at the end of the input. */
  #lines: Buffer = Buffer.alloc(0);
  #begun: Uint8Array[] = [];

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#chunks = input[Symbol.asyncIterator]();
  }

  /** Returns lines up to the first that can end a statement, because data may follow it. Undefined at the end. */
  async nextLines(): Promise<Buffer | undefined> {
    if (!(await this.#fill())) return undefined;
    const end = this.#lines.findIndex((byte) => byte === 0x3b || byte === 0x5c);
    return this.#take(end === -1 ? 0 : this.#lines.indexOf(lineFeed, end) + 1);
  }

  /** Yields the bytes up to the line `\.`. With `needsEnd`, an input that ends before it was cut off. */
  async *copyData(needsEnd: boolean): AsyncGenerator<Buffer, void, undefined> {
    while (await this.#fill()) {
      const marker = /(?<=^|\n)\\\.(?:\r?\n|$)/.exec(this.#lines.toString("latin1"));
      const bytes = this.#take(marker === null ? 0 : marker.index + marker[0].length);
      for (let at = bytes.indexOf(lineFeed); at >= 0; at = bytes.indexOf(lineFeed, at + 1)) this.dataLines++;
      yield bytes.subarray(0, marker?.index);
      if (marker !== null) return;
    }
    if (needsEnd) throw new StartError("The file ends within the data of COPY, before its line \\.");
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  /** Zero takes all. */
  #take(length: number): Buffer {
    const taken = this.#lines.subarray(0, length || undefined);
    this.#lines = this.#lines.subarray(taken.length);
    return taken;
  }

  /** Returns false at the end of the input. */
  async #fill(): Promise<boolean> {
    while (this.#lines.length === 0) {
      const { done, value: chunk } = await this.#chunks.next();
      const end = done ? 0 : chunk.lastIndexOf(lineFeed) + 1;
      if (done || end > 0)
        this.#lines = Buffer.concat([...this.#begun.splice(0), ...(done ? [] : [chunk.subarray(0, end)])]);
      if (done) break;
      this.#begun.push(chunk.subarray(end));
    }
    return this.#lines.length > 0;
  }
}

/** Yields a file without its byte-order mark. UTF-16 becomes UTF-8. */
export async function* readFileAsUtf8(path: string): AsyncGenerator<Uint8Array, void, undefined> {
  let decoder: TextDecoder | "none" | undefined;
  for await (let bytes of createReadStream(path) as AsyncIterable<Buffer>) {
    if (decoder === undefined) {
      const encoding = detectUnicodeEncoding(bytes);
      decoder = encoding === "utf-8" ? "none" : new TextDecoder(encoding, { fatal: true });
      if (bytes.toString("hex", 0, 3) === "efbbbf") bytes = bytes.subarray(3);
    }
    yield decoder === "none" ? bytes : decodeUtf16(decoder, bytes);
  }
  if (typeof decoder === "object") decodeUtf16(decoder, undefined);
}

function decodeUtf16(decoder: TextDecoder, bytes: Buffer | undefined): Buffer {
  try {
    return Buffer.from(decoder.decode(bytes, { stream: bytes !== undefined }));
  } catch (cause) {
    throw new StartError("The file is not valid UTF-16. Save it as UTF-8.", { cause });
  }
}
