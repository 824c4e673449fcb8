/**
 * The serialized response to a command. The first byte indicates whether the command was accepted. It is followed by
 * the events, each prefixed with its length, or by the reason for the refusal.
 */
import { ProtocolError, Reader, Writer } from "@samsa/protocol";
import { checkNoTrailingBytes, readBytesBeforeSuffix } from "../formats/reading.ts";

export type CommandResponse = { readonly events: readonly Buffer[] } | { readonly refusal: string };

const accepted = 0;
const refused = 1;
const lengthBytes = 4;

export function encodeCommandResponse(response: CommandResponse): Buffer {
  const writer = new Writer();
  if ("refusal" in response) {
    writer.int8(refused);
    writer.raw(Buffer.from(response.refusal));
  } else {
    writer.int8(accepted);
    writer.arrayLength(response.events.length);
    for (const event of response.events) writer.bytes(event, "event");
  }
  return writer.toBuffer();
}

export function decodeCommandResponse(bytes: Buffer): CommandResponse {
  const reader = new Reader(bytes);
  const kind = reader.int8("kind");
  if (kind === refused) return { refusal: readBytesBeforeSuffix(0, reader, "refusal").toString() };
  if (kind !== accepted) throw new ProtocolError("kind", `${kind} is unknown`);
  const events: Buffer[] = [];
  for (let left = reader.arrayLength(lengthBytes, "events"); left > 0; left--) events.push(reader.bytes("event"));
  checkNoTrailingBytes(reader);
  return { events };
}

/** The header with the details of a refusal. They are not in the value, which earlier releases must be able to read. */
export const refusalHeader = "refusal";

export interface RefusalDetails {
  readonly code?: string | number;
  readonly isUnexpected?: boolean;
}

/** Returns undefined if there are no details. */
export function encodeRefusalDetails(error: unknown, isUnexpected: boolean): Buffer | undefined {
  const code = codeOf(error);
  return code === undefined && !isUnexpected ? undefined : Buffer.from(JSON.stringify({ code, isUnexpected }));
}

export function decodeRefusalDetails(header = "{}"): RefusalDetails {
  try {
    const details: RefusalDetails = JSON.parse(header);
    const code = codeOf(details);
    return { ...(code !== undefined && { code }), ...(details.isUnexpected === true && { isUnexpected: true }) };
  } catch {
    return {};
  }
}

function codeOf(error: unknown): string | number | undefined {
  const { code }: { readonly code?: unknown } = Object(error);
  return typeof code === "string" || typeof code === "number" ? code : undefined;
}
