/** Logins with PLAIN (RFC 4616): the client sends its name and its password in clear text. */
import { createHash, timingSafeEqual } from "node:crypto";
import { checkAuthorizationId, LoginRefusedError, type SaslConversation } from "./conversation.ts";

const parts = 3;

export function createPlainConversation(passwords: ReadonlyMap<string, string>): SaslConversation {
  return (message) => {
    const texts = message.toString("utf8").split("\0");
    const [identity = "", user = "", password = ""] = texts;
    if (texts.length !== parts)
      throw refusal(
        `the PLAIN message has ${texts.length} fields; expected ${parts}`,
        "Invalid SASL/PLAIN response: expected 3 tokens",
      );
    if (user === "") throw refusal("the user name is empty", "Authentication failed: username not specified");
    if (password === "") throw refusal("the password is empty", "Authentication failed: password not specified");
    const expected = passwords.get(user);
    const isRight = isSame(password, expected ?? "");
    if (expected === undefined || !isRight)
      throw refusal(
        expected === undefined ? "unknown user" : `wrong password for ${user}`,
        "Authentication failed: Invalid username or password",
      );
    checkAuthorizationId(identity, user);
    return { response: Buffer.alloc(0), user };
  };
}

function refusal(reason: string, clientMessage: string): LoginRefusedError {
  return new LoginRefusedError(reason, clientMessage);
}

/** Compares in constant time for texts of the same lengths. */
function isSame(left: string, right: string): boolean {
  const digest = (text: string) => createHash("sha256").update(text).digest();
  return timingSafeEqual(digest(left), digest(right));
}
