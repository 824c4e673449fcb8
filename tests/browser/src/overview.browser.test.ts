/** The overview of a console whose servers do not respond, and dialogs above lists that change or fail. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import { openConsole } from "./console-under-test.ts";

let isWorkerDown = false;
const worker = createServer((request, response) => (isWorkerDown ? request.socket.destroy() : response.end("{}")));
await once(worker.listen(0, "127.0.0.1"), "listening");
const { port } = worker.address() as AddressInfo;
const { openPage } = await openConsole({ options: ["--connect", `http://127.0.0.1:${port}`] });
after(() => worker.close());

test("the overview reports that the health checks fail, and no longer says that all is well", async () => {
  const page = await openPage("/", { expectsRefusals: true });
  await page.getByText("All is well").waitFor();
  const error = { code: "BAD_VALUE", message: "No checks." };
  await page.route("**/api/readHealth", (route) => route.fulfill({ status: 422, json: { error } }));
  await page.getByText("Could not check the cluster's health: No checks.").waitFor();
  assert.equal(await page.getByText("All is well").count(), 0);
  await page.close();
});

test("the overview reports that the Connect worker does not respond, and no longer says that all is well", async () => {
  const page = await openPage("/");
  // The browser logs the status 500.
  page.removeAllListeners("console");
  await page.getByText("All is well").waitFor();
  isWorkerDown = true;
  await page.getByText(/^Could not check the connectors: /).waitFor();
  assert.equal(await page.getByText("All is well").count(), 0);
  await page.close();
});

test("the dialog of a finding stays open while the finding's details change, and closes with the finding", async () => {
  const page = await openPage("/", { expectsRefusals: true });
  page.removeAllListeners("console");
  let failing = { query: "orders", row: 3 };
  await page.route("**/api/readHealth", (route) => {
    const kind = { code: "rows-failed", severity: "warning" };
    const problems = [{ ...kind, owner: { kind: "query", name: failing.query }, subject: "", details: [] }];
    const findings = [
      { ...kind, cause: `The last error is in row ${failing.row}.`, advice: "", command: null, problems },
    ];
    return route.fulfill({ json: { result: { findings, moves: [], servers: [], lacksPermissions: false } } });
  });
  await page.clock.install();
  await page.reload();
  await page.getByText("The last error is in row 3.").click();
  await page.getByRole("button", { name: "Acknowledge" }).click();
  failing = { query: "orders", row: 4 };
  await page.clock.fastForward(10_000);
  await page.getByText("The last error is in row 4.").waitFor();
  assert(await page.getByRole("dialog", { name: /of the query orders/ }).isVisible());
  failing = { query: "prices", row: 5 };
  await page.clock.fastForward(10_000);
  await page.getByText("The last error is in row 5.").waitFor();
  assert.equal(await page.getByRole("dialog").count(), 0);
  await page.close();
});

test("the dialog that aborts a hanging transaction stays open while the search for such transactions fails", async () => {
  const page = await openPage("/topics", { expectsRefusals: true });
  const hanging = [
    { topic: "orders", partition: 0, producerId: 5, startOffset: 3, silentForMs: 1e6, lastTimestamp: 0 },
  ];
  await page.route("**/api/findHangingTransactions", (route) => route.fulfill({ json: { result: { hanging } } }));
  await page.clock.install();
  await page.goto(new URL("/cluster", page.url()).href);
  await page.getByRole("button", { name: "Abort", exact: true }).click();
  const error = { code: "BAD_VALUE", message: "No leader." };
  await page.route("**/api/findHangingTransactions", (route) => route.fulfill({ status: 422, json: { error } }));
  await page.clock.fastForward(60_000);
  await page.getByText("Could not check for hanging transactions: No leader.").waitFor();
  assert(await page.getByRole("dialog", { name: /orders 0/ }).isVisible());
  await page.close();
});
