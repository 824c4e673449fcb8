/** Which brokers share a machine. The metadata has no field for that, so the advertised hosts decide. */

const loopbackNames: ReadonlySet<string> = new Set(["127.0.0.1", "::1", "localhost"]);

/** Returns a name that is equal for brokers that advertise the same hosts. */
export function machineNameOfEndpoints(endpoints: readonly { readonly host: string }[]): string {
  const hosts = endpoints.map(({ host }) => (loopbackNames.has(host) ? "localhost" : host.toLowerCase()));
  return [...new Set(hosts)].sort().join();
}
