/** Opens the PostgreSQL port of a SQL server, and reports its address. */
import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import type { MessageFromServer } from "../../definition/messages.ts";
import type { ServerContext } from "../../server-setup/setup.ts";
import { locallyReachableHost } from "../../settings/machine-name.ts";
import { describeListenFailure } from "../../settings/server-url.ts";
import { defaultPgLimits } from "./limits.ts";
import { PgServer, type PgServerOptions } from "./server.ts";

export interface OpenedPgPort {
  readonly url: string;
  close(): Promise<void>;
}

/** Rejects with `StartError`. */
export async function openPgPort(
  { world, host, certificate, node, http }: ServerContext,
  port: number,
  options: Pick<PgServerOptions, "engine" | "authenticate">,
): Promise<OpenedPgPort> {
  const server = new PgServer({
    ...options,
    audit: http.audit,
    // The client chooses, so TLS is also offered where it is not needed.
    certificate: certificate ?? node?.certificate,
    requiresTls: certificate !== undefined,
    limits: { totalBytesMax: Math.round(defaultPgLimits.totalBytesMax * (world.memoryScale ?? 1)) },
  });
  const bound = await server.listen({ host, port }).catch(({ code = "" }: NodeJS.ErrnoException) => {
    const settings = node
      ? { port: "samsa.pg.port", host: "samsa.sql.host" }
      : { port: "--pg NUMBER", host: "--host ADDRESS" };
    throw new StartError(describeListenFailure("PostgreSQL port", { host, port }, code, settings));
  });
  if (bound.host !== host)
    world.logger.warn(`The PostgreSQL port listens only on ${bound.host}, because the SQL server requires no login`);
  const urlAt = (host: string): string => `postgresql://${formatAddress({ ...bound, host })}/samsa`;
  const url = urlAt(locallyReachableHost(bound.host));
  const boundUrl = urlAt(bound.host || "0.0.0.0");
  node?.send({ kind: "second port", port: bound.port, url, boundUrl } satisfies MessageFromServer);
  return { url, close: () => server.close() };
}
