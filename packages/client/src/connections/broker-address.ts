/** The addresses of brokers, as users write them. */
import { messageOf, type TlsOptions } from "@samsa/env";
import { formatOptionValue } from "../check-options.ts";
import { KafkaError } from "../kafka-error.ts";

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
  /** The URL of the WebSocket that a gateway connects to this broker. Undefined if the client connects directly. */
  readonly url?: string;
}

const defaultPort = 9092;
const portMax = 65_535;
/** Matches `[::1]:9092`, `host:9092` and `host`. */
const addressForm = /^(?:\[(?<ipv6>[^\]]+)\]|(?<host>[^:[\]/]+))(?::(?<port>\d+))?$/;

/**
 * In the configuration of a broker, listeners begin with their name, which is in capitals. Users copy them from there,
 * so it is removed, as are these: some clouds put them before the address.
 */
const listenerForm = /^(?:[A-Z][A-Z0-9_]*|kafka|tcp|plaintext|sasl_plaintext|ssl|sasl_ssl):\/\//;
const encryptedForm = /^(?:SASL_)?SSL:/i;
const gatewayForm = /^wss?:/i;

/**
 * Reads one address or several, in a list or with commas between them. Throws KafkaError, also for an address that asks
 * for encryption where there is none.
 */
export function parseBrokerAddresses(
  brokers: string | readonly string[],
  tls: TlsOptions | undefined,
): BrokerAddress[] {
  const texts = (typeof brokers === "string" ? [brokers] : brokers).flatMap((text) => text.split(","));
  const addresses = texts.map((text) => text.trim()).filter((text) => text !== "");
  if (addresses.length === 0)
    throw new KafkaError("BAD_OPTION", 'brokers is empty; expected for example brokers: "localhost:9092"');
  const gateway = addresses.find((address) => gatewayForm.test(address));
  if (gateway !== undefined) {
    if (addresses.length === 1) return [parseGateway(gateway, tls)];
    throw new KafkaError("BAD_OPTION", `${shown(gateway)} is a gateway to all brokers, so it must be the only address`);
  }
  const plain = tls !== undefined ? undefined : addresses.find((address) => encryptedForm.test(address));
  if (plain !== undefined)
    throw new KafkaError(
      "BAD_OPTION",
      `${formatOptionValue(plain)} is an address for TLS, which requires the option tls: true`,
    );
  return addresses.map(parseBroker);
}

/** Wraps the option `resolveBrokers`. A failure may be temporary, as that of a name server. */
export function createBootstrapResolver(
  { resolveBrokers }: { readonly resolveBrokers?: () => readonly string[] | Promise<readonly string[]> },
  bootstrap: readonly BrokerAddress[],
  tls: TlsOptions | undefined,
): (() => Promise<BrokerAddress[]>) | undefined {
  if (!resolveBrokers) return undefined;
  const refuseGateway = ([first]: readonly BrokerAddress[]): void => {
    if (first?.url !== undefined) throw new KafkaError("BAD_OPTION", "resolveBrokers does not support gateways");
  };
  refuseGateway(bootstrap);
  return async () => {
    let brokers: readonly string[];
    try {
      brokers = await resolveBrokers();
    } catch (cause) {
      throw new KafkaError("CONNECTION_FAILED", `resolveBrokers failed: ${messageOf(cause)}`, { cause });
    }
    if (!Array.isArray(brokers) || brokers.some((each) => typeof each !== "string"))
      throw new KafkaError(
        "BAD_OPTION",
        `resolveBrokers has returned ${formatOptionValue(brokers)}; expected a list of addresses`,
      );
    const addresses = parseBrokerAddresses(brokers, tls);
    refuseGateway(addresses);
    return addresses;
  };
}

function parseGateway(text: string, tls: TlsOptions | undefined): BrokerAddress {
  const refuse = (reason: string): KafkaError => new KafkaError("BAD_OPTION", `${shown(text)} ${reason}`);
  if (!URL.canParse(text)) throw refuse("is not a URL; expected for example wss://shop.example.org/kafka");
  const url = new URL(text);
  const isEncrypted = url.protocol === "wss:";
  if (url.username !== "" || url.password !== "") throw refuse("has a user name; use the option sasl");
  if (tls !== undefined && !isEncrypted) throw refuse("is not encrypted; with TLS it begins with wss://");
  if (tls !== undefined && Object.keys(tls).length > 0)
    throw refuse("does not support TLS options; set NODE_EXTRA_CA_CERTS to trust additional CAs");
  url.hash = "";
  const port = url.port === "" ? (isEncrypted ? 443 : 80) : Number(url.port);
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port, url: url.href };
}

/** Without the query and the user, which may be secret. */
function shown(url: string): string {
  return formatOptionValue(url.replace(/\?.*$/, "").replace(/\/\/[^/]*@/, "//"));
}

/** Returns the address of a broker for a client that uses the gateway: `wss://host/kafka/3` for broker 3. */
export function brokerAddressViaGateway(gateway: string, id: number, { host, port }: BrokerAddress): BrokerAddress {
  const url = new URL(gateway);
  url.pathname = `${url.pathname.replace(/\/$/, "")}/${id}`;
  return { host, port, url: url.href };
}

function parseBroker(text: string): BrokerAddress {
  const address = text.replace(listenerForm, "");
  if (address.includes("://"))
    throw new KafkaError(
      "BAD_OPTION",
      `${formatOptionValue(text)} is not a broker address: this client only supports Kafka's protocol, so use host:port, or the wss:// address of a gateway`,
    );
  const { ipv6, host, port } = addressForm.exec(address)?.groups ?? {};
  const name = ipv6 ?? host;
  const number = port === undefined ? defaultPort : Number(port);
  if (name === undefined || number < 1 || number > portMax) {
    throw new KafkaError("BAD_OPTION", `"${text}" is not a broker address; expected host:port`);
  }
  return { host: name, port: number };
}

export function formatBrokerAddress({ host, port, url }: BrokerAddress): string {
  if (url !== undefined) return url.replace(/\?.*$/, "");
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
