/** Converts the option `sasl` to that of the client. */
import type { CustomLogin, KafkaOptions, SaslExchange } from "@samsa/client";
import type { Logger } from "../api/basics.ts";
import type {
  Mechanism,
  OauthbearerProviderResponse,
  SASLOptions,
  SaslAuthenticateArgs,
} from "../api/configuration.ts";
import { KafkaJSSASLAuthenticationError } from "../api/errors.ts";
import { checkArgument, checkNameArgument } from "../common/arguments.ts";

const lengthBytes = 4;
const passwordMechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;
const builtIn: readonly string[] = [...passwordMechanisms, "OAUTHBEARER", "AWS"];

/** Refuses a mechanism that is neither built in nor provided. Missing credentials fail the connection, as in kafkajs. */
export function checkSaslMechanism(sasl: SASLOptions | Mechanism): void {
  checkNameArgument(sasl.mechanism, "sasl.mechanism");
  const isKnown = providerOf(sasl) !== undefined || builtIn.includes(sasl.mechanism.toUpperCase());
  checkArgument(isKnown, `sasl.mechanism ${sasl.mechanism} requires sasl.authenticationProvider`);
}

function providerOf(sasl: SASLOptions | Mechanism): Mechanism["authenticationProvider"] | undefined {
  return (sasl as Partial<Mechanism>).authenticationProvider ?? undefined;
}

export function toSamsaSaslOptions(sasl: SASLOptions | Mechanism, logger: Logger): NonNullable<KafkaOptions["sasl"]> {
  const mechanism = sasl.mechanism.toUpperCase();
  if (providerOf(sasl) !== undefined) return providedLogin(sasl as Mechanism, logger);
  const fields: Readonly<Record<string, unknown>> = sasl;
  const required = (name: string): string => {
    if (fields[name] === undefined || fields[name] === null)
      throw new KafkaJSSASLAuthenticationError(`sasl.${name} is missing for ${mechanism}`);
    return String(fields[name]);
  };
  if (mechanism === "OAUTHBEARER") {
    required("oauthBearerProvider");
    return { mechanism, authenticate: (exchange) => sendToken(sasl as TokenOptions, exchange) };
  }
  if (mechanism === "AWS") {
    const keys = ["authorizationIdentity", "accessKeyId", "secretAccessKey"];
    const message = () => Buffer.from([...keys.map(required), fields.sessionToken ?? ""].join("\0"));
    message();
    return { mechanism, authenticate: async ({ send }) => void (await send(message())) };
  }
  // They are read for each connection, because programs rotate them in place.
  const credentials = () => ({ username: required("username"), password: required("password") });
  credentials();
  return { mechanism: mechanism as (typeof passwordMechanisms)[number], credentials };
}

interface TokenOptions {
  oauthBearerProvider(): Promise<OauthbearerProviderResponse & { readonly extensions?: Record<string, string> }>;
}

/** RFC 7628. Unlike with the client's own option, each token has its own extensions. */
async function sendToken(options: TokenOptions, { send }: SaslExchange): Promise<void> {
  const { value, extensions } = await options.oauthBearerProvider();
  if (value === undefined || value === null) throw new Error("oauthBearerProvider must return { value: token }");
  const pairs = Object.entries({ auth: `Bearer ${value}`, ...extensions }).flatMap(([name, text]) =>
    text === undefined || text === null ? [] : `${name}=${text}\x01`,
  );
  const challenge = await send(Buffer.from(`n,,\x01${pairs.join("")}\x01`));
  // The broker describes an invalid token, and refuses the login when the client has confirmed that.
  if (challenge.length > 0) await send(Buffer.from("\x01"));
}

/** The messages of a provider begin with their length, which the client writes itself. */
function providedLogin(sasl: Mechanism, logger: Logger): CustomLogin {
  const mechanism = sasl.mechanism.toUpperCase();
  const authenticate = ({ host, port, send }: SaslExchange): Promise<void> => {
    const saslAuthenticate = async <Parsed>({ request, response }: SaslAuthenticateArgs<Parsed>) => {
      const bytes = await request.encode();
      if (!Buffer.isBuffer(bytes) || bytes.length < lengthBytes || bytes.readInt32BE() !== bytes.length - lengthBytes)
        throw new Error("request.encode must return a Buffer with an int32 length prefix");
      const received = await send(bytes.subarray(lengthBytes));
      const length = Buffer.alloc(lengthBytes);
      length.writeInt32BE(received.length);
      return response?.parse(await response.decode(Buffer.concat([length, received])));
    };
    const own = logger.namespace(`SaslAuthenticator-${mechanism}`);
    return sasl.authenticationProvider({ host, port, logger: own, saslAuthenticate }).authenticate();
  };
  return { mechanism, authenticate };
}
