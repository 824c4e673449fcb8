/**
 * A table's change in a repartition topic (Kafka's `ChangedSerializer`). A flag in the last byte indicates which of the
 * two values it has. It has both if the old and the new value belong to the same new key.
 */
import assert from "node:assert";
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { checkNoTrailingBytes, readBytesBeforeSuffix } from "./reading.ts";

/** At least one of the two is set. */
export interface SerializedChange {
  readonly oldValue: Buffer | null;
  readonly newValue: Buffer | null;
}

const flagBytes = 1;
const varintBytesMax = 5;
const flags = { oldOnly: 0, newOnly: 1, both: 2 };
/**
 * Added to the flag if one more byte precedes it, which indicates whether the change is the latest of its key. Kafka
 * 4.3.1 reads that but never writes it.
 */
const withLatest = 3;

export function encodeChange({ oldValue, newValue }: SerializedChange): Buffer {
  const writer = new Writer(varintBytesMax + (newValue?.length ?? 0) + (oldValue?.length ?? 0) + flagBytes);
  if (newValue !== null && oldValue !== null) {
    writer.uvarint(zigzag(newValue.length));
    writer.raw(newValue);
    writer.raw(oldValue);
    writer.int8(flags.both);
  } else {
    const only = newValue ?? oldValue;
    assert(only !== null, "a change must have an old or a new value");
    writer.raw(only);
    writer.int8(newValue === null ? flags.oldOnly : flags.newOnly);
  }
  return writer.toBuffer();
}

export function decodeChange(bytes: Buffer): SerializedChange {
  const flag = bytes.at(-1);
  if (flag === undefined) throw new ProtocolError("flag", "is missing");
  if (flag > flags.both + withLatest) throw new ProtocolError("flag", `${flag} is unknown`);
  const bytesBehind = flag < withLatest ? flagBytes : flagBytes + 1;
  const reader = new Reader(bytes);
  const change = readValues(reader, flag % withLatest, bytesBehind);
  // Only the steps before the repartition topic use this byte.
  if (flag >= withLatest && (reader.int8("latest") & ~1) !== 0) throw new ProtocolError("latest", "is neither 0 nor 1");
  reader.skip(flagBytes, "flag");
  checkNoTrailingBytes(reader);
  return change;
}

function readValues(reader: Reader, flag: number, bytesBehind: number): SerializedChange {
  if (flag === flags.oldOnly)
    return { oldValue: readBytesBeforeSuffix(bytesBehind, reader, "oldValue"), newValue: null };
  if (flag === flags.newOnly)
    return { oldValue: null, newValue: readBytesBeforeSuffix(bytesBehind, reader, "newValue") };
  const newValue = reader.view(fromZigzag(reader.uvarint("newValue")), "newValue");
  return { oldValue: readBytesBeforeSuffix(bytesBehind, reader, "oldValue"), newValue };
}

/** Kafka writes the length as a signed number in zigzag encoding. */
function zigzag(length: number): number {
  return length * 2;
}

function fromZigzag(value: number): number {
  if (value % 2 === 1) throw new ProtocolError("newValue", "has a negative length");
  return value / 2;
}
