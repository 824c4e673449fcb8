/** The worker that runs a figure's engine. It processes one request at a time, in order. */
import { type EngineRequest, type EngineResponse, Session } from "../../engine/index.ts";

export type EngineMessage = { readonly answer: EngineResponse } | { readonly problem: string };

const session = new Session();
let last: Promise<void> = Promise.resolve();

self.addEventListener("message", ({ data }: MessageEvent<EngineRequest>) => {
  last = last.then(async () => self.postMessage(await answered(data)));
});

async function answered(asked: EngineRequest): Promise<EngineMessage> {
  try {
    return { answer: await session.answer(asked) };
  } catch (error) {
    return { problem: Error.isError(error) ? error.message : String(error) };
  }
}
