/** SaslAuthenticate with the forwarded address of a user (`forwarded-for.ts`). */
import type { MessageCodec } from "@samsa/protocol";
import {
  type SaslAuthenticateRequest,
  saslAuthenticateRequest,
} from "@samsa/protocol/messages/sasl-authenticate-request";
import { readForwardedFor, writeForwardedFor } from "./forwarded-field.ts";

export interface ForwardedSaslRequest extends SaslAuthenticateRequest {
  readonly forwardedFor?: string | undefined;
}

export const saslAuthenticateCodec: MessageCodec<ForwardedSaslRequest> = {
  ...saslAuthenticateRequest,
  encode(writer, version, message) {
    if (message.forwardedFor === undefined || version < saslAuthenticateRequest.flexibleFrom) {
      saslAuthenticateRequest.encode(writer, version, message);
      return;
    }
    writer.compactBytes(message.authBytes ?? Buffer.alloc(0), "authBytes");
    writeForwardedFor(writer, message.forwardedFor);
  },
  decode(reader, version) {
    if (version < saslAuthenticateRequest.flexibleFrom) return saslAuthenticateRequest.decode(reader, version);
    const authBytes = reader.compactBytes("authBytes");
    return { authBytes, forwardedFor: readForwardedFor(reader) };
  },
};
