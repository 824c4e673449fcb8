/**
 * The tagged field with a forwarded address (`forwarded-for.ts`). Apache Kafka ignores unknown tagged fields, and uses
 * the address of the server that forwards.
 */
import type { Reader, Writer } from "@samsa/protocol";

/** Kafka numbers its own tags from 0. */
const tag = 9092;

/** Writes the tagged fields of a message, of which this is the only one. */
export function writeForwardedFor(writer: Writer, forwardedFor: string): void {
  writer.uvarint(1);
  const begin = writer.beginTaggedField(tag);
  writer.compactString(forwardedFor, "forwardedFor");
  writer.endTaggedField(begin);
}

/** Reads the tagged fields of a message. Returns undefined if this one is missing. */
export function readForwardedFor(reader: Reader): string | undefined {
  return readTaggedString(reader, tag);
}

/** Reads the tagged fields of a message. Returns the text with this tag; undefined if it is missing. */
export function readTaggedString(reader: Reader, ownTag: number): string | undefined {
  return readTaggedField(reader, ownTag, () => reader.compactString("tagged field"));
}

/** Like `readTaggedString`, for any value. */
export function readTaggedField<Value>(reader: Reader, ownTag: number, read: () => Value): Value | undefined {
  let value: Value | undefined;
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const found = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    if (found !== ownTag) {
      reader.skip(end - reader.position, "tagged field");
      continue;
    }
    value = read();
    reader.checkTaggedFieldEnd(end, "tagged field");
  }
  return value;
}
