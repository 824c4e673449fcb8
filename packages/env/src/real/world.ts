/** The real world: this process's clock, randomness, disks and network. */
import { createHttp } from "../http.ts";
import type { Logger } from "../logger.ts";
import type { SocketFactory } from "../network.ts";
import type { World } from "../world.ts";
import { realClock } from "./clock.ts";
import { createRealFileSystem } from "./file-system.ts";
import { sendWithNodeHttp } from "./http.ts";
import { RealNetwork } from "./network.ts";
import { realRandom } from "./random.ts";
import { removedVariableError } from "./removed-variables.ts";
import { createRealThreadPool } from "./thread-pool.ts";

/** Throws an Error if the process has an environment variable that was removed. */
export function createRealWorld(options: {
  logger: Logger;
  createSocket?: SocketFactory | undefined;
  /** The cores of this process, if it shares the machine with other brokers. */
  cores?: number | undefined;
}): World {
  const refusal = removedVariableError();
  if (refusal !== undefined) throw new Error(refusal);
  const threads = createRealThreadPool(options.cores);
  return {
    clock: realClock,
    random: realRandom,
    files: createRealFileSystem(threads.shares),
    network: new RealNetwork(options),
    http: createHttp(realClock, sendWithNodeHttp),
    threads,
    logger: options.logger,
  };
}
