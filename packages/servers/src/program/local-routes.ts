/**
 * Lets a server reach its own node directly. The advertised address of a listener may only work for clients, as behind a
 * mapped port or a load balancer.
 */
import type { Network, TlsOptions, World } from "@samsa/env";
import type { LocalListenerRoute } from "../definition/messages.ts";

export function withLocalListenerRoutes(world: World, routes: readonly LocalListenerRoute[]): World {
  const { network } = world;
  // Connections with the same options share their memory for certificates.
  const localOptions = new WeakMap<TlsOptions, TlsOptions>();
  const localTls = (tls: TlsOptions): TlsOptions => {
    // The certificate is still verified, but it is for the advertised name.
    const options = localOptions.getOrInsertComputed(tls, () => ({ ...tls, checksHost: false }));
    return options;
  };
  const routed: Network = {
    listen: (address, accept) => network.listen(address, accept),
    addressOf: (host) => network.addressOf(host),
    connect(destination, owner) {
      const { host, port, tls, url } = destination;
      const route = routes.find(({ advertised }) => advertised.host === host && advertised.port === port);
      if (route === undefined || url !== undefined) return network.connect(destination, owner);
      return network.connect({ ...route.local, tls: tls && localTls(tls) }, owner);
    },
  };
  return { ...world, network: routed };
}
