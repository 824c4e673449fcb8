/** Reads the settings of a registry from the file with those of its connection. They have Confluent's names. */
import { StartError } from "@samsa/commands/calling";
import { readProperties } from "@samsa/commands/properties";

export interface RegistryProperties {
  readonly topic: string;
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
}

const topicKey = "kafkastore.topic";
const groupKey = "schema.registry.group.id";
const sessionKey = "kafkagroup.session.timeout.ms";
const defaultSessionTimeoutMs = "10000";

/** Throws `StartError` if the timeout is not a number. */
export function readRegistryProperties(file: string | undefined): RegistryProperties {
  const properties = file === undefined ? new Map<string, string>() : readProperties(file);
  const textOf = (key: string, defaultValue: string) => properties.get(key)?.trim() || defaultValue;
  const session = textOf(sessionKey, defaultSessionTimeoutMs);
  if (!/^\d{1,9}$/.test(session) || Number(session) === 0)
    throw new StartError(`${sessionKey}=${session} in ${file} is not a number of milliseconds.`);
  return {
    topic: textOf(topicKey, "_schemas"),
    groupId: textOf(groupKey, "schema-registry"),
    sessionTimeoutMs: Number(session),
  };
}
