/** An OAuth server that signs tokens and publishes its keys, and the settings of nodes that trust it. */
import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { createServer } from "node:http";

/**
 * Each is a client id and its own secret. `stranger` gets a token that is signed with another key, `late` an expired
 * one.
 */
export type TokenKind = "shop" | "node" | "stranger" | "late";

export interface TokenProvider {
  readonly url: string;
  /** The `sub` claim is the kind. */
  token(kind: TokenKind): string;
  close(): void;
}

const classes = "org.apache.kafka.common.security.oauthbearer";
const keyId = "one";

/** Tokens are valid for `lifetimeSeconds`. */
export async function startTokenProvider(lifetimeSeconds = 600, host = "127.0.0.1"): Promise<TokenProvider> {
  const [own, other] = [1, 2].map(() => generateKeyPairSync("rsa", { modulusLength: 2048 }));
  if (own === undefined || other === undefined) throw new Error("no keys");
  const keys = JSON.stringify({ keys: [{ ...own.publicKey.export({ format: "jwk" }), kid: keyId, alg: "RS256" }] });
  const token = (kind: TokenKind) => {
    const iat = Math.floor(Date.now() / 1000) - (kind === "late" ? 2 * lifetimeSeconds : 0);
    const claims = { iss: "provider", aud: "kafka", sub: kind, scope: "all", iat, exp: iat + lifetimeSeconds };
    return signed(claims, kind === "stranger" ? other.privateKey : own.privateKey);
  };
  const server = createServer((request, response) => {
    response.setHeader("content-type", "application/json");
    if (request.url === "/keys") {
      response.end(keys);
      return;
    }
    const [, credentials = ""] = request.headers.authorization?.split(" ") ?? [];
    const [name = "", secret] = Buffer.from(credentials, "base64").toString().split(":");
    if (request.method !== "POST" || name !== secret) response.writeHead(401).end('{"error":"invalid_client"}');
    else response.end(JSON.stringify({ access_token: token(name as TokenKind), token_type: "Bearer" }));
  });
  await new Promise<void>((resolve) => void server.listen(0, host, resolve));
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  const url = `http://${host}:${address.port}`;
  // Apache Kafka's brokers and tools, and samsa's commands, only connect to these addresses.
  const allowed = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${url}/keys,${url}/token`;
  process.env.JAVA_TOOL_OPTIONS = allowed;
  process.env.KAFKA_OPTS = allowed;
  return { url, token, close: () => void server.close() };
}

function signed(claims: object, key: KeyObject): string {
  const text = [{ alg: "RS256", kid: keyId }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${sign("sha256", Buffer.from(text), key).toString("base64url")}`;
}

/** Settings with which Java's clients and samsa's commands request a token of that kind. */
export function tokenLoginSettings({ url }: TokenProvider, kind: TokenKind): Record<string, string> {
  return {
    "sasl.login.callback.handler.class": `${classes}.OAuthBearerLoginCallbackHandler`,
    "sasl.oauthbearer.token.endpoint.url": `${url}/token`,
    "sasl.jaas.config": `${classes}.OAuthBearerLoginModule required clientId="${kind}" clientSecret="${kind}";`,
  };
}

/** All listeners require a token, also for connections between nodes. */
export function tokenListeners(provider: TokenProvider): Record<string, string> {
  const { "sasl.oauthbearer.token.endpoint.url": tokenUrl = "", ...own } = tokenLoginSettings(provider, "node");
  const ofListener = {
    ...own,
    "sasl.server.callback.handler.class": `${classes}.OAuthBearerValidatorCallbackHandler`,
  };
  return {
    "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
    "inter.broker.listener.name": "PLAINTEXT",
    "sasl.enabled.mechanisms": "OAUTHBEARER",
    "sasl.mechanism.inter.broker.protocol": "OAUTHBEARER",
    "sasl.mechanism.controller.protocol": "OAUTHBEARER",
    "sasl.oauthbearer.jwks.endpoint.url": `${provider.url}/keys`,
    "sasl.oauthbearer.token.endpoint.url": tokenUrl,
    "sasl.oauthbearer.expected.issuer": "provider",
    "sasl.oauthbearer.expected.audience": "kafka",
    ...Object.fromEntries(
      ["plaintext", "controller"].flatMap((listener) =>
        Object.entries(ofListener).map(([key, value]) => [`listener.name.${listener}.oauthbearer.${key}`, value]),
      ),
    ),
  };
}
