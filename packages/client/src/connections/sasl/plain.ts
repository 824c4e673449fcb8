/** Sends the name and the password in plain text (RFC 4616). Use it only over TLS. */
import type { PasswordLogin, SaslConversation } from "./authenticator.ts";

export function startPlainConversation({ username, password }: PasswordLogin): SaslConversation {
  let isSent = false;
  return () => {
    if (isSent) return undefined;
    isSent = true;
    return Buffer.from(`\0${username}\0${password}`);
  };
}
