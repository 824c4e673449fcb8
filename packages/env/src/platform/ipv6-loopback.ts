/** On macOS and Windows `localhost` is also ::1, and clients that try it first log an error or give up. */
import type { Network } from "../network.ts";

/** Returns a network whose listeners on 127.0.0.1 also accept on ::1, if the machine has it and the port is free. */
export function withIpv6Loopback(network: Network): Network {
  return {
    connect: (address, owner) => network.connect(address, owner),
    addressOf: (host) => network.addressOf(host),
    async listen(address, accept) {
      const first = await network.listen(address, accept);
      if (first.host !== "127.0.0.1") return first;
      const second = await network.listen({ ...address, host: "::1", port: first.port }, accept).catch(() => undefined);
      return {
        host: first.host,
        port: first.port,
        renewTls(options) {
          first.renewTls(options);
          second?.renewTls(options);
        },
        close: async () => void (await Promise.all([first.close(), second?.close()])),
      };
    },
  };
}
