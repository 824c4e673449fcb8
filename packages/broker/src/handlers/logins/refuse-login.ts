/**
 * A failed login gets its response after `connection.failed.authentication.delay.ms`, and then its connection is
 * closed. The node logs one line. It does not contain unknown user names, since users type passwords there too.
 */
import { sleep } from "@samsa/env";
import type { ClientConnection } from "../client-connection.ts";
import type { NodeServices } from "../node-services.ts";

/** The next response is the last one on the connection. */
export async function refuseLogin(
  { remoteAddress, listenerName, login }: ClientConnection,
  { world, configuration }: Pick<NodeServices, "world" | "configuration">,
  reason: string,
): Promise<void> {
  world.logger.child("Logins").warn(`Login from ${remoteAddress} failed on listener ${listenerName}: ${reason}`);
  const delayMs = configuration.current.number("connection.failed.authentication.delay.ms");
  await sleep(world.clock, delayMs, { background: true });
  login?.fail();
}
