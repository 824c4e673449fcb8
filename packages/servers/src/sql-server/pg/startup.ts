/** The beginning of a connection: TLS, the client's parameters, and the login. */
import type { SecureContext } from "node:tls";
import { messageOf } from "@samsa/env";
import { HttpError } from "../../http-security/http-error.ts";
import type { Authenticator, SqlSession } from "../users/login.ts";
import type { Channel } from "./channel.ts";
import type { MessageReader } from "./message-reader.ts";
import { responseTypes } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";

/** The first message has one of these in place of a version. */
const requestCodes = { cancel: 80_877_102, tls: 80_877_103, gssapi: 80_877_104 };
/** Version 3.0. */
const protocolVersion = 3 << 16;
const cleartextPasswordRequest = 3;

type Startup =
  | { readonly kind: "cancel"; readonly processId: number; readonly secret: number }
  | { readonly kind: "session"; readonly parameters: ReadonlyMap<string, string> };

export async function readStartup(channel: Channel, tls: SecureContext | undefined): Promise<Startup> {
  const encryptions = new Set([requestCodes.tls, requestCodes.gssapi]);
  for (;;) {
    const message = await channel.receive(channel.limits.loginMessageBytesMax, 0);
    const code = message.int32();
    if (code === requestCodes.cancel) return { kind: "cancel", processId: message.int32(), secret: message.int32() };
    if (!encryptions.delete(code)) return { kind: "session", parameters: readParameters(channel, message, code) };
    channel.negotiateTls(code === requestCodes.tls ? tls : undefined);
  }
}

function readParameters({ output }: Channel, message: MessageReader, version: number): Map<string, string> {
  if (version >> 16 !== protocolVersion >> 16)
    throw new PgError("feature_not_supported", "Only version 3 of PostgreSQL's protocol is supported.");
  const parameters = new Map<string, string>();
  const extensions: string[] = [];
  for (let name = message.string(); name !== ""; name = message.string()) {
    const value = message.string();
    if (name.startsWith("_pq_.")) extensions.push(name);
    else if (name === "options") for (const [key, text] of settingsOfOptions(value)) parameters.set(key, text);
    else parameters.set(name.toLowerCase(), value);
  }
  message.end();
  if (version !== protocolVersion || extensions.length > 0) {
    output.begin(responseTypes.negotiateProtocolVersion).int32(protocolVersion).int32(extensions.length);
    for (const name of extensions) output.string(name);
    output.end();
  }
  return parameters;
}

/** Reads `-c name=value` and `--name=value`. A backslash escapes a space. */
function settingsOfOptions(options: string): (readonly [string, string])[] {
  const words = (options.match(/(?:\\.|\S)+/g) ?? []).filter((word) => word !== "-c");
  return words.map((word) => {
    const [, name, value = ""] = /^(?:-c|--)?([^=]+)=(.*)$/.exec(word.replaceAll(/\\(.)/g, "$1")) ?? [];
    if (name === undefined) throw new PgError("syntax_error", `The option ${word} is not of the form -c name=value.`);
    return [name.toLowerCase().replaceAll("-", "_"), value];
  });
}

/** The server logs in to the cluster as the user, so it needs the password itself, and cannot offer SCRAM. */
export async function logIn(channel: Channel, name: string, authenticate: Authenticator): Promise<SqlSession> {
  channel.output.begin(responseTypes.authentication).int32(cleartextPasswordRequest).end();
  const message = await channel.receive(channel.limits.loginMessageBytesMax);
  if (message.type !== "p") throw new PgError("protocol_violation", "Expected a password.");
  const password = message.string();
  const isJwt = /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/.test(password);
  const authorization = isJwt ? `Bearer ${password}` : `Basic ${Buffer.from(`${name}:${password}`).toString("base64")}`;
  try {
    return await authenticate({ headers: { authorization }, socket: channel });
  } catch (error) {
    const isWrong = error instanceof HttpError && error.statusCode === 401;
    throw new PgError(isWrong ? "invalid_password" : "cannot_connect_now", messageOf(error));
  }
}
