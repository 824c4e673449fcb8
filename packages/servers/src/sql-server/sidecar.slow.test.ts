/** `samsa start --sql`: a SQL server that starts and stops with the node. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request as requestByHttp } from "node:http";
import { request as requestByHttps } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { generateNodeCertificate } from "samsa/initial-certificate";
import { loginSettingsForUsers } from "samsa/initial-users";

const main = join(import.meta.dirname, "../../../samsa/src/main.ts");
const settings = ["samsa.console.port=-1", "samsa.sql.port=0"];

interface LogLine {
  readonly message: string;
  readonly address?: string;
  /** The listener of a node that requires a login. */
  readonly SASL_PLAINTEXT?: string;
}

async function request(address: string, path: string, body: object, login?: string): Promise<string> {
  const headers = login === undefined ? {} : { authorization: `Basic ${btoa(login)}` };
  const response = await fetch(`${address}${path}`, { method: "POST", body: JSON.stringify(body), headers });
  return response.text();
}

/**
 * Runs a node with these settings and its SQL server, calls back when the server is ready, and expects both to exit
 * cleanly.
 */
async function withServer(
  context: TestContext,
  overrides: readonly string[],
  use: (address: string, brokers: string) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "samsa-sql-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const args = [main, "start", "--sql", "--log-format", "json", ...overrides.flatMap((each) => ["--override", each])];
  const node = spawn(process.execPath, args, { cwd: directory, stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => node.kill("SIGKILL"));
  let server = "";
  let brokers: string | undefined;
  let isUsed = false;
  for await (const line of createInterface(node.stdout)) {
    const { message, address = "", SASL_PLAINTEXT: listener = "" } = JSON.parse(line) as LogLine;
    if (message === "The SQL server is ready") server = address;
    if (message === "Samsa is ready") brokers = listener;
    if (server === "" || brokers === undefined || isUsed) continue;
    isUsed = true;
    await use(server, brokers);
    node.kill("SIGTERM");
  }
  if (node.exitCode === null) await once(node, "exit");
  assert.equal(node.exitCode, 0);
  await assert.rejects(fetch(`${server}/info`));
}

test("a node runs a SQL server, and both shut down cleanly", async (context) => {
  const listeners = "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
  await withServer(context, [listeners, ...settings], async (server) => {
    const columns = "(id VARCHAR KEY, cents BIGINT)";
    const create = `CREATE STREAM orders ${columns} WITH (KAFKA_TOPIC='orders', PARTITIONS=1, VALUE_FORMAT='JSON');`;
    const insert = "INSERT INTO orders (id, cents) VALUES ('a', 9007199254740993);";
    assert.match(await request(server, "/ksql", { ksql: create + insert }), /"SUCCESS"/);
    assert.match(
      await request(server, "/query-stream", { sql: "SELECT * FROM orders;" }),
      /\["a",9007199254740993\]\n$/,
    );
  });
});

test("on a node with SASL, the SQL server requires a login and applies the ACLs of the client's address", async (context) => {
  const users = { anna: "secret", ben: "other" };
  const secured = loginSettingsForUsers(users, { port: 0, isEncrypted: false }).map((each) => each.join("="));
  const permissions = [
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:samsa-node;User:anna",
  ];
  await withServer(context, [...secured, ...permissions, ...settings], async (server, brokers) => {
    const show = { ksql: "SHOW TOPICS;" };
    assert.match(await request(server, "/ksql", show), /"error_code":40100/);
    assert.match(await request(server, "/ksql", show, "anna:secret"), /"kafka_topics"/);
    const anna = { mechanism: "PLAIN", username: "anna", password: users.anna } as const;
    await using kafka = new Kafka({ brokers, sasl: anna });
    const admin = kafka.admin();
    await admin.topics.create([{ name: "orders" }]);
    const rule = { principal: "User:ben", host: "127.0.0.9", operation: "READ" } as const;
    await admin.acls.create([{ ...rule, resourceType: "TOPIC", resourceName: "orders" }]);
    const shownFrom = (localAddress: string) =>
      new Promise<string>((resolve, reject) => {
        const options = { method: "POST", auth: "ben:other", localAddress, agent: false };
        const requested = requestByHttp(`${server}/ksql`, options, (response) => text(response).then(resolve, reject));
        requested.on("error", reject).end(JSON.stringify(show));
      });
    assert.match(await shownFrom("127.0.0.9"), /"orders"/);
    assert.doesNotMatch(await shownFrom("127.0.0.1"), /"orders"/);
  });
});

test("remote clients log in to the SQL server over HTTPS, with the node's certificate", async (context) => {
  const { settings: certificate, clientOptions } = await generateNodeCertificate();
  const secured = loginSettingsForUsers({ anna: "secret" }, { port: 0, isEncrypted: true });
  const overrides = [...certificate, ...secured, ["samsa.sql.host", "0.0.0.0"]].map((each) => each.join("="));
  await withServer(context, [...overrides, ...settings], async (address) => {
    const ca = typeof clientOptions.tls === "object" ? String(clientOptions.tls.ca) : "";
    const url = new URL(address);
    assert.equal(url.protocol, "https:");
    const path = `https://localhost:${url.port}/ksql`;
    const response = await new Promise<string>((resolve, reject) => {
      const request = requestByHttps(path, { method: "POST", auth: "anna:secret", ca }, (response) =>
        text(response).then(resolve, reject),
      );
      request.on("error", reject).end('{"ksql":"SHOW TOPICS;"}');
    });
    assert.match(response, /"kafka_topics"/);
  });
});
