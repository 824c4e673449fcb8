/** The authentication settings of a listener that are in effect, and the node's side of each mechanism. */
import assert from "node:assert";
import {
  type BrokerConfig,
  type ListenerSaslConfig,
  readListenerSaslConfig,
  type SaslMechanism,
} from "@samsa/metadata/configuration";
import type { SaslConversation } from "./conversation.ts";
import { createPlainConversation } from "./plain.ts";
import { createScramConversation, type ScramCredentialSource } from "./scram.ts";
import { createOauthBearerConversation } from "./tokens/oauth-bearer.ts";
import type { OauthTokenValidators } from "./tokens/token-checks.ts";

/** By listener; the configuration in effect is the same object until something changes. */
const read = new WeakMap<BrokerConfig, Map<string, ListenerSaslConfig>>();

export function effectiveListenerSaslConfig(config: BrokerConfig, listener: string): ListenerSaslConfig {
  const byListener = read.get(config) ?? new Map<string, ListenerSaslConfig>();
  read.set(config, byListener);
  const logins = byListener.get(listener) ?? readListenerSaslConfig(config, listener);
  byListener.set(listener, logins);
  return logins;
}

export function createSaslConversation(
  mechanism: SaslMechanism,
  { passwords, tokens }: ListenerSaslConfig,
  users: ScramCredentialSource & { readonly tokenChecks: OauthTokenValidators },
): SaslConversation {
  if (mechanism === "OAUTHBEARER") {
    assert(tokens !== undefined, "a listener with OAUTHBEARER has settings for token validation");
    return createOauthBearerConversation(users.tokenChecks.checkBy(tokens));
  }
  return mechanism === "PLAIN" ? createPlainConversation(passwords) : createScramConversation(mechanism, users);
}
