/** Answers the questions of all conversations. Any number of workers can run, and a deploy of the web server spares them. */
import { once } from "node:events";
import { type ChatEvent, chats, kafka } from "./chats.ts";
import { standInModel } from "./stand-in.ts";

interface Question {
  readonly key: string;
  readonly offset: number;
  readonly text: string;
}

/** A job can run twice. The second run finds the answer finished, or takes it over, so that the first gets a conflict. */
async function answer({ key, offset, text }: Question, signal: AbortSignal): Promise<void> {
  const written = await chats.history(key, { after: offset });
  if (written.some(({ value }) => value.type === "end")) return;
  let after = written.at(-1)?.offset ?? offset;
  const append = async (event: ChatEvent): Promise<void> => {
    after = (await chats.append(key, [event], { after })).offset;
  };
  await append({ type: "start" });
  for await (const token of standInModel(text, signal)) await append({ type: "token", text: token });
  await append({ type: "end" });
}

const questions = kafka.queue<Question>("questions");
const working = questions.work(({ value, signal }) => answer(value, signal), { concurrency: 100 });
// If the web server added the job, its crash could leave a question without one.
const handingOver = chats.consumer({ group: "questions-to-jobs" }).run(async ({ key, offset, value }) => {
  if (value.type === "question") await questions.add({ key, offset, text: value.text });
});

await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM"), working, handingOver]);
await kafka.close();
