/** The clients' side of a stop: no new requests, waiting ones get their responses, connections close. */
import type { World } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { RequestListener } from "../connections/request-listener.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { NodeCloseOptions } from "./opening/node-startup.ts";

export async function stopServingClients(
  world: World,
  listeners: readonly RequestListener[],
  { partitions, parkedFetches, groups, transactions, shareCoordinator }: NodeServices,
  closing: NodeCloseOptions,
): Promise<void> {
  const drained = drainListeners(world, listeners, closing);
  parkedFetches.stop();
  groups.close();
  await Promise.all([drained, transactions.close(), shareCoordinator.close()]);
  // No follower can fetch any more. The timers of waiting requests would outlive the node, and keep its process alive.
  for (const partition of partitions.all()) partition.endWaits(errorCode.NOT_LEADER_OR_FOLLOWER);
  world.logger.debug("All client connections are closed");
}

/** Resolves when all connections are closed; after the timeout they are destroyed. */
export async function drainListeners(
  { clock }: World,
  listeners: readonly RequestListener[],
  { waitMsMax }: NodeCloseOptions,
): Promise<void> {
  const drained = Promise.all(listeners.map((listener) => listener.drain()));
  await new Promise<void>((resolve) => {
    const timer = clock.setTimer(waitMsMax, resolve);
    void drained.then(() => {
      timer.cancel();
      resolve();
    });
  });
  for (const listener of listeners) listener.destroy();
}
