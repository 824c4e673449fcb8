/** The real world: this process's clock, randomness, disks and network. */
import { parseRelease, type Release, releases } from "../compat/release.ts";
import { createHttp } from "../http.ts";
import type { Logger } from "../logger.ts";
import type { SocketFactory } from "../network.ts";
import type { World } from "../world.ts";
import { realClock } from "./clock.ts";
import { createRealFileSystem } from "./file-system.ts";
import { sendWithNodeHttp } from "./http.ts";
import { RealNetwork } from "./network.ts";
import { realRandom } from "./random.ts";
import { createRealThreadPool } from "./thread-pool.ts";

export function createRealWorld(options: { logger: Logger; createSocket?: SocketFactory | undefined }): World {
  const threads = createRealThreadPool();
  return {
    clock: realClock,
    random: realRandom,
    files: createRealFileSystem(threads.shares),
    network: new RealNetwork(options),
    http: createHttp(realClock, sendWithNodeHttp),
    threads,
    logger: options.logger,
    compatibility: readCompatibility(options.logger),
  };
}

function readCompatibility(logger: Logger): Release | undefined {
  const value = process.env.SAMSA_COMPATIBILITY ?? "";
  const release = parseRelease(value);
  if (release === undefined && value !== "")
    logger.warn(`SAMSA_COMPATIBILITY is ignored, because it is not one of ${releases.join(", ")}`, { value });
  return release;
}
