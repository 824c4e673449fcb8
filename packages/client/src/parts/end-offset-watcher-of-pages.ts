/** The same name as in `end-offset-watcher.ts`, for web pages: only those with `until: "end"` load it. */
import type * as watching from "../consumer/reading/end-offset-watcher.ts";
import { importClientModule } from "../import-client-module.ts";

export class EndOffsetWatcher {
  readonly #options: watching.EndOffsetWatcherOptions;
  #watcher: watching.EndOffsetWatcher | undefined;

  constructor(options: watching.EndOffsetWatcherOptions) {
    this.#options = options;
  }

  start(): void {
    importClientModule(() => import("../consumer/reading/end-offset-watcher.ts")).then((loaded) => {
      this.#watcher ??= new loaded.EndOffsetWatcher(this.#options);
      this.#watcher.start();
    }, this.#options.failed);
  }
}
