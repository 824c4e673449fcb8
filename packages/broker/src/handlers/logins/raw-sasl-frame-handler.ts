/**
 * A login message as clients of Kafka 0.10 send it, after version 0 of SaslHandshake: the frame is the bare message,
 * and so is the response's. A failed login gets no error message.
 */
import { apiKey, type RequestHeader } from "@samsa/protocol";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { LoginRefusedError } from "../../logins/conversation.ts";
import { effectiveListenerSaslConfig } from "../../logins/login-conversation.ts";
import type { RequestHandler } from "../handler.ts";
import { refuseLogin } from "./refuse-login.ts";

/** Stands in for the header that such a frame does not have. */
export const rawSaslFrameHeader: RequestHeader = {
  apiKey: apiKey.SASL_AUTHENTICATE,
  apiVersion: 0,
  correlationId: 0,
  clientId: null,
  bodyStart: 0,
};

const lengthBytes = 4;

export const rawSaslFrameHandler: RequestHandler = {
  apiKey: apiKey.SASL_AUTHENTICATE,
  name: "SASL_AUTHENTICATE",
  response: saslAuthenticateResponse,
  lowestVersion: 0,
  highestVersion: 0,
  advertisedLowestVersion: 0,
  async begin(slot, services) {
    const { connection, frame } = slot;
    const { reauthMsMax } = effectiveListenerSaslConfig(services.configuration.current, connection.listenerName);
    try {
      const { response = Buffer.alloc(0) } = (await connection.login?.respond(frame.bytes, reauthMsMax)) ?? {};
      const length = Buffer.alloc(lengthBytes);
      length.writeInt32BE(response.length);
      slot.finish([length, response], undefined);
    } catch (error) {
      if (!(error instanceof LoginRefusedError)) throw error;
      await refuseLogin(connection, services, error.message);
      slot.finish(undefined, undefined);
    }
  },
};
