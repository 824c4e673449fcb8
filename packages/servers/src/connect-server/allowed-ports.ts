/** The ports that connectors of a worker may listen on. All are named at its start. */
import { StartError } from "@samsa/commands/calling";
import { ConfigurationRefused, type ListenAddress } from "@samsa/connect/connector";

const portMax = 65_535;

/** `written`: ports, or HOST:PORT, with an IPv6 address in brackets. Throws `StartError` if one is neither. */
export function createAllowedAddressResolver(written: readonly string[]): (port: number) => ListenAddress {
  const addresses = new Map(written.map(addressIn).map((address) => [address.port, address]));
  return (port) => {
    const found = addresses.get(port);
    if (found !== undefined) return found;
    const reason =
      addresses.size === 0
        ? "The connectors of this worker may not listen on a port."
        : `The connectors of this worker may only listen on ${[...addresses.keys()].join(", ")}.`;
    throw new ConfigurationRefused(
      `${reason} Allow port ${port} with --webhooks ${port} at the start, or with the node's setting samsa.connect.webhooks.`,
    );
  };
}

function addressIn(written: string): ListenAddress {
  const { host = "127.0.0.1", port } =
    /^(?:\[?(?<host>[\da-z.%:-]+?)\]?:)?(?<port>\d{1,5})$/i.exec(written.trim())?.groups ?? {};
  if (port !== undefined && Number(port) > 0 && Number(port) <= portMax) return { host, port: Number(port) };
  throw new StartError(`--webhooks ${written} is not a port, such as 8090, or an address, such as 0.0.0.0:8090.`);
}
