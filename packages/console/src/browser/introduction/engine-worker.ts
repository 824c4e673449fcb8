/** The worker that runs a figure's engine. It processes one request at a time, in order. */
import { type SimulationRequest, type SimulationResponse, SimulationSession } from "../../engine/index.ts";

export type SimulationWorkerMessage = { readonly answer: SimulationResponse } | { readonly problem: string };

const session = new SimulationSession();
let last: Promise<void> = Promise.resolve();

self.addEventListener("message", ({ data }: MessageEvent<SimulationRequest>) => {
  last = last.then(async () => self.postMessage(await answered(data)));
});

async function answered(asked: SimulationRequest): Promise<SimulationWorkerMessage> {
  try {
    return { answer: await session.answer(asked) };
  } catch (error) {
    return { problem: Error.isError(error) ? error.message : String(error) };
  }
}
