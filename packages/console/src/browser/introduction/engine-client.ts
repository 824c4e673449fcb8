/** The page's client of the engine. The worker responds to requests in order. */
import type { SimulationRequest, SimulationResponse } from "../../engine/index.ts";
import type { SimulationWorkerMessage } from "./engine-worker.ts";

/** The offline version embeds the engine in the page, because browsers do not load workers from files. */
const embedded = document.getElementById("engine-script")?.textContent;
/** The page was opened as a file, without a server. */
export const isPageOpenedAsFile = embedded != null;
const script =
  embedded == null
    ? "./introduction/engine.js"
    : URL.createObjectURL(new Blob([embedded], { type: "text/javascript" }));

export class SimulationWorkerClient {
  readonly #worker = new Worker(script);
  readonly #waiting: PromiseWithResolvers<SimulationResponse>[] = [];

  constructor() {
    this.#worker.addEventListener("message", ({ data }: MessageEvent<SimulationWorkerMessage>) => {
      const request = this.#waiting.shift();
      if ("answer" in data) request?.resolve(data.answer);
      else request?.reject(new Error(data.problem));
    });
    this.#worker.addEventListener("error", () => {
      for (const request of this.#waiting.splice(0)) request.reject(new Error("The engine could not be started."));
    });
  }

  send(request: SimulationRequest): Promise<SimulationResponse> {
    const response = Promise.withResolvers<SimulationResponse>();
    this.#waiting.push(response);
    this.#worker.postMessage(request);
    return response.promise;
  }

  close(): void {
    this.#worker.terminate();
  }
}
