/**
 * The fields of a message in Protocol Buffers' wire format, in order. The caller has to know their meaning, and whether
 * bytes are text or another message.
 */
import { ProtocolError } from "@samsa/protocol";

export interface ProtobufField {
  readonly number: number;
  /** The content of a length-delimited field; empty for numbers. */
  readonly bytes: Buffer;
  /** The varint's value; only meaningful up to `Number.MAX_SAFE_INTEGER`. */
  readonly integer: number;
}

const wireTypes = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;
const nothing = Buffer.alloc(0);
const varintBytesMax = 10;

/** Throws ProtocolError if the message is truncated or invalid. */
export function* readProtobufFields(message: Buffer): Generator<ProtobufField> {
  let at = 0;
  const varint = (): number => {
    let value = 0n;
    for (let shift = 0n, left = varintBytesMax; left > 0; left--, shift += 7n) {
      const byte = message[at++];
      if (byte === undefined) break;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return Number(BigInt.asIntN(64, value));
    }
    throw new ProtocolError("", "an unterminated varint");
  };
  const take = (length: number): Buffer => {
    if (length < 0 || at + length > message.length)
      throw new ProtocolError("", `a protobuf field has ${length} bytes, but only ${message.length - at} remain`);
    at += length;
    return message.subarray(at - length, at);
  };
  while (at < message.length) {
    const tag = varint();
    const number = Math.floor(tag / 8);
    switch (tag % 8) {
      case wireTypes.varint:
        yield { number, bytes: nothing, integer: varint() };
        break;
      case wireTypes.fixed64:
        yield { number, bytes: take(8), integer: 0 };
        break;
      case wireTypes.bytes:
        yield { number, bytes: take(varint()), integer: 0 };
        break;
      case wireTypes.fixed32:
        yield { number, bytes: take(4), integer: 0 };
        break;
      default:
        throw new ProtocolError("", `a protobuf field has the unknown wire type ${tag % 8}`);
    }
  }
}
