/** A position in the oplog, and its form as Debezium's offset. */
import type { Document } from "mongodb";
import { ConfigurationRefused, type SourceOffset } from "../../../connector/index.ts";
import type { MongoDriver } from "../connection.ts";

export interface OplogTime {
  readonly t: number;
  readonly i: number;
}

export interface OplogPosition {
  readonly time: OplogTime;
  /** The resume token after which the stream continues. Without one it begins at `time`. */
  readonly token: Document | undefined;
}

export const compareOplogTimes = (a: OplogTime, b: OplogTime): number => a.t - b.t || a.i - b.i;

/** A token's hexadecimal data begins with a type and the time. */
export function resumeTokenToOplogPosition(token: Document): OplogPosition {
  const bytes = Buffer.from(String(token._data), "hex");
  return { time: { t: bytes.readUInt32BE(1), i: bytes.readUInt32BE(5) }, token };
}

/** Returns the data of a token without the number of a fragment, which precedes its end mark. It sorts like the events. */
export const wholeEventTokenData = (token: Document): string =>
  String(token._data).replace(/(?<=00)2B(?!00)..(?=04$)/, "");

export const firstFragmentTokenData = (token: Document): string => wholeEventTokenData(token).replace(/04$/, "2904");

export function oplogPositionToSourceOffset({ BSON }: MongoDriver, { time, token }: OplogPosition): SourceOffset {
  const stored = token && { resume_token: Buffer.from(BSON.serialize(token)).toString("base64") };
  return { sec: time.t, ord: time.i, ...stored };
}

/** Undefined at the first start, and after an unfinished snapshot of Debezium. */
export function sourceOffsetToOplogPosition(
  { BSON }: MongoDriver,
  offset: SourceOffset | undefined,
): OplogPosition | undefined {
  if (offset === undefined || offset.initsync === true) return undefined;
  const { sec, ord, resume_token: token } = offset;
  try {
    // Earlier versions of Debezium stored only the data.
    if (typeof token === "string")
      return resumeTokenToOplogPosition(
        /^82[\dA-F]+$/.test(token) ? { _data: token } : BSON.deserialize(Buffer.from(token, "base64")),
      );
  } catch (cause) {
    throw new ConfigurationRefused('The field "resume_token" of the offset is not a MongoDB resume token.', { cause });
  }
  if (typeof sec === "number" && typeof ord === "number") return { time: { t: sec, i: ord }, token: undefined };
  throw new ConfigurationRefused('The offset needs the field "resume_token", or the numbers "sec" and "ord".');
}
