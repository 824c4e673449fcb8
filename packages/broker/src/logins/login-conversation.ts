/** The authentication settings of a listener that are in effect, and the node's side of each mechanism. */
import assert from "node:assert";
import {
  type BrokerConfig,
  type ListenerLogins,
  listenerLogins,
  type SaslMechanism,
} from "@samsa/metadata/configuration";
import type { SaslConversation } from "./conversation.ts";
import { plainConversation } from "./plain.ts";
import { type ScramCredentialSource, scramConversation } from "./scram.ts";
import { oauthBearerConversation } from "./tokens/oauth-bearer.ts";
import type { TokenChecks } from "./tokens/token-checks.ts";

/** By listener; the configuration in effect is the same object until something changes. */
const read = new WeakMap<BrokerConfig, Map<string, ListenerLogins>>();

export function effectiveListenerLogins(config: BrokerConfig, listener: string): ListenerLogins {
  const byListener = read.get(config) ?? new Map<string, ListenerLogins>();
  read.set(config, byListener);
  const logins = byListener.get(listener) ?? listenerLogins(config, listener);
  byListener.set(listener, logins);
  return logins;
}

export function saslConversationFor(
  mechanism: SaslMechanism,
  { passwords, tokens }: ListenerLogins,
  users: ScramCredentialSource & { readonly tokenChecks: TokenChecks },
): SaslConversation {
  if (mechanism === "OAUTHBEARER") {
    assert(tokens !== undefined, "a listener with OAUTHBEARER has settings for token validation");
    return oauthBearerConversation(users.tokenChecks.checkBy(tokens));
  }
  return mechanism === "PLAIN" ? plainConversation(passwords) : scramConversation(mechanism, users);
}
