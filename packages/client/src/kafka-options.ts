/** The options of a client: how it reaches its cluster. */

import type { Logger, SocketFactory, TlsOptions, World } from "@samsa/env";
import {
  anyOfRule,
  booleanRule,
  checkOption,
  checkOptions,
  functionRule,
  int32Max,
  isObject,
  listRule,
  minimumRule,
  type OptionRules,
  type OptionValidationRule,
  objectRule,
  oneOfRule,
  requiredRule,
  secretStringRule,
  stringRule,
} from "./check-options.ts";
import type {
  CustomLogin,
  PasswordLogin,
  RenewedLogin,
  SaslOptions,
  TokenLogin,
} from "./connections/sasl/authenticator.ts";
import type { ExternalLogger } from "./console-logger.ts";
import type { ClientRequestEvent } from "./diagnostics/channels.ts";
import { KafkaError } from "./kafka-error.ts";

/** The options of `new Kafka`. Only `brokers` is required. */
export interface KafkaOptions {
  /**
   * The address of a broker as `host:port`, or several addresses, as a list or separated by commas. The client needs
   * only one that is reachable, and finds the other brokers through it. Web pages, and all who cannot connect to the
   * brokers directly, use the URL of a gateway: `wss://shop.example.org/kafka`.
   */
  readonly brokers: string | readonly string[];
  /**
   * Returns the current addresses of brokers, for clusters whose addresses change. It is called whenever the client has
   * no connection to any broker, and its result replaces `brokers`.
   */
  readonly resolveBrokers?: () => readonly string[] | Promise<readonly string[]>;
  /** The name of this client in the brokers' logs. The default is `samsa-client`. */
  readonly clientId?: string;
  /** `true` connects over TLS. An object can have the trusted CA and the client's own certificate. False by default. */
  readonly tls?: boolean | TlsOptions;
  /** The credentials for SASL authentication. */
  readonly sasl?: SaslOptions | CustomLogin;
  /** Opens the sockets to brokers, for example through a proxy. It is responsible for TLS, too. */
  readonly createSocket?: SocketFactory;
  /** Called when a request of this client has completed or has failed. */
  readonly onRequest?: (event: ClientRequestEvent) => void;
  /** The default timeout of a call, including all retries; 30 seconds by default. */
  readonly timeoutMs?: number;
  /** The timeout of a single request to a broker; 30 seconds by default. */
  readonly requestTimeoutMs?: number;
  /** The timeout for opening a connection; 10 seconds by default. */
  readonly connectTimeoutMs?: number;
  /**
   * The maximum age of the client's metadata about topics and their leaders before it is refreshed; five minutes by
   * default.
   */
  readonly metadataAgeMsMax?: number;
  /** Whether sending to a missing topic creates it, if the brokers allow that. True by default. */
  readonly allowAutoTopicCreation?: boolean;
  /**
   * Receives the client's log lines. By default warnings and errors go to the console's standard error; `silentLogger`
   * drops them. `console`, pino and Fastify's logger work too.
   */
  readonly logger?: Logger | ExternalLogger;
  /** The environment that the client uses, such as the clock and the network. Tests pass a simulated one. */
  readonly world?: World;
}

const rules: OptionRules<KafkaOptions> = {
  brokers: requiredRule(
    anyOfRule('a broker address such as "localhost:9092", or a list of them', stringRule, listRule(stringRule)),
  ),
  resolveBrokers: functionRule,
  clientId: stringRule,
  tls: anyOfRule("true, false, or { ca, cert, key, servername }", booleanRule, objectRule),
  sasl: objectRule,
  createSocket: functionRule,
  onRequest: functionRule,
  timeoutMs: minimumRule(0),
  requestTimeoutMs: minimumRule(1),
  connectTimeoutMs: minimumRule(1),
  metadataAgeMsMax: minimumRule(0),
  allowAutoTopicCreation: booleanRule,
  logger: objectRule,
  world: objectRule,
};

const certificate: OptionValidationRule = {
  ...anyOfRule("a string or a Buffer", stringRule, objectRule),
  isSecret: true,
};

const tlsRules: OptionRules<TlsOptions> = {
  ca: certificate,
  cert: certificate,
  key: certificate,
  passphrase: secretStringRule,
  servername: stringRule,
  rejectUnauthorized: booleanRule,
  checksHost: booleanRule,
  ciphers: stringRule,
  minVersion: oneOfRule("TLSv1.2", "TLSv1.3"),
  maxVersion: oneOfRule("TLSv1.2", "TLSv1.3"),
};

const passwordRules: OptionRules<PasswordLogin> = {
  mechanism: requiredRule(oneOfRule("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")),
  username: requiredRule(stringRule),
  password: requiredRule(secretStringRule),
  tokenAuth: booleanRule,
  forwardedFor: stringRule,
};

const renewedRules: OptionRules<RenewedLogin> = {
  mechanism: passwordRules.mechanism,
  credentials: requiredRule(functionRule),
};

const tokenRules: OptionRules<TokenLogin> = {
  mechanism: requiredRule(oneOfRule("OAUTHBEARER")),
  token: requiredRule(functionRule),
  extensions: objectRule,
  forwardedFor: stringRule,
};

const customRules: OptionRules<CustomLogin> = {
  mechanism: requiredRule(stringRule),
  authenticate: requiredRule(functionRule),
};

const defaults = { timeoutMs: 30_000, requestTimeoutMs: 30_000, connectTimeoutMs: 10_000, metadataAgeMsMax: 300_000 };

/** The options with their defaults filled in. */
export interface KafkaSettings {
  readonly clientId: string;
  readonly tls: TlsOptions | undefined;
  readonly sasl: SaslOptions | CustomLogin | undefined;
  readonly timeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly metadataAgeMsMax: number;
  readonly allowAutoTopicCreation: boolean;
}

/** Throws KafkaError BAD_OPTION. */
export function resolveKafkaSettings(options: KafkaOptions): KafkaSettings {
  refuseSsl(options);
  checkOptions("new Kafka", options, rules);
  const { tls, sasl } = options;
  const isEncrypted = tls !== undefined && tls !== null && tls !== false;
  const tlsOptions = isEncrypted ? (tls === true ? {} : tls) : undefined;
  // Node has more TLS options than these. They are passed on without a check.
  for (const [name, rule] of Object.entries(tlsRules))
    checkOption("new Kafka, tls", name, tlsOptions?.[name as keyof TlsOptions], rule);
  if (options.createSocket && (isEncrypted || options.world))
    throw new KafkaError("BAD_OPTION", "new Kafka: createSocket cannot be combined with tls or world");
  if (sasl && "authenticate" in sasl) checkOptions("new Kafka, sasl", sasl, customRules);
  else if (sasl?.mechanism === "OAUTHBEARER") checkOptions("new Kafka, sasl", sasl, tokenRules);
  else if (sasl && "credentials" in sasl) checkOptions("new Kafka, sasl", sasl, renewedRules);
  else if (sasl) checkOptions("new Kafka, sasl", sasl, passwordRules);
  return {
    clientId: options.clientId ?? "samsa-client",
    tls: tlsOptions,
    sasl: sasl ?? undefined,
    timeoutMs: options.timeoutMs ?? defaults.timeoutMs,
    // Requests carry this timeout in a 32-bit field, which cannot express "forever".
    requestTimeoutMs: Math.min(options.requestTimeoutMs ?? defaults.requestTimeoutMs, int32Max),
    connectTimeoutMs: options.connectTimeoutMs ?? defaults.connectTimeoutMs,
    metadataAgeMsMax: options.metadataAgeMsMax ?? defaults.metadataAgeMsMax,
    allowAutoTopicCreation: options.allowAutoTopicCreation ?? true,
  };
}

/** Other clients have this name. Ignoring it would send passwords without encryption. */
function refuseSsl(options: KafkaOptions): void {
  if (isObject(options) && "ssl" in options && options.ssl && options.tls === undefined)
    throw new KafkaError("BAD_OPTION", "there is no option ssl; use tls");
}

/** Takes the options of `new Kafka` out of an object that has others too. Throws KafkaError BAD_OPTION. */
export function pickKafkaOptions(options: KafkaOptions): KafkaOptions {
  refuseSsl(options);
  const own = Object.entries(options).filter(([name]) => Object.hasOwn(rules, name));
  return Object.fromEntries(own) as unknown as KafkaOptions;
}
