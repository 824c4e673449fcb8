/** Splits a byte stream into frames, each with a length prefix. */
const lengthBytes = 4;

export class FrameSplitter {
  #bytes: Buffer = Buffer.alloc(0);

  /** Returns the frames that these bytes complete. */
  take(bytes: Buffer): Buffer[] {
    this.#bytes = Buffer.concat([this.#bytes, bytes]);
    const frames: Buffer[] = [];
    let start = 0;
    while (start + lengthBytes <= this.#bytes.length) {
      const end = start + lengthBytes + this.#bytes.readInt32BE(start);
      if (end > this.#bytes.length) break;
      frames.push(this.#bytes.subarray(start, end));
      start = end;
    }
    this.#bytes = this.#bytes.subarray(start);
    return frames;
  }
}

/** Returns the frame without its length prefix. */
export function contentOf(frame: Buffer): Buffer {
  return frame.subarray(lengthBytes);
}
