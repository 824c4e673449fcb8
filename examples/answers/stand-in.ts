/** A stand-in for a language model. It only repeats the question, at 30 words a second. Call your model here. */
import { setTimeout } from "node:timers/promises";

export async function* standInModel(question: string, signal: AbortSignal): AsyncGenerator<string> {
  for (const token of `I am a stand-in for a model, and can only repeat your words: ${question}`.split(/(?= )/)) {
    await setTimeout(33, undefined, { signal });
    yield token;
  }
}
