/**
 * Two workers of a cluster whose users log in: each serves all requests, the cluster's permissions decide at both, and
 * when one stops, the other one has all tasks.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { source } from "@samsa/connect/connector";
import { openTestWorker, waitUntil } from "@samsa/connect/testing";
import { createRealWorld, silentLogger, sleep } from "@samsa/env";
import { freePort } from "@samsa/env/free-ports";
import { startNode } from "samsa";
import { createClusterLogin } from "../http-security/cluster-login.ts";
import { UserSessions } from "../http-security/user-sessions.ts";
import { LogLevels } from "../process/log-levels.ts";
import { createAuthenticator } from "./login.ts";
import { createConnectServer } from "./server.ts";

const users = { server: "1", anna: "2", ben: "3" };
const parts = 4;

const counter = source({
  config: { topic: "string" },
  tasks: (_, tasksMax) => Array.from({ length: tasksMax }, (_, part) => ({ part: String(part) })),
  async *read({ task, offsetOf }) {
    const partition = { part: task.part };
    if (offsetOf(partition) !== undefined) return;
    yield { partition, records: [{ value: { value: task.part } }], offset: { done: true } };
  },
});

interface Listed {
  readonly status: {
    readonly tasks: readonly { readonly id: number; readonly state: string; readonly worker_id: string }[];
  };
  readonly progress: { readonly records: number };
}

test("every Connect worker serves every request with the user's permissions, and tasks move when a worker stops", async () => {
  await using node = await startNode({
    users,
    properties: {
      "group.min.session.timeout.ms": "100",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:server",
    },
  });
  await using admin = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const permission = { resourceType: "CLUSTER", resourceName: "kafka-cluster" } as const;
  await admin.admin().acls.create([
    { ...permission, principal: "User:anna", operation: "ALTER" },
    { ...permission, principal: "User:ben", operation: "DESCRIBE" },
  ]);
  const world = createRealWorld({ logger: silentLogger });
  const serve = async () => {
    const port = await freePort();
    const opened = await openTestWorker(node.clientOptions, {
      connectors: { counter },
      port,
      sessionTimeoutMs: 2000,
      logger: { ...silentLogger, levels: new LogLevels("INFO") },
    });
    const sessions = new UserSessions({
      clock: world.clock,
      logIn: createClusterLogin(() => ({ brokers: node.bootstrapServers })),
    });
    const { worker } = opened;
    const server = createConnectServer({ worker, authenticate: createAuthenticator(sessions), version: "test" });
    const address = await server.listen({ host: "127.0.0.1", port });
    const close = async (): Promise<void> => {
      await server.close();
      await sessions.close();
      await opened[Symbol.asyncDispose]();
    };
    return { address, opened, id: `127.0.0.1:${port}`, [Symbol.asyncDispose]: close };
  };
  const first = await serve();
  await using second = await serve();
  const request = async (at: { readonly address: string }, user: "anna" | "ben", call: string, body?: object) => {
    const [method = "", path = ""] = call.split(" ");
    const headers = { authorization: `Basic ${btoa(`${user}:${users[user]}`)}` };
    const sent = body === undefined ? {} : { body: JSON.stringify(body) };
    const response = await fetch(at.address + path, { method, headers, ...sent });
    const text = await response.text();
    const result: unknown = text === "" ? undefined : JSON.parse(text);
    return { status: response.status, result, location: response.headers.get("location") };
  };
  const { kafka } = second.opened;
  await waitUntil(kafka, () => second.opened.worker.group.workers.length === 2);
  assert.equal(second.opened.worker.group.leader === "self", false, "the first one is the leader");
  const config = { "connector.class": "counter", topic: "counts", "tasks.max": parts };
  const refused = await request(second, "ben", "POST /connectors", { name: "counts", config });
  assert.deepEqual([refused.status, JSON.stringify(refused.result).includes("ALTER")], [403, true]);
  const created = await request(second, "anna", "POST /connectors", { name: "counts", config });
  assert.deepEqual([created.status, created.location], [201, `${second.address}/connectors/counts`]);
  assert.equal((await request(second, "anna", "POST /connectors", { name: "counts", config })).status, 409);
  const listed = async (at: { readonly address: string }): Promise<Listed | undefined> => {
    const { result: response } = await request(at, "ben", "GET /connectors?expand=status&expand=progress");
    return (response as { readonly counts?: Listed }).counts;
  };
  const reaches = async (at: { readonly address: string }, workers: readonly string[], records: number) => {
    for (;;) {
      const { status, progress } = (await listed(at)) ?? {};
      const isRunning = status?.tasks.length === parts && status.tasks.every(({ state }) => state === "RUNNING");
      const locations = [...new Set(status?.tasks.map(({ worker_id: id }) => id))].toSorted();
      if (isRunning && locations.join() === workers.join() && (progress?.records ?? 0) >= records) return status.tasks;
      await sleep(world.clock, 20);
    }
  };
  await reaches(first, [first.id, second.id], parts);
  const tasks = await reaches(second, [first.id, second.id], parts);
  // The task runs at the other worker.
  const other = tasks.find(({ worker_id: id }) => id === first.id);
  assert.equal((await request(second, "anna", `POST /connectors/counts/tasks/${other?.id}/restart`)).status, 204);
  assert.equal(
    (await request(second, "anna", "PUT /admin/loggers/connect?scope=cluster", { level: "warn" })).status,
    204,
  );
  const levels = [first, second].map(({ opened }) => opened.worker.loggers.shown("connect").level);
  assert.deepEqual(levels, ["WARN", "WARN"]);
  await first[Symbol.asyncDispose]();
  await reaches(second, [second.id], 0);
  assert.equal((await request(second, "anna", "PUT /connectors/counts/stop")).status, 204);
  const { result: response } = await request(second, "anna", "DELETE /connectors/counts/offsets");
  assert.match(JSON.stringify(response), /reset successfully/);
  await second.opened.worker.delete("counts");
});
