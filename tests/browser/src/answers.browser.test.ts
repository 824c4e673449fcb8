/** `examples/answers`, with its web server and its worker as processes. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { json, Kafka } from "@samsa/client";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { startNode } from "samsa";
import { launchBrowser } from "./browser.ts";

const example = join(import.meta.dirname, "../../../examples/answers");
const patience = { timeout: 60_000 };
const preamble = "I am a stand-in for a model, and can only repeat your words: ";
const markup = '<img src="data:," onerror="document.title=1"><b>bold</b>';
const question = `${markup} ${Array.from({ length: 120 }, (_, index) => `word-${index}`).join(" ")}`;

const textsOf = (page: Page): Promise<string[]> => page.locator("#messages p").allTextContents();
const finished = (page: Page): Promise<void> => page.locator("#messages[aria-busy=false]").waitFor(patience);

async function ask(page: Page, text: string): Promise<void> {
  await page.getByLabel("Question").fill(text);
  await page.getByLabel("Question").press("Enter");
}

test("a chat's answer has no gap and no repeat after a reload and a restart of the web server", async (t) => {
  await using node = await startNode();
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await using browser = await launchBrowser();
  await using programs = new AsyncDisposableStack();
  const [port] = await freePorts(1);
  const start = (file: string): Daemon => {
    const env = { BROKERS: node.bootstrapServers, PORT: String(port) };
    const program = startDaemon(process.execPath, [join(example, file)], { env });
    program.process.stderr?.pipe(process.stderr);
    return programs.adopt(program, async () => void (await program.end("SIGKILL")));
  };
  const worker = start("worker.ts");
  let server = start("server.ts");
  await server.printed(/listens/);
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${port}`);
  await ask(page, question);

  const chats = kafka.topic("chats", { value: json<{ type: string; text?: string }>(), keyed: true });
  const answerHas = (word: string) => page.locator(".answer", { hasText: word }).waitFor(patience);
  await answerHas("word-0");
  // The worker is held, so that the answer cannot end while a slow machine reloads or restarts.
  worker.process.kill("SIGSTOP");
  const [first] = await Array.fromAsync(chats.consumer({ until: "end" }));
  const key = first?.key ?? assert.fail("the topic is empty");
  const assertUnfinished = async () => assert.equal((await chats.last(key))?.value.type, "token");
  await page.reload();
  await answerHas("word-0");
  await ask(page, "Too early");
  await page.getByText("Wait for the end of the answer.").waitFor(patience);
  await assertUnfinished();

  await server.end("SIGKILL");
  const countAtKill = (await chats.history(key)).length;
  worker.process.kill("SIGCONT");
  await t.waitFor(async () => assert((await chats.history(key)).length > countAtKill + 5), patience);
  worker.process.kill("SIGSTOP");
  server = start("server.ts");
  await page.waitForResponse(/events$/, patience);
  await assertUnfinished();
  worker.process.kill("SIGCONT");
  await finished(page);
  assert.deepEqual(await textsOf(page), [question, preamble + question]);
  assert.equal(await page.locator("#messages p *").count(), 0, "text stays text");

  await t.test("an answer that a dead worker has left unfinished begins again", async () => {
    const events = [{ type: "question", text: "Again" }, { type: "start" }, { type: "token", text: "Unfinished" }];
    await chats.append(key, events, { after: (await chats.last(key))?.offset ?? null });
    await answerHas("words: Again");
    await finished(page);
    assert.deepEqual((await textsOf(page)).slice(2), ["Again", `${preamble}Again`]);
  });

  await t.test("another user gets another conversation at the same address", async () => {
    assert.equal((await fetch(`${page.url()}/events`)).status, 401);
    const other = await browser.newPage();
    await other.goto(page.url());
    await ask(other, "Mine");
    await other.locator(".answer", { hasText: "Mine" }).waitFor(patience);
    assert.deepEqual(await textsOf(other), ["Mine", `${preamble}Mine`]);
    assert.equal((await textsOf(page)).length, 4);
  });

  await t.test("both programs end at Ctrl-C while pages are open", async () => {
    await Promise.all([server, worker].map(async (each) => assert.equal(await each.end("SIGINT"), 0, each.output())));
  });
});
