/**
 * SaslAuthenticate (key 36): the next message of a login. Versions 0 to 2.
 *
 * 1: the lifetime of the session (KIP-368); 2: flexible.
 */
import { saslAuthenticateCodec, verifyForwardedFor } from "@samsa/client/connections";
import { normalizeHostAddress } from "@samsa/metadata/acls";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { LoginRefusedError } from "../../logins/conversation.ts";
import { effectiveListenerSaslConfig } from "../../logins/login-conversation.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";
import { refuseLogin } from "./refuse-login.ts";

export const saslAuthenticateHandler: RequestHandler = defineHandler({
  name: "SASL_AUTHENTICATE",
  request: saslAuthenticateCodec,
  response: saslAuthenticateResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: "nothing",
  async handle(exchange, services) {
    const { connection, request } = exchange;
    const { login, listenerName } = connection;
    if (!login?.isInProgress) {
      const errorMessage = "SaslAuthenticate request received after successful authentication";
      exchange.respond({ errorCode: errorCode.ILLEGAL_SASL_STATE, errorMessage });
      return;
    }
    const { reauthMsMax } = effectiveListenerSaslConfig(services.configuration.current, listenerName);
    try {
      const { response: authBytes, sessionMs: sessionLifetimeMs } = await login.respond(
        request.authBytes,
        reauthMsMax,
        (user) => addressIn(request.forwardedFor, user, services.partitions.visible),
      );
      exchange.respond({ errorCode: errorCode.NONE, errorMessage: null, authBytes, sessionLifetimeMs });
    } catch (error) {
      if (!(error instanceof LoginRefusedError)) throw error;
      const errorMessage = error.clientMessage ?? login.failure;
      await refuseLogin(connection, services, error.message);
      exchange.respond({ errorCode: errorCode.SASL_AUTHENTICATION_FAILED, errorMessage });
    }
  },
});

/** Returns undefined if the client itself is at the other end of the connection. */
function addressIn(text: string | undefined, user: string, { cluster }: MetadataImage): string | undefined {
  if (text === undefined) return undefined;
  const address = verifyForwardedFor(text, user, (nodeId) => cluster.broker(nodeId)?.incarnationId);
  if (address !== undefined) return normalizeHostAddress(address);
  throw new LoginRefusedError(
    "the client forwards a user's address, but cannot prove that it is a node of this cluster",
  );
}
