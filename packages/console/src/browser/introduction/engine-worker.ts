/** The worker that runs a figure's engine. It processes one request at a time, in order. */
import { type SimulationRequest, type SimulationResponse, SimulationSession } from "../../engine/index.ts";

export type SimulationWorkerMessage = { readonly answer: SimulationResponse } | { readonly problem: string };

const session = new SimulationSession();
let last: Promise<void> = Promise.resolve();

self.addEventListener("message", ({ data }: MessageEvent<SimulationRequest>) => {
  last = last.then(async () => self.postMessage(await respond(data)));
});

async function respond(request: SimulationRequest): Promise<SimulationWorkerMessage> {
  try {
    return { answer: await session.respond(request) };
  } catch (error) {
    return { problem: Error.isError(error) ? error.message : String(error) };
  }
}
