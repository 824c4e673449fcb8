/**
 * Sends requests for delegation tokens by raw frames, as several users, and returns responses that are comparable
 * between brokers.
 */
import { setTimeout } from "node:timers/promises";
import { type Encodable, type Int64, type MessageCodec, Reader } from "@samsa/protocol";
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { describeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import { describeDelegationTokenResponse } from "@samsa/protocol/messages/describe-delegation-token-response";
import { expireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import { expireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import { renewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import { renewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { nodePassword } from "./secured-settings.ts";

const create = [createDelegationTokenRequest, createDelegationTokenResponse] as const;
const renew = [renewDelegationTokenRequest, renewDelegationTokenResponse] as const;
const expire = [expireDelegationTokenRequest, expireDelegationTokenResponse] as const;
const describe = [describeDelegationTokenRequest, describeDelegationTokenResponse] as const;

const hourMs = 3_600_000;
const pollMs = 50;
const settledMsMax = 30_000;
const user = (principalName: string, principalType = "User") => ({ principalType, principalName });
const owner = (name: string, type = "User") => ({ ownerPrincipalType: type, ownerPrincipalName: name });

export interface Addresses {
  /** Requires authentication. */
  readonly broker: string;
  /** Requires authentication. */
  readonly controller: string;
  /** Requires no authentication. */
  readonly open: string;
}

/** Sends all requests and returns the responses by name. */
export async function tokenResponses({ broker, controller, open }: Addresses): Promise<Map<string, unknown>> {
  const responses = new Map<string, unknown>();
  const [shop, node, nobody, atController] = await Promise.all([
    logIn(broker, "shop"),
    logIn(broker, "node"),
    openRawConnection(open),
    logIn(controller, "node"),
  ]);
  const send = async <Request, Response extends object>(
    what: string,
    connection: RawConnection,
    [request, response]: readonly [MessageCodec<Request>, MessageCodec<Response>],
    message: Encodable<Request>,
    version = request.highestVersion,
  ): Promise<Response> => {
    const body = await connection.request(request, version, message);
    const reply = response.decode(new Reader(body), version);
    responses.set(what, comparable(reply));
    return reply;
  };
  /** Apache Kafka responds before all its components know the token or its new expiry time. */
  const isKnown = async (hmac: Buffer, anonymous: RawConnection, endMs: Int64) => {
    const deadlineMs = Date.now() + settledMsMax;
    const isSo = async () => {
      const { errorCode } = await send("known", anonymous, renew, { hmac, renewPeriodMs: -1 });
      const { tokens } = await send("known", node, describe, { owners: null });
      return errorCode === 63 && tokens.some((each) => each.hmac.equals(hmac) && each.expiryTimestamp === endMs);
    };
    for (; !(await isSo()); await setTimeout(pollMs))
      if (Date.now() > deadlineMs) throw new Error("a change of a token does not arrive");
  };
  for (const version of [1, 2, 3]) await send(`own token, version ${version}`, shop, create, {}, version);
  await send("a short life", shop, create, { maxLifetimeMs: 1000 });
  await send("a life that is too long", shop, create, { maxLifetimeMs: 1000 * hourMs });
  await send("somebody else's without a permission", shop, create, owner("node"));
  await send("an owner without a name", shop, create, owner("", "Group"));
  await send("a renewer that is no user", shop, create, { renewers: [user("all", "Group")] });
  await send("without a login", nobody, create, {});
  await send("without a login, for another", nobody, create, owner("node"), 3);
  const token = { renewers: [user("joe")] };
  const mine = await send("somebody else's", node, create, { ...owner("shop"), ...token });
  const theirs = await send("at the controller", atController, create, token);
  const [{ hmac }, { hmac: other }] = [mine, theirs];
  await isKnown(hmac, node, mine.expiryTimestampMs);
  await isKnown(other, shop, theirs.expiryTimestampMs);
  await send("renewed", shop, renew, { hmac, renewPeriodMs: -1 });
  await send("renewed for an hour", shop, renew, { hmac, renewPeriodMs: hourMs }, 1);
  const renewed = await send("renewed for too long", shop, renew, { hmac, renewPeriodMs: 1000 * hourMs });
  await send("renewed by the requester", node, renew, { hmac, renewPeriodMs: -1 });
  await send("renewed by another", shop, renew, { hmac: other, renewPeriodMs: -1 });
  const again = await send("renewed at the controller", atController, renew, { hmac: other, renewPeriodMs: -1 });
  await send("renewed without a login", nobody, renew, { hmac, renewPeriodMs: -1 });
  await send("renewed by a guess", shop, renew, { hmac: Buffer.from("guess"), renewPeriodMs: -1 });
  await isKnown(hmac, node, renewed.expiryTimestampMs);
  await isKnown(other, shop, again.expiryTimestampMs);
  await send("described", shop, describe, { owners: null });
  await send("described, version 1", shop, describe, { owners: null }, 1);
  await send("described for nobody", shop, describe, { owners: [] });
  await send("described for others", shop, describe, { owners: [user("node"), user("joe")] });
  await send("described for others by who may", node, describe, { owners: [user("shop")] });
  await send("described by renewer", node, describe, { owners: [user("joe")] });
  await send("described without a login", nobody, describe, { owners: null });
  await send("ended by another", shop, expire, { hmac: other, expiryTimePeriodMs: -1 });
  await send("ended by a guess", shop, expire, { hmac: Buffer.from("guess"), expiryTimePeriodMs: -1 });
  await send("ended without a login", nobody, expire, { hmac, expiryTimePeriodMs: -1 });
  await send("ended in an hour", shop, expire, { hmac, expiryTimePeriodMs: hourMs });
  await send("ended after its life", shop, expire, { hmac, expiryTimePeriodMs: 1000 * hourMs });
  await send("ended", shop, expire, { hmac, expiryTimePeriodMs: -1 });
  await send("ended at the controller", atController, expire, { hmac: other, expiryTimePeriodMs: -1 }, 1);
  for (const connection of [shop, node, nobody, atController]) connection.close();
  return responses;
}

async function logIn(address: string, name: string): Promise<RawConnection> {
  const connection = await openRawConnection(address);
  await connection.request(saslHandshakeRequest, 1, { mechanism: "PLAIN" });
  const body = await connection.request(saslAuthenticateRequest, 2, {
    authBytes: Buffer.from(`\0${name}\0${nodePassword}`),
  });
  const { errorCode } = saslAuthenticateResponse.decode(new Reader(body), 2);
  if (errorCode !== 0) throw new Error(`the login of ${name} was refused with ${errorCode}`);
  return connection;
}

/** Replaces ids and secrets by their lengths and times by the hours from now, and sorts the tokens. */
function comparable(response: object): unknown {
  const text = JSON.stringify(response, (name, value: unknown) => {
    if (name === "tokenId") return String(value).length;
    if (/timestamp/i.test(name) && Number(value) > 0) return `${Math.round((Number(value) - Date.now()) / hourMs)} h`;
    if (typeof value === "object" && value !== null && "data" in value) return (value.data as number[]).length;
    return value;
  });
  const parsed = JSON.parse(text) as { tokens?: unknown[] };
  parsed.tokens?.sort((one, two) => (JSON.stringify(one) < JSON.stringify(two) ? -1 : 1));
  return parsed;
}
