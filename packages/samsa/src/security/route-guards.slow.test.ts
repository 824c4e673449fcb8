/**
 * Every route of every server, as a user with a single permission. The routes come from the servers, so a new one is
 * requested too. Planted facts only reach users who may see them, and nothing changes without its permission.
 *
 * SAMSA_SEED repeats the order of the requests, and SAMSA_ROUNDS sets the number of orders.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { waitUntil } from "@samsa/connect/testing";
import { silentLogger } from "@samsa/env";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { consoleFeedNames, openAllServers, type ServerRoute } from "@samsa/servers/all-servers";
import { startNode } from "../start/start-node.ts";
import { SecretLeakDetector } from "./secret-leak-detector.ts";

const rounds = Number(process.env.SAMSA_ROUNDS ?? 1);
const { random } = createSimulation({ seed }).world("order");

const common = ["DESCRIBE", "ALTER", "CREATE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"] as const;
const acls = [
  ...([...common, "READ", "WRITE", "DELETE"] as const).map((operation) => ["TOPIC", "pay", operation] as const),
  ...common.map((operation) => ["CLUSTER", "kafka-cluster", operation] as const),
  ...(["READ", "DELETE"] as const).map((operation) => ["GROUP", "readers", operation] as const),
].map(([resourceType, resourceName, operation]) => {
  return { resourceType, resourceName, operation, principal: `User:${resourceType}-${operation}` };
});
/** Each user is named after the permission. */
const users = ["nobody", ...acls.map(({ principal }) => principal.slice("User:".length))];

const facts: Readonly<Record<string, readonly [text: string, shownTo: RegExp]>> = {
  record: ["value-of-a-record", /^(TOPIC-READ|CLUSTER-ALTER)$/],
  table: ["metadata-location", /^TOPIC-READ$/],
  column: ["column_of_a_table", /^(TOPIC-READ|CLUSTER-ALTER)$/],
  password: ["password-of-a-connector", /^CLUSTER-ALTER$/],
  schema: ["field_of_a_schema", /^TOPIC-(READ|WRITE|DELETE|ALTER|DESCRIBE)$/],
  otherSchema: ["field_of_another_topic", /^$/],
};

/** Requests that change something, and who may do that. These users do not send them. */
const changes: readonly (readonly [request: RegExp, allowedTo: RegExp])[] = [
  [/^connect (?!GET|HEAD)|(add|change|check|edit)Connector|DROP CONNECTOR/, /^CLUSTER-ALTER$/],
  [/measureDisk|acknowledgeProblems/, /^CLUSTER-ALTER$/],
  [/addRules|removeRule|addUser|removeUser|setPassword/, /^CLUSTER-ALTER$/],
  [/^registry (POST .*versions |DELETE|PUT .*config).*/, /^TOPIC-WRITE$/],
  [/registerSchema|setCompatibility/, /^TOPIC-WRITE$/],
  [/produceRecord|inserts-stream|INSERT|DROP STREAM|terminate/, /^TOPIC-WRITE$/],
  [/deleteTopic|emptyTopic|rebuildTable/, /^TOPIC-DELETE$/],
  [/addPartitions/, /^TOPIC-ALTER$/],
  [/changeSetting|createTable|endTable/, /^TOPIC-ALTER_CONFIGS$/],
  [/deleteGroup /, /^GROUP-DELETE$/],
  [/signIn|signOut/, /./],
];
const withoutLogin =
  /^(\w+ \w+ \/healthz|connect \w+ \/health|registry \w+ \/|sql \w+ \/(info|healthcheck)?|console \w+ \/(introduction[\w./]*|manual\S*|api\/(visitor|signIn|signOut))) /;

const avro = (field: string): string =>
  JSON.stringify({ type: "record", name: "R", fields: [{ name: field, type: "int", default: 0 }] });
const start = { partition: 0, offset: 0 };
const rule = { ...acls[0], patternType: "LITERAL", host: "*", permissionType: "ALLOW" };
/** The fields of all operations. */
const consoleInput = {
  ...{ ...rule, ...start, rule, rules: [{ ...rule, principal: "User:new" }], topic: "pay", topics: ["pay"] },
  ...{ group: "readers", groups: ["readers"], memberId: "m", offsets: [{ topic: "pay", partition: 0, offset: 0 }] },
  ...{ connector: "out", plugin: "http", settings: {}, passwords: {}, kept: ["url"], action: "remove", configs: {} },
  ...{ type: "topic", name: "pay", setting: "retention.ms", value: null, key: null, headers: [], password: "new" },
  ...{ partitions: [{ topic: "pay", partition: 0, from: 0, to: 1 }], startOffset: 0, filter: "a > 1", times: [0] },
  ...{ from: [start], direction: "newer", limit: 1, at: "start", goal: { to: "earliest" } },
  ...{ subject: "pay-value", subjects: ["pay-value", "other-value"], version: 1, level: "NONE", kind: "topic" },
  ...{ schemaType: "AVRO", schema: avro("new"), references: [] },
};
const consoleInputs: Readonly<Record<string, object>> = {
  acknowledgeProblems: { kind: "connector", name: "out", code: "other" },
  addJob: { value: "1" },
  addPartitions: { partitions: 2 },
  addUser: { allowsSuperUser: false },
  cancelJob: { id: "one" },
  countExpiringRecords: { retentionMs: 0 },
  createTable: { isLatest: false },
  createTopic: { partitions: 1 },
  findPositions: { partitions: [0] },
  listWaitingJobs: { state: "pending", from: start },
  planReset: { topics: [{ name: "pay" }] },
  produceRecord: { value: "" },
  readJob: { id: "one" },
  readNewestRows: { isLatest: false },
  changeSetting: { value: "123456789" },
  removeDeadJob: { id: "0-0", action: "discard" },
};
const statements = [
  ...["SHOW STREAMS EXTENDED", "SHOW CONNECTORS", "DESCRIBE CONNECTOR `out`", "DROP CONNECTOR `out`"],
  ...["DROP STREAM pay", "INSERT INTO pay VALUES ('x')", "CREATE STREAM copy AS SELECT * FROM pay"],
];
const queries = ["SELECT * FROM pay;", "PRINT 'pay' FROM BEGINNING LIMIT 1;"];
const parameters: Readonly<Record<string, string>> = {
  ...{ name: "out", plugin: "http", logger: "root", context: ".", subject: "pay-value", topic: "pay" },
  ...{ version: "1", id: "2", part: "value" },
};
const tablePath = "namespaces/kafka/tables/pay";

function bodiesOf({ server, path }: ServerRoute): readonly object[] {
  if (server === "console") return [{ ...consoleInput, ...consoleInputs[path.slice("/api/".length)] }];
  if (server === "tables") return [{}, { updates: [{ action: "remove-snapshot-ref", "ref-name": "main" }] }];
  if (server === "connect") return [{ level: "DEBUG", topics: "other" }];
  if (server === "registry")
    return [path.includes("/config") ? { compatibility: "NONE" } : { mode: "IMPORT", schema: avro("new") }];
  if (path === "/ksql") return statements.map((statement) => ({ ksql: `${statement};` }));
  return queries.map((sql) => ({ sql, ksql: sql, queryId: "none", target: "pay" }));
}

function urlsOf({ server, path }: ServerRoute): readonly string[] {
  const url = path.replace(/:(\w+)/g, (_, name: string) => parameters[name] ?? "0");
  if (url === "/v1/*") return ["config", "namespaces/kafka/tables", tablePath].map((each) => `/v1/${each}`);
  if (url === "/connectors") return [`${url}?expand=info&expand=status&expand=progress&expand=counts`];
  if (url === "/export") return [`${url}?input=${JSON.stringify({ topic: "pay", from: [start], format: "jsonl" })}`];
  return [server === "registry" ? `${url}?force=true` : url];
}

/** Opens each feed of the console. Returns their first messages; undefined if the WebSocket is refused. */
async function followFeeds(address: string, cookie: string): Promise<string | undefined> {
  const socket = new WebSocket(`${address.replace("http", "ws")}/live`, { headers: { origin: address, cookie } });
  const isOpen = await new Promise((resolve) => {
    socket.onopen = () => resolve(true);
    socket.onerror = () => resolve(false);
  });
  if (!isOpen) return undefined;
  const inputOf = (feed: string) => ({
    ...{ topic: "pay", group: "readers", from: [start], key: "", text: "value", store: "totals" },
    ...{ statements: "SELECT * FROM pay;", fromBeginning: true },
    ...(feed === "copyRecords" && { to: "pay" }),
    ...(feed === "viewRows" && { view: "pay", columns: ["note"], limit: 10, isLive: false }),
  });
  const waiting = new Set(consoleFeedNames.keys());
  let text = "";
  await new Promise<void>((resolve) => {
    socket.onmessage = ({ data }) => {
      text += data;
      waiting.delete(JSON.parse(data).id);
      if (waiting.size === 0) resolve();
    };
    for (const [id, feed] of consoleFeedNames.entries())
      socket.send(JSON.stringify({ id, feed, input: inputOf(feed) }));
  });
  socket.close();
  return text;
}

test(`no HTTP route shows or changes more than the permission of its user allows (SAMSA_SEED=${seed})`, async () => {
  await using stack = new AsyncDisposableStack();
  const node = stack.use(
    await startNode({
      users: Object.fromEntries(["admin", ...users].map((user) => [user, "secret"])),
      topics: { pay: 1, other: 1 },
      logger: silentLogger,
      properties: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:samsa-node;User:admin",
      },
    }),
  );
  const { routes, urls, kafka, worker, tables } = await openAllServers(node, "admin:secret", stack);
  const admin = kafka.admin();
  const cookies = new Map<string | undefined, string>();
  const send = async (user: string | undefined, server: string, method: string, url: string, body?: object) => {
    const headers = {
      "content-type": "application/json",
      ...(user === undefined ? {} : { authorization: `Basic ${btoa(`${user}:secret`)}` }),
      ...(server === "console" ? { origin: urls.console ?? "", cookie: cookies.get(user) ?? "" } : {}),
    };
    const row = url === "/inserts-stream" ? '\n{"NOTE":"x"}\n' : "";
    const content = method === "GET" || method === "HEAD" ? null : JSON.stringify(body ?? {}) + row;
    const response = await fetch(urls[server] + url, { method, headers, body: content });
    const cookie = response.headers.get("set-cookie");
    if (user !== undefined && cookie !== null) cookies.set(user, cookie);
    return { status: response.status, text: await response.text() };
  };
  const asAdmin = async (server: string, method: string, url: string, body?: object): Promise<string> => {
    const { status, text } = await send("admin", server, method, url, body);
    assert.equal(status, 200, text);
    return text;
  };

  for (const { error } of await admin.acls.create(acls)) assert.equal(error, undefined);
  await kafka.producer().send("pay", { value: '{"note":"value-of-a-record","column_of_a_table":1}' });
  const [topic] = await admin.topics.describe(["pay"]);
  tables.setTopics([{ topic: "pay", topicId: topic?.id ?? "", name: "pay", isLed: true, isLatest: false }]);
  await asAdmin("registry", "POST", "/subjects/other-value/versions", { schema: avro("field_of_another_topic") });
  await asAdmin("registry", "POST", "/subjects/pay-value/versions", { schema: avro("field_of_a_schema") });
  const ksql = "CREATE STREAM pay (note STRING) WITH (KAFKA_TOPIC='pay', VALUE_FORMAT='JSON');";
  await asAdmin("sql", "POST", "/ksql", { ksql });
  // The transform fails with the record's value, so no request is sent.
  await worker.configure("out", {
    ...{ "connector.class": "http", topics: "pay", url: `http://shop:password-of-a-connector@127.0.0.1:${node.port}` },
    ...{ transforms: "t", "transforms.t.type": "Cast", "transforms.t.spec": "note:int64" },
  });
  await waitUntil(kafka, () => worker.storage.statuses.tasks("out").get(0)?.state === "FAILED");
  for (const name of users) await send(name, "console", "POST", "/api/signIn", { name, password: "secret" });
  const stateNow = (): Promise<unknown> =>
    Promise.all([
      // The catalog dates recent commits back, so their times change.
      asAdmin("tables", "GET", `/v1/${tablePath}`).then((text) => text.replace(/-ms":\d+/g, "")),
      asAdmin("registry", "GET", "/schemas?deleted=true"),
      ...["config", "mode"].map((name) => asAdmin("registry", "GET", `/${name}/pay-value?defaultToGlobal=true`)),
      asAdmin("connect", "GET", "/connectors?expand=info&expand=status"),
      asAdmin("sql", "POST", "/ksql", { ksql: "SHOW STREAMS;" }),
      ...(["earliest", "latest"] as const).map((at) => admin.records.offsets([{ topic: "pay", partition: 0 }], at)),
      admin.configs.describe([{ type: "topic", name: "pay" }]),
      admin.topics.describe(["pay"]),
      admin.acls.list(),
    ]);
  const before = await stateNow();

  const search = new SecretLeakDetector();
  for (const [name, [text]] of Object.entries(facts)) search.add(name, text);
  const requests = routes.flatMap((route) =>
    urlsOf(route).flatMap((url) =>
      (route.method === "GET" || route.method === "HEAD" ? [undefined] : bodiesOf(route)).map((body) => {
        const name = `${route.server} ${route.method} ${route.path} ${route.server === "sql" ? JSON.stringify(body) : ""}`;
        return { ...route, url, body, name };
      }),
    ),
  );
  assert.equal(new Set(routes.map(({ server }) => server)).size, 5);
  const seen = new Set<string>();
  const violations: string[] = [];
  for (let round = 0; round < rounds; round++) {
    const sessions = [undefined, ...users].map(async (user) => {
      const shuffled = requests.map((each) => ({ ...each, rank: random.integer(2 ** 30) }));
      for (const { server, method, url, body, name } of shuffled.toSorted((a, b) => a.rank - b.rank)) {
        if (user !== undefined && changes.some(([request, to]) => request.test(name) && to.test(user))) continue;
        const { status, text } = await send(user, server, method, url, body);
        if (user === undefined && status !== 401 && !withoutLogin.test(name)) violations.push(`${name}: no login`);
        // The status of HEAD must not show more than that of GET. That of an export only shows that the topic exists.
        const isHeadOnly = method === "HEAD" && status < 400 && (await send(user, server, "GET", url)).status >= 400;
        const mayDescribe = facts.schema?.[1].test(user ?? "") === true;
        if (isHeadOnly && server !== "tables" && !(url.startsWith("/export") && mayDescribe))
          violations.push(`${name}: ${user} may not GET it`);
        if (method === "HEAD" && url.endsWith(tablePath) && status < 400 !== (user === "TOPIC-READ"))
          violations.push(`${name}: ${user} gets ${status}`);
        if (text.includes("The input for")) violations.push(`${name}: the test needs an input for it`);
        for (const fact of search.foundIn(text)) {
          seen.add(fact);
          if (facts[fact]?.[1].test(user ?? "anonymous") !== true) violations.push(`${name}: ${user} gets the ${fact}`);
        }
      }
    });
    await Promise.all(sessions);
    for (const user of [undefined, ...users]) {
      const text = await followFeeds(urls.console ?? "", cookies.get(user) ?? "");
      if ((user === undefined) !== (text === undefined))
        violations.push(`console /live: ${user} is ${text ? "accepted" : "refused"}`);
      if (text?.includes("cannot be opened")) violations.push("console /live: the test needs an input for a feed");
      if (user === "TOPIC-READ" && !search.foundIn(text ?? "").includes("record"))
        violations.push("console /live: no record");
      for (const fact of search.foundIn(text ?? ""))
        if (facts[fact]?.[1].test(user ?? "anonymous") !== true)
          violations.push(`console /live: ${user} gets the ${fact}`);
    }
    assert.deepEqual(await stateNow(), before, "a user has changed something");
  }
  assert.deepEqual([...new Set(violations)], []);
  assert.deepEqual(seen, new Set(["record", "table", "column", "password", "schema"]), "those who may, see the facts");

  for (const username of users) {
    const sasl = { mechanism: "PLAIN", username, password: "secret" } as const;
    await using page = new Kafka({ brokers: urls.gateway ?? "", sasl, logger: silentLogger });
    const [own] = await page.admin().acls.authorizedOperations(["pay"]);
    assert.equal(own?.operations?.has("READ") === true, username === "TOPIC-READ", `${username} at the gateway`);
  }
  for (const user of users) {
    const { text } = await send(user, "console", "POST", "/api/readDataFlow", { find: "o" });
    assert.doesNotMatch(text, /other/, `${user} in the data flow`);
    assert.equal(text.includes("connector:out"), /^CLUSTER-(DESCRIBE|ALTER)$/.test(user), `${user} in the data flow`);
    assert(!text.includes("topic:pay") || facts.schema?.[1].test(user), `${user} in the data flow`);
  }
  const referring = { schema: '"R"', references: [{ name: "R", subject: "other-value", version: 1 }] };
  for (const url of [
    "/subjects/pay-value",
    "/subjects/pay-value/versions",
    "/compatibility/subjects/pay-value/versions",
  ])
    assert.equal((await send("TOPIC-WRITE", "registry", "POST", url, referring)).status, 403, url);
  await asAdmin("registry", "PUT", "/mode/pay-value?force=true", { mode: "IMPORT" });
  const imported = (user: string, id: number) =>
    send(user, "registry", "POST", "/subjects/pay-value/versions", { schema: '"int"', id });
  assert.deepEqual([(await imported("TOPIC-WRITE", 9)).status, (await imported("admin", 2 ** 31)).status], [403, 422]);
  const mayCommit = { resourceType: "TOPIC", resourceName: "pay", operation: "READ" } as const;
  await admin.acls.create([{ ...mayCommit, principal: "User:TOPIC-WRITE" }]);
  const commits = bodiesOf({ server: "tables", method: "POST", path: "" });
  for (const [index, body] of commits.entries())
    assert.equal((await send("TOPIC-WRITE", "tables", "POST", `/v1/${tablePath}`, body)).status, [200, 403][index]);
});
