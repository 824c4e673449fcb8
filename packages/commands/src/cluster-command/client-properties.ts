/** `--command-config`: reads the settings of Kafka's Java clients that concern the connection to the brokers. */
import type { KafkaOptions } from "@samsa/client";
import { createRealWorld, messageOf, silentLogger } from "@samsa/env";
import { type OauthTokenSource, parseJaasConfig, readOauthTokenSource } from "@samsa/metadata/configuration";
import { StartError } from "../calling/start-error.ts";
import { saslOptionsFromLogin } from "../logins/oauth-token.ts";
import { javaSystemProperty } from "../properties/java-options.ts";
import { resolveConfigProviders } from "../properties/provided-values.ts";
import { readProperties } from "../properties/read-properties.ts";

type Properties = ReadonlyMap<string, string>;
type Tls = Exclude<KafkaOptions["tls"], boolean | undefined>;
type Sasl = Exclude<KafkaOptions["sasl"], undefined>;

const passwordMechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

/** Rejects with `StartError` if a setting is not supported, instead of ignoring it. */
export function clientOptionsFromFile(file: string): Promise<Partial<KafkaOptions>> {
  return resolveConfigProviders(readProperties(file), (properties) => optionsIn(properties, file));
}

async function optionsIn(properties: Properties, file: string): Promise<Partial<KafkaOptions>> {
  const protocol = (properties.get("security.protocol") ?? "PLAINTEXT").toUpperCase();
  if (!["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].includes(protocol))
    throw new StartError(`${file}: unknown security.protocol=${protocol}`);
  const clientId = properties.get("client.id");
  return {
    ...(clientId === undefined ? {} : { clientId }),
    ...(protocol.endsWith("SSL") ? { tls: await tlsOf(properties) } : {}),
    ...(protocol.startsWith("SASL") ? { sasl: saslOf(properties) } : {}),
  };
}

/** Returns the options without the login, for clients whose users log in themselves. */
export async function clientOptionsWithoutLogin(file: string): Promise<Pick<KafkaOptions, "tls">> {
  const properties = readProperties(file);
  const isEncrypted = properties.get("security.protocol")?.toUpperCase().endsWith("SSL") === true;
  return isEncrypted ? { tls: await tlsOf(properties) } : {};
}

async function tlsOf(properties: Properties): Promise<Tls> {
  const { readClientTls } = await import("@samsa/metadata/tls");
  const { files } = createRealWorld({ logger: silentLogger });
  return readClientTls(files, (key) => properties.get(key)).catch((error: unknown) => {
    throw new StartError(messageOf(error));
  });
}

function saslOf(properties: Properties): Sasl {
  const name = properties.get("sasl.mechanism") ?? "GSSAPI";
  if (name === "OAUTHBEARER") return saslOptionsFromLogin({ mechanism: name, source: tokenSourceOf(properties) });
  const mechanism = passwordMechanisms.find((each) => each === name);
  if (mechanism === undefined)
    throw new StartError(
      `sasl.mechanism=${name} is not supported; expected one of: ${passwordMechanisms.join(", ")}, OAUTHBEARER.`,
    );
  const options = loginOptions(properties.get("sasl.jaas.config") ?? "");
  const username = options.get("username");
  const password = options.get("password");
  if (username === undefined || password === undefined)
    throw new StartError('sasl.jaas.config must contain username="…" and password="…".');
  const isToken = options.get("tokenauth")?.toLowerCase() === "true" && mechanism !== "PLAIN";
  return { mechanism, username, password, ...(isToken && { tokenAuth: true }) };
}

/** The URLs that may be used for tokens are configured in KAFKA_OPTS, as for Kafka's own commands, or in the file. */
function tokenSourceOf(properties: Properties): OauthTokenSource {
  const options = loginOptions(properties.get("sasl.jaas.config") ?? "");
  const textOf = (key: string) => properties.get(key) ?? javaSystemProperty(process.env.KAFKA_OPTS ?? "", key);
  try {
    return readOauthTokenSource(properties.get("sasl.login.callback.handler.class"), options, textOf);
  } catch (error) {
    throw new StartError(messageOf(error));
  }
}

function loginOptions(text: string): ReadonlyMap<string, string> {
  try {
    return parseJaasConfig(text).options;
  } catch (error) {
    throw new StartError(`sasl.jaas.config is invalid: ${messageOf(error)}`);
  }
}
