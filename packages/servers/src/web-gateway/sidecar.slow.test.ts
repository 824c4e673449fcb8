/**
 * `samsa start --web` on a node with logins: a browser client works as the user who has logged in through its
 * WebSocket.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { encodeRequestFrame } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { loginSettingsForUsers } from "samsa/initial-users";
import { WebSocket } from "ws";

const main = join(import.meta.dirname, "../../../samsa/src/main.ts");

test("the web gateway requires the cluster's logins, and its metrics count browser clients", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-web-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const overrides = [
    ...loginSettingsForUsers({ anna: "secret" }, { port: 0, isEncrypted: false }),
    ["samsa.console.port", "-1"],
    ["samsa.metrics.port", "0"],
    ["samsa.metrics.token", "token"],
    ["samsa.web.port", "0"],
  ].flatMap((each) => ["--override", each.join("=")]);
  const args = [main, "start", "--log-format", "json", ...overrides];
  const node = spawn(process.execPath, args, { cwd: directory, stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => node.kill("SIGKILL"));
  let metrics: string | undefined;
  let isUsed = false;
  const refusedLogins: string[] = [];
  for await (const line of createInterface(node.stdout)) {
    const { message, address } = JSON.parse(line) as { readonly message: string; readonly address?: string };
    metrics ??= /^Metrics are at (.*)$/.exec(message)?.[1];
    if (/^Login from .* failed/.test(message)) refusedLogins.push(message);
    if (message !== "Web pages can connect" || address === undefined) continue;
    const options = { brokers: address, logger: silentLogger };
    const login = { mechanism: "PLAIN", username: "anna", password: "secret" } as const;
    await using anonymous = new Kafka({ ...options, sasl: { ...login, password: "wrong" } });
    await assert.rejects(anonymous.connect(), { code: "SASL_AUTHENTICATION_FAILED" });
    await logInWrongly(address, "127.0.0.9");
    await using browser = new Kafka({ ...options, sasl: login });
    await browser.admin().topics.create([{ name: "prices" }]);
    await browser.producer().send("prices", { value: "12" });
    const headers = { authorization: "Bearer token" };
    let text = "";
    // The gateway reports once a second.
    while (!/^samsa_web_connections [1-9]/m.test(text))
      text = await (await fetch(metrics ?? assert.fail("there are no metrics"), { headers })).text();
    isUsed = true;
    node.kill("SIGTERM");
  }
  if (node.exitCode === null) await once(node, "exit");
  assert.equal(node.exitCode, 0);
  assert(isUsed);
  assert.match(refusedLogins.join("\n"), /^Login from 127\.0\.0\.1 failed.*\nLogin from 127\.0\.0\.9 failed/);
});

/** Sends a wrong password from another address, which Node's own WebSocket cannot do. */
async function logInWrongly(url: string, localAddress: string): Promise<void> {
  const browser = new WebSocket(url, { localAddress });
  await once(browser, "open");
  const requests = [
    encodeRequestFrame(apiVersionsRequest, 3, 0, "page", { clientSoftwareName: "a", clientSoftwareVersion: "1" }),
    encodeRequestFrame(saslHandshakeRequest, 1, 1, "page", { mechanism: "PLAIN" }),
    encodeRequestFrame(saslAuthenticateRequest, 2, 2, "page", { authBytes: Buffer.from("\0anna\0wrong") }),
  ];
  for (const request of requests) browser.send(Buffer.concat(request));
  await once(browser, "close");
}
