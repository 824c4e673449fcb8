/** The real world of a web page: its clock, its randomness, and WebSockets. A page has no files and no threads. */
import type { Logger } from "../logger.ts";
import type { World } from "../world.ts";
import { browserClock } from "./clock.ts";
import { BrowserNetwork } from "./network.ts";
import { browserRandom } from "./random.ts";

export function createRealWorld({ logger }: { readonly logger: Logger }): World {
  return {
    clock: browserClock,
    random: browserRandom,
    files: missing("files"),
    network: new BrowserNetwork(),
    http: missing("HTTP client"),
    threads: missing("threads"),
    logger,
  };
}

/** Throws as soon as anything of it is used. */
function missing<Part extends object>(what: string): Part {
  return new Proxy({} as Part, {
    get() {
      throw new Error(`web pages have no ${what}`);
    },
  });
}
