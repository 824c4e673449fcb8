/**
 * Formats records of the coordinators' logs (`__consumer_offsets`, `__transaction_state`, `__share_group_state`) as
 * JSON, like Kafka's tool.
 */
import { decodeMessage, type MessageCodec, ProtocolError } from "@samsa/protocol";
import type { CoordinatorRecordCodecs, CoordinatorRecords } from "@samsa/protocol/coordinator-records";
import { consumerProtocolAssignment } from "@samsa/protocol/messages/consumer-protocol-assignment";
import { consumerProtocolSubscription } from "@samsa/protocol/messages/consumer-protocol-subscription";
import { formatRecordAsJson } from "@samsa/protocol/record-json";
import { DumpError } from "./dump-options.ts";
import type { FormattedKeyValue, RecordFormatter } from "./record-contents.ts";

/** Keys are not versioned: the number in the position of the version is the record type. */
const keyVersion = 0;
const numberBytes = 2;

/** The decoder throws `DumpError` for a record without a key, which also ends Kafka's tool. */
export function createCoordinatorRecordFormatter(records: CoordinatorRecords): RecordFormatter {
  return ({ offset, key, value }) => {
    if (key === null)
      throw new DumpError(
        `Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`,
      );
    try {
      const type = numberOf(key, "key");
      const codecs = records.get(type);
      if (codecs === undefined) return instead(`Unknown record type ${type} at offset ${offset}, skipping.`);
      const keyJson = messageJson(codecs.key, keyVersion, key.subarray(numberBytes));
      return {
        key: `{"type":"${type}","data":${keyJson}}`,
        value: value === null ? "<DELETE>" : valueText(codecs, value),
      };
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return instead(`Error at offset ${offset}, skipping. ${error.message}`);
    }
  };
}

/** Kafka's tool prints the error instead of the key. */
function instead(message: string): FormattedKeyValue {
  return { key: message, value: undefined };
}

function numberOf(bytes: Buffer, what: string): number {
  if (bytes.length < numberBytes) throw new ProtocolError(what, "is too short for a version");
  return bytes.readInt16BE(0);
}

function messageJson(codec: MessageCodec<object>, version: number, bytes: Buffer): string {
  return formatRecordAsJson(codec.name, version, decodeMessage(codec, version, bytes));
}

function valueText({ value: codec }: CoordinatorRecordCodecs, value: Buffer): string {
  const version = numberOf(value, "value");
  const json = messageJson(codec, version, value.subarray(numberBytes));
  const data = codec.name === "GroupMetadataValue" ? withMembersDecoded(json) : json;
  return `{"version":"${version}","data":${data}}`;
}

const memberMessages: { readonly [field: string]: MessageCodec<object> } = {
  subscription: consumerProtocolSubscription,
  assignment: consumerProtocolAssignment,
};

/**
 * Replaces the base64 of the messages that consumers of a classic group exchange by JSON. Quotes inside strings are
 * escaped, so the pattern matches only fields.
 */
function withMembersDecoded(json: string): string {
  if (!json.startsWith('{"protocolType":"consumer",')) return json;
  return json.replace(/"(subscription|assignment)":"([^"]*)"/g, (field, name: string, base64: string) => {
    const codec = memberMessages[name];
    return (codec && decodedJson(name, codec, Buffer.from(base64, "base64"))) ?? field;
  });
}

/** Returns undefined if the bytes are not a message of that protocol. */
function decodedJson(name: string, codec: MessageCodec<object>, bytes: Buffer): string | undefined {
  try {
    // A later version only appends fields to the known ones.
    const version = Math.min(numberOf(bytes, name), codec.highestVersion);
    return `"${name}":${messageJson(codec, version, bytes.subarray(numberBytes))}`;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return undefined;
  }
}
