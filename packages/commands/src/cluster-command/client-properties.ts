/** `--command-config`: reads the settings of Kafka's Java clients or of librdkafka that concern the connection to the brokers. */
import { statSync } from "node:fs";
import type { KafkaOptions } from "@samsa/client";
import { messageOf } from "@samsa/env";
import {
  type OauthTokenSource,
  parseJaasConfig,
  readOauthTokenSource,
  tokenLoginHandlerClassName,
} from "@samsa/metadata/configuration";
import { StartError } from "../calling/start-error.ts";
import { saslOptionsFromLogin } from "../logins/oauth-token.ts";
import { watchClientTls } from "../logins/watch-tls.ts";
import { javaSystemProperty } from "../properties/java-options.ts";
import { librdkafkaLoginOptions, withJavaTlsKeys } from "../properties/librdkafka-keys.ts";
import { resolveConfigProviders } from "../properties/provided-values.ts";
import { readProperties } from "../properties/read-properties.ts";

type Properties = ReadonlyMap<string, string>;
type Tls = Exclude<KafkaOptions["tls"], boolean | undefined>;
type Sasl = Exclude<KafkaOptions["sasl"], undefined>;

const passwordMechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

/** A pipe can be read only once, but both the address and the connection need its content. */
let lastPipe: { readonly file: string; readonly properties: Properties } | undefined;

/** Throws `StartError`. */
export function readClientFile(file: string): Properties {
  if (lastPipe?.file === file) return lastPipe.properties;
  const properties = readProperties(file);
  if (!statSync(file).isFile()) lastPipe = { file, properties };
  return properties;
}

/** Rejects with `StartError` if a setting is not supported, instead of ignoring it. */
export function clientOptionsFromFile(file: string): Promise<Partial<KafkaOptions>> {
  return resolveConfigProviders(readClientFile(file), (properties) => optionsIn(properties, file));
}

async function optionsIn(properties: Properties, file: string): Promise<Partial<KafkaOptions>> {
  const protocol = (properties.get("security.protocol") ?? "PLAINTEXT").toUpperCase();
  if (!["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].includes(protocol))
    throw new StartError(`${file}: unknown security.protocol=${protocol}`);
  const clientId = properties.get("client.id");
  return {
    ...(clientId === undefined ? {} : { clientId }),
    ...(protocol.endsWith("SSL") ? { tls: await tlsOf(properties, file) } : {}),
    ...(protocol.startsWith("SASL") ? { sasl: saslOf(properties) } : {}),
  };
}

/** Returns the options without the login, for clients whose users log in themselves. */
export async function clientOptionsWithoutLogin(file: string): Promise<Pick<KafkaOptions, "tls">> {
  const properties = readClientFile(file);
  const isEncrypted = properties.get("security.protocol")?.toUpperCase().endsWith("SSL") === true;
  return isEncrypted ? { tls: await tlsOf(properties, file) } : {};
}

function tlsOf(properties: Properties, file: string): Promise<Tls> {
  return watchClientTls(properties, { file, translate: withJavaTlsKeys }).catch((error: unknown) => {
    throw new StartError(messageOf(error));
  });
}

function saslOf(properties: Properties): Sasl {
  const name = (properties.get("sasl.mechanism") ?? properties.get("sasl.mechanisms"))?.trim();
  if (name === "OAUTHBEARER") return saslOptionsFromLogin({ mechanism: name, source: tokenSourceOf(properties) });
  const mechanism = passwordMechanisms.find((each) => each === name);
  if (mechanism === undefined)
    throw new StartError(
      `${name === undefined ? "sasl.mechanism is not set, and its default GSSAPI" : `sasl.mechanism=${name}`} is not supported; expected one of: ${passwordMechanisms.join(", ")}, OAUTHBEARER.`,
    );
  const options = loginOptions(properties, "sasl.username and sasl.password");
  const username = options.get("username");
  const password = options.get("password");
  if (username === undefined || password === undefined)
    throw new StartError(
      properties.has("sasl.jaas.config")
        ? 'sasl.jaas.config must contain username="…" and password="…".'
        : "sasl.username and sasl.password must be set together.",
    );
  const isToken = options.get("tokenauth")?.toLowerCase() === "true" && mechanism !== "PLAIN";
  return { mechanism, username, password, ...(isToken && { tokenAuth: true }) };
}

/** The URLs that may be used for tokens are configured in KAFKA_OPTS, as for Kafka's own commands, or in the file. */
function tokenSourceOf(properties: Properties): OauthTokenSource {
  const options = loginOptions(properties, "sasl.oauthbearer.client.id and sasl.oauthbearer.client.secret");
  // librdkafka has no handlers and no list of allowed URLs, and refuses a file with these keys.
  const isLibrdkafka = !properties.has("sasl.jaas.config");
  const textOf = (key: string) =>
    properties.get(key) ??
    javaSystemProperty(process.env.KAFKA_OPTS ?? "", key) ??
    (isLibrdkafka && key.endsWith(".allowed.urls") ? properties.get("sasl.oauthbearer.token.endpoint.url") : undefined);
  const handler = isLibrdkafka ? tokenLoginHandlerClassName : properties.get("sasl.login.callback.handler.class");
  try {
    return readOauthTokenSource(handler, options, textOf);
  } catch (error) {
    throw new StartError(messageOf(error));
  }
}

/** `librdkafkaKeys`: what can replace `sasl.jaas.config`. */
function loginOptions(properties: Properties, librdkafkaKeys: string): Properties {
  const text = properties.get("sasl.jaas.config");
  if (text === undefined) {
    const options = librdkafkaLoginOptions(properties);
    if (options !== undefined) return options;
    throw new StartError(`The client file has no login. Set sasl.jaas.config, or ${librdkafkaKeys}.`);
  }
  try {
    return parseJaasConfig(text).options;
  } catch (error) {
    throw new StartError(`sasl.jaas.config is invalid: ${messageOf(error)}`);
  }
}
