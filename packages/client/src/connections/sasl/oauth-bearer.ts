/** Authenticates with a token that another server has issued (RFC 7628). */
import { KafkaError } from "../../kafka-error.ts";
import type { SaslConversation, TokenLogin } from "./authenticator.ts";

const separator = "\x01";

export function startOAuthBearerConversation({ token, extensions = {} }: TokenLogin): SaslConversation {
  let isSent = false;
  return async (received) => {
    // The broker responds to a valid token with an empty message.
    if (isSent && received.length > 0)
      throw new KafkaError("SASL_AUTHENTICATION_FAILED", `the token was rejected: ${received.toString("utf8")}`);
    if (isSent) return undefined;
    isSent = true;
    const given: unknown = await token();
    // A token that was read from a file may be a Buffer.
    if (typeof given !== "string" && !Buffer.isBuffer(given))
      throw new KafkaError("BAD_OPTION", "`token` must return a string");
    const pairs = Object.entries(extensions).flatMap(([name, value]) =>
      value === undefined || value === null ? [] : `${name}=${value}${separator}`,
    );
    return Buffer.from(`n,,${separator}auth=Bearer ${given}${separator}${pairs.join("")}${separator}`);
  };
}
