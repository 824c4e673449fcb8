/** The Connect worker of a console, for operations that need one, and their input for a new connector. */
import { KafkaError } from "@samsa/client";
import { type Static, Type } from "typebox";
import type { ConnectWorker, ConsoleContext, NewConnector } from "./context.ts";

export function requireConnectWorker({ connect }: ConsoleContext): ConnectWorker {
  if (connect === undefined) throw new KafkaError("BAD_VALUE", "This console has no Connect worker.");
  return connect;
}

const texts = Type.Record(Type.String(), Type.String());

export const newConnectorSchema = Type.Object({
  connector: Type.String(),
  plugin: Type.String({ minLength: 1 }),
  settings: texts,
  /** The settings that are passwords. */
  passwords: texts,
});

export const editedConnectorSchema = Type.Object({
  ...newConnectorSchema.properties,
  /** The passwords that remain as they are, by the names of their settings. */
  kept: Type.Array(Type.String()),
});

type Input = Static<typeof newConnectorSchema>;

/** A reference such as `${env:NAME}` is no secret. */
export function hasLiteralPassword({ passwords }: Input): boolean {
  return Object.values(passwords).some((value) => !/^\$\{[^}]*\}$/.test(value));
}

export function connectorFromInput({ connector, plugin, settings, passwords }: Input): NewConnector {
  return { connector, plugin, settings: { ...settings, ...passwords } };
}
