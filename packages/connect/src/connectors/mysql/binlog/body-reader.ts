/** Reads the fields of an event's body in order. Throws at its end. */
export class BinlogEventBodyReader {
  at: number;
  readonly #body: Buffer;

  constructor(body: Buffer, at: number) {
    this.#body = body;
    this.at = at;
  }

  get hasEnded(): boolean {
    return this.at >= this.#body.length;
  }

  byte(): number {
    return this.#body.readUInt8(this.at++);
  }

  /** Not a copy. */
  bytes(length: number): Buffer {
    this.at += length;
    if (this.at > this.#body.length)
      throw new RangeError("A binlog event is truncated: a field extends beyond its end.");
    return this.#body.subarray(this.at - length, this.at);
  }

  /** A length-encoded integer. */
  number(): number {
    const first = this.byte();
    if (first < 251) return first;
    if (first === 254) return Number(this.bytes(8).readBigUInt64LE());
    const length = first === 252 ? 2 : 3;
    return this.bytes(length).readUIntLE(0, length);
  }
}
