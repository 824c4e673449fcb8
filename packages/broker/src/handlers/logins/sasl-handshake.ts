/**
 * SaslHandshake (key 17): selects the mechanism for a login or a re-authentication (KIP-368). Versions 0 and 1.
 *
 * 0: the login's messages follow without headers; 1: each is a SaslAuthenticate (KIP-152).
 */

import { delegationTokenSecretKey, scramMechanismsOf } from "@samsa/metadata";
import type { SecurityImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import { createSaslConversation, effectiveListenerSaslConfig } from "../../logins/login-conversation.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";
import { refuseLogin } from "./refuse-login.ts";

export const saslHandshakeHandler: RequestHandler = defineHandler({
  name: "SASL_HANDSHAKE",
  request: saslHandshakeRequest,
  response: saslHandshakeResponse,
  versions: { lowest: 0, highest: 1 },
  authorize: "nothing",
  async handle(exchange, services) {
    const { connection, request, version } = exchange;
    const { login, listenerName } = connection;
    if (!login?.mayBegin || login.isInProgress) {
      if (login?.isInProgress) await refuseLogin(connection, services, "SaslHandshake during authentication");
      exchange.respond({ errorCode: errorCode.ILLEGAL_SASL_STATE });
      return;
    }
    const { configuration, partitions, tokenChecks, world } = services;
    const logins = effectiveListenerSaslConfig(configuration.current, listenerName);
    const mechanisms = [...logins.mechanisms];
    const mechanism = mechanisms.find((each) => each === request.mechanism);
    if (mechanism === undefined) {
      await refuseLogin(connection, services, `unsupported mechanism; supported are ${mechanisms.join(", ")}`);
      exchange.respond({ errorCode: errorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms });
      return;
    }
    const { security } = partitions.visible;
    const secretKey = delegationTokenSecretKey(configuration.current);
    const conversation = createSaslConversation(mechanism, logins, { security, secretKey, world, tokenChecks });
    const isRemoved = mechanism.startsWith("SCRAM")
      ? (user: string) => isUserRemoved(user, security, partitions.visible.security)
      : undefined;
    login.begin({ mechanism, conversation, isRemoved, isBare: version === 0 });
    exchange.respond({ errorCode: errorCode.NONE, mechanisms });
  },
});

/** The owner of a delegation token need not be a SCRAM user. Such a user is removed with the last token. */
function isUserRemoved(user: string, atLogin: SecurityImage, now: SecurityImage): boolean {
  if (scramMechanismsOf(now, user).length > 0) return false;
  if (scramMechanismsOf(atLogin, user).length > 0) return true;
  const principal = `User:${user}`;
  for (const { owner } of now.delegationTokens.values()) if (owner === principal) return false;
  return true;
}
