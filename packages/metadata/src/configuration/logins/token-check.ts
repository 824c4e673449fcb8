/**
 * How a listener validates tokens (OAUTHBEARER).
 *
 * Without a configured handler Apache Kafka accepts unsigned tokens, which anyone can write. Here they must be enabled
 * explicitly.
 */
import { type GroupsClaim, readGroupsClaim } from "../authorizer-settings.ts";
import type { BrokerConfig } from "../broker-config.ts";
import { ConfigurationError } from "../configuration-error.ts";
import { readAllowedUrl, withStaticAllowedUrls } from "./allowed-locations.ts";
import { parsedListenerSetting, rawListenerSetting, readLoginModule } from "./listener-settings.ts";

const classes = "org.apache.kafka.common.security.oauthbearer";
const signedHandler = `${classes}.OAuthBearerValidatorCallbackHandler`;
const unsignedHandler = `${classes}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`;
export const tokenValidatorClassNames: readonly string[] = [
  signedHandler,
  // The class name in Kafka 3.
  `${classes}.secured.OAuthBearerValidatorCallbackHandler`,
  unsignedHandler,
];
const validators: readonly string[] = [`${classes}.DefaultJwtValidator`, `${classes}.BrokerJwtValidator`];

/** Validation of signed tokens. */
export interface SignedTokenValidationConfig {
  readonly kind: "signed";
  readonly keys: JwksEndpoint;
  readonly issuer: string | undefined;
  /** A token must name one of these audiences. If the list is empty, the token must not name any. */
  readonly audiences: readonly string[];
  readonly clockSkewMs: number;
  readonly scopeClaim: string;
  readonly subjectClaim: string;
  readonly groupsClaim?: GroupsClaim;
}

/** Where to get the public keys that verify the tokens' signatures. */
export interface JwksEndpoint {
  readonly url: string;
  /** `ssl.*` settings for the connection to that address, if it needs them. */
  readonly tls: ReadonlyMap<string, string>;
  readonly refreshMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMsMax: number;
}

/** Validation of unsigned tokens, which anyone can create: only for tests. */
export interface UnsignedTokenValidationConfig {
  readonly kind: "unsigned";
  readonly clockSkewMs: number;
  readonly scopeClaim: string;
  readonly requiredScopes: readonly string[];
  readonly subjectClaim: string;
  readonly groupsClaim?: GroupsClaim;
}

export type TokenValidationConfig = SignedTokenValidationConfig | UnsignedTokenValidationConfig;

/** Throws `ConfigurationError`. */
export function readTokenValidationConfig(config: BrokerConfig, listener: string): TokenValidationConfig {
  // As in Kafka, only the key for this mechanism counts.
  const key = `listener.name.${listener.toLowerCase()}.oauthbearer.sasl.server.callback.handler.class`;
  const handler = config.texts.get(key)?.trim() ?? "";
  const options = readLoginModule(config, listener, "OAUTHBEARER")?.options ?? new Map<string, string>();
  const groupsClaim = readGroupsClaim(config.layers.fixed);
  const groups = groupsClaim === undefined ? {} : { groupsClaim };
  if (handler === unsignedHandler) return { ...unsignedTokenCheck(options), ...groups };
  if (tokenValidatorClassNames.includes(handler)) return { ...signedTokenCheck(config, listener, options), ...groups };
  throw new ConfigurationError(
    `${key} is required to validate tokens: ${signedHandler} verifies their signatures with the keys at sasl.oauthbearer.jwks.endpoint.url. (Without it, Apache Kafka accepts any token; ${unsignedHandler} does the same here.)`,
  );
}

function signedTokenCheck(
  config: BrokerConfig,
  listener: string,
  options: ReadonlyMap<string, string>,
): SignedTokenValidationConfig {
  const at = { listener, mechanism: "OAUTHBEARER" } as const;
  const value = (name: string) => parsedListenerSetting(config, `sasl.oauthbearer.${name}`, at);
  const audiences = value("expected.audience");
  const validator = String(value("jwt.validator.class"));
  if (!validators.includes(validator))
    throw new ConfigurationError(
      `sasl.oauthbearer.jwt.validator.class=${validator}: Java plug-in classes cannot be loaded; only ${validators[0]} is supported`,
    );
  const issuer = String(value("expected.issuer") ?? "") || undefined;
  if (issuer === undefined && value("allow.unverified.issuer") !== true)
    throw new ConfigurationError(
      `Listener ${listener} needs sasl.oauthbearer.expected.issuer: a provider can sign the tokens of other tenants with the same keys. To accept any issuer, set sasl.oauthbearer.allow.unverified.issuer=true`,
    );
  return {
    kind: "signed",
    keys: {
      url: readAllowedUrl(
        withStaticAllowedUrls((key) => rawListenerSetting(config, key, at), config.layers.fixed),
        "sasl.oauthbearer.jwks.endpoint.url",
      ),
      tls: new Map([...options].filter(([name]) => name.startsWith("ssl."))),
      refreshMs: atLeast(1, "jwks.endpoint.refresh.ms", value),
      retryBackoffMs: atLeast(1, "jwks.endpoint.retry.backoff.ms", value),
      retryBackoffMsMax: atLeast(1, "jwks.endpoint.retry.backoff.max.ms", value),
    },
    issuer,
    audiences: Array.isArray(audiences) ? audiences : [],
    clockSkewMs: atLeast(0, "clock.skew.seconds", value) * 1000,
    scopeClaim: String(value("scope.claim.name")),
    subjectClaim: String(value("sub.claim.name")),
  };
}

function atLeast(lowest: number, name: string, value: (name: string) => unknown): number {
  const number = Number(value(name));
  if (number >= lowest) return number;
  throw new ConfigurationError(`sasl.oauthbearer.${name}=${number} must be at least ${lowest}`);
}

function unsignedTokenCheck(options: ReadonlyMap<string, string>): UnsignedTokenValidationConfig {
  const option = (name: string) => options.get(`unsecuredValidator${name}`)?.trim() || undefined;
  const skew = option("AllowableClockSkewMs") ?? "0";
  if (!/^\d{1,15}$/.test(skew))
    throw new ConfigurationError("unsecuredValidatorAllowableClockSkewMs must be a number of milliseconds");
  return {
    kind: "unsigned",
    clockSkewMs: Number(skew),
    scopeClaim: option("ScopeClaimName") ?? "scope",
    requiredScopes: (option("RequiredScope") ?? "").split(/\s+/).filter((scope) => scope !== ""),
    subjectClaim: option("PrincipalClaimName") ?? "sub",
  };
}
