/** Formats a record's key and value for a dump: as text, or as a record of the metadata log. */
import { type MetadataRecord, metadataRecordSerde } from "@samsa/metadata";
import { BrokerConfig } from "@samsa/metadata/configuration";
import { configResourceType, ProtocolError } from "@samsa/protocol";
import { formatRecordAsJson } from "@samsa/protocol/record-json";
import { decodeUtf8LikeJava } from "./decode-utf8-like-java.ts";

export interface RecordContents {
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** A part that is undefined is not printed. */
export interface FormattedKeyValue {
  readonly key: string | undefined;
  readonly value: string | undefined;
}

export type RecordFormatter = (record: RecordContents) => FormattedKeyValue;

export function formatPlainRecord({ key, value }: RecordContents): FormattedKeyValue {
  return {
    key: key === null ? undefined : decodeUtf8LikeJava(key),
    value: value === null ? undefined : decodeUtf8LikeJava(value),
  };
}

export function formatMetadataRecord({ offset, value }: RecordContents): FormattedKeyValue {
  return { key: undefined, value: metadataText(offset, value) };
}

/**
 * Kafka's tool prints the passwords in broker configurations, and SCRAM credentials, from which a password can be
 * guessed.
 */
function withoutSecrets(record: MetadataRecord): string {
  const { type, version, message } = record;
  if (type === "UserScramCredentialRecord")
    return formatRecordAsJson(type, version, message).replace(
      /"(salt|storedKey|serverKey)":"[^"]*"/g,
      '"$1":"[hidden]"',
    );
  if (type !== "ConfigRecord" || message.value === null || message.resourceType !== configResourceType.broker)
    return formatRecordAsJson(type, version, message);
  const value = BrokerConfig.ofFile(new Map([[message.name, message.value]])).shown(message.name);
  return formatRecordAsJson(type, version, { ...message, value });
}

function metadataText(offset: number, value: Buffer | null): string {
  try {
    if (value === null) return `Error at ${offset}, skipping. The record has no value.`;
    const record = metadataRecordSerde.decode(value);
    const { type, version } = record;
    const name = type.replace(/([a-z0-9])([A-Z])/g, "$1_$2").toUpperCase();
    return `{"type":"${name}","version":${version},"data":${withoutSecrets(record)}}`;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return `Error at ${offset}, skipping. ${error.message}`;
  }
}
