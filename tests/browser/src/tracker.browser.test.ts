/** The issue tracker of the guide on live queries, with its own files, in React's development build. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { paths } from "@samsa/interop-tests/install";
import { run, startDaemon } from "@samsa/interop-tests/processes";
import { freePorts } from "@samsa/interop-tests/targets";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { startNode } from "samsa";
import { library } from "../../../packages/samsa/tools/library.mjs";
import { stepsOf } from "../../interop/src/manual/steps.ts";
import { launchBrowser } from "./browser.ts";
import { openCheckedPage } from "./console-under-test.ts";

const root = join(import.meta.dirname, "../../..");
const open = new AsyncDisposableStack();
after(() => open.disposeAsync());
const directory = open.adopt(mkdtempSync(join(tmpdir(), "samsa-tracker-")), (path) =>
  rmSync(path, { recursive: true }),
);
const node = open.adopt(await startNode({ pg: true }), (running) => running.stop());
const [port] = await freePorts(1);
const origin = `http://127.0.0.1:${port}`;
const psql = (text: string) => run("psql", ["-X", "-v", "ON_ERROR_STOP=1", `${node.pgAddress}?user=app`, "-c", text]);

const guide = readFileSync(join(root, "docs/develop/live-queries.md"), "utf8")
  .replace("http://127.0.0.1:8088", node.sqlAddress ?? "")
  .replace(":9432", `:${new URL(node.pgAddress ?? "").port}`)
  // The page is served too, as a bundler's development server would do.
  .replace(
    "createServer((request, response) => {",
    '$&if (!request.url.startsWith("/api/")) return response.end(page);',
  )
  .replace("listen(3000", `listen(${port}`);
for (const { file, code } of stepsOf(guide)) if (file !== undefined) writeFileSync(join(directory, file), code);
for (const statement of /<<'SQL'\n(.*?)\nSQL/s.exec(guide)?.[1]?.split("\n") ?? []) await psql(statement);

async function bundle(contents: string, platform: "browser" | "node", define = {}): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: directory, loader: "tsx" },
    alias: { "samsa/live": library.live, "samsa/react": library.react },
    nodePaths: [join(root, "node_modules"), join(paths.nodeDrivers, "node_modules")],
    ...{ bundle: true, write: false, jsx: "automatic", platform, define },
  });
  return outputFiles?.[0]?.text ?? "";
}

/** It notes each state of the page in `states`. */
const script = await bundle(
  `import { StrictMode } from "react";
  import { createRoot } from "react-dom/client";
  import { Tracker } from "./tracker.tsx";
  createRoot(document.querySelector("div")).render(<StrictMode><Tracker /></StrictMode>);
  window.states = [];
  const note = () => states.push({
    list: [...document.querySelectorAll("li")].map((each) => each.textContent),
    detail: document.querySelector("h2")?.textContent,
    isChecked: document.querySelector("[type=checkbox]")?.checked,
  });
  new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
  (function eachFrame() { note(); requestAnimationFrame(eachFrame); })();`,
  "browser",
);
const html = `<!doctype html><meta charset="utf-8"><div></div><script>${script}</script>`;
const program = join(directory, "server.cjs");
writeFileSync(
  program,
  await bundle('import "./server.mts"; console.log("ready");', "node", { page: JSON.stringify(html) }),
);
const server = startDaemon(process.execPath, [program]);
open.defer(async () => void (await server.end("SIGINT")));
await server.printed(/ready/);
const errors: string[] = [];
open.defer(() => assert.deepEqual(errors, []));
const browser = open.adopt(await launchBrowser(), (each) => each.close());

interface State {
  readonly list: readonly string[];
  readonly detail: string | undefined;
  readonly isChecked: boolean | undefined;
}

const takeStates = (page: Page): Promise<State[]> => page.evaluate("states.splice(0)");
const item = (page: Page, text: string) => page.getByRole("listitem").filter({ hasText: text });

test("in 50 clicks the box never flips back, and the list never disagrees with the detail", async () => {
  const page = await openCheckedPage(browser, `${origin}/?anns-token`, errors);
  await item(page, "Fix the roof").click();
  await page.getByRole("checkbox").waitFor();
  await page.evaluate("states.splice(0, states.length - 1)");
  for (let click = 1; click <= 50; click++) {
    await page.getByRole("checkbox").click();
    await item(page, click % 2 === 1 ? "done" : "open").waitFor();
    if (click % 10 === 0) await psql(`INSERT INTO comments VALUES (${100 + click}, 1, 'Again')`);
  }
  await item(page, "6 comments").waitFor();
  const states = await takeStates(page);
  assert.equal(states.filter(({ isChecked }, at) => at > 0 && isChecked !== states[at - 1]?.isChecked).length, 50);
  assert.deepEqual(
    states.filter(({ list, detail }) => list[0] !== detail),
    [],
  );
  await page.close();
});

test("the list keeps its rows while a search loads, and loses those of a team that the user leaves", async () => {
  await psql("INSERT INTO members VALUES ('bo', 1)");
  const page = await openCheckedPage(browser, `${origin}/?bos-token`, errors);
  await item(page, "Fix the roof").waitFor();
  await page.evaluate("states.splice(0, states.length - 1)");
  await page.getByRole("searchbox").pressSequentially("the roof");
  await item(page, "Paint the boat").waitFor({ state: "detached" });
  assert.deepEqual(new Set((await takeStates(page)).map(({ list }) => list.length)), new Set([2, 1]));
  await psql("DELETE FROM members WHERE person = 'bo' AND team = 1");
  await item(page, "Fix the roof").waitFor({ state: "detached" });
  await page.close();
});

test("after a double click the box keeps the second value while only the first write has arrived", async () => {
  await psql("UPDATE issues SET done = false");
  const page = await openCheckedPage(browser, `${origin}/?anns-token`, errors);
  const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  await page.route(/done=true/, (route) => first.promise.then(() => route.continue()));
  await page.route(/done=false/, (route) => second.promise.then(() => route.continue()));
  await item(page, "Fix the roof: open").click();
  await page.getByRole("checkbox").check();
  await page.getByRole("checkbox").uncheck();
  await page.evaluate("states.splice(0)");
  first.resolve();
  await item(page, "done").waitFor();
  second.resolve();
  await item(page, "open").waitFor();
  assert.deepEqual(new Set((await takeStates(page)).map(({ isChecked }) => isChecked)), new Set([false]));
  await page.close();
});
