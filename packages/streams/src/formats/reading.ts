/** Functions that the formats share. Each throws ProtocolError if the bytes are invalid. */
import { ProtocolError, type Reader } from "@samsa/protocol";

/** Timestamps and offsets are numbers here. Larger values are invalid. */
export function readInt64(reader: Reader, field: string): number {
  const value = reader.int64(field);
  if (typeof value === "bigint") throw new ProtocolError(field, `${value} is not a safe integer`);
  return value;
}

/** Reads the time that begins this many bytes before the end of a key, without any allocation. */
export function readTimeBeforeEnd(key: Buffer, bytes: number): number {
  return key.readInt32BE(key.length - bytes) * 2 ** 32 + key.readUInt32BE(key.length - bytes + 4);
}

/** Reads a part without a length. It ends `bytesBehind` bytes before the end. */
export function readBytesBeforeSuffix(bytesBehind: number, reader: Reader, field: string): Buffer {
  const length = reader.remaining - bytesBehind;
  if (length < 0)
    throw new ProtocolError(field, `${bytesBehind} bytes must follow, but only ${reader.remaining} remain`);
  return reader.view(length, field);
}

export function checkNoTrailingBytes(reader: Reader): void {
  if (reader.remaining > 0) throw new ProtocolError("", `${reader.remaining} trailing bytes`);
}
