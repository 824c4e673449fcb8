/** Chromium signs in to a node's console at an OpenID Connect provider. */
import assert from "node:assert/strict";
import { request } from "node:http";
import { createServer } from "node:https";
import { after, test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { freePorts } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { makeCertificate } from "../../../packages/samsa/src/security/make-certificate.ts";
import { startNode } from "../../../packages/samsa/src/start/start-node.ts";
import { launchBrowser } from "./browser.ts";
import { checkAccessibility } from "./check-access.ts";
import { consoleClient, startIdentityProvider } from "./identity-provider.ts";

const open = new AsyncDisposableStack();
after(() => open.disposeAsync());
const [port = 0, proxyPort = 0] = await freePorts(2);
const [direct, proxied] = [`http://127.0.0.1:${port}`, `https://127.0.0.1:${proxyPort}/samsa`];
const provider = open.use(await startIdentityProvider([`${direct}/signed-in`, `${proxied}/signed-in`]));
const node = open.use(
  await startNode({
    users: { admin: "secret" },
    topics: { orders: 1, salaries: 1 },
    consolePort: port,
    registry: true,
    sql: true,
    connect: true,
    tables: true,
    web: true,
    properties: {
      "listener.name.sasl_plaintext.sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
      "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class":
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
      "sasl.oauthbearer.jwks.endpoint.url": `${provider.issuer}/jwks`,
      "org.apache.kafka.sasl.oauthbearer.allowed.urls": `${provider.issuer}/jwks`,
      "sasl.oauthbearer.expected.issuer": provider.issuer,
      "sasl.oauthbearer.expected.audience": "kafka",
      "sasl.oauthbearer.clock.skew.seconds": "0",
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:samsa-node;User:admin",
      "samsa.oauthbearer.groups.claim": "groups",
      "samsa.console.hosts": `127.0.0.1:${proxyPort}`,
      "samsa.console.oidc.issuer": provider.issuer,
      "samsa.console.oidc.client.id": consoleClient.id,
      "samsa.console.oidc.client.secret": consoleClient.secret,
    },
  }),
);
const kafka = open.use(new Kafka(node.clientOptions));
const rule = { resourceType: "TOPIC", resourceName: "orders", operation: "READ" } as const;
await kafka.admin().acls.create(["User:anna", "User:ben"].map((principal) => ({ ...rule, principal })));
const browser = open.use(await launchBrowser());
// In a clone the first request builds the page, which may take longer than the browser's timeout.
await fetch(direct);

async function openPage(url: string): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(url);
  return page;
}

async function signOn(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "Continue with single sign-on" }).click();
  await page.locator("[name=login]").fill(name);
  await page.locator("[name=password]").fill("any");
  await page.getByRole("button", { name: "Sign-in" }).click();
  await page.getByRole("button", { name: "Continue" }).click();
}

test("behind a TLS proxy with a path, single sign-on leads to the requested view with the user's topics", async (t) => {
  const { key, cert } = await makeCertificate({ name: "proxy", days: 1, hosts: ["127.0.0.1"], isAuthority: true });
  const proxy = createServer({ key, cert }, (received, response) => {
    const { method, headers, url = "" } = received;
    const sent = request(direct + url.slice("/samsa".length), {
      method,
      headers: { ...headers, host: `127.0.0.1:${port}` },
    });
    sent.on("response", (result) => result.pipe(response.writeHead(result.statusCode ?? 502, result.headers)));
    received.pipe(sent).on("error", () => response.destroy());
  }).listen(proxyPort, "127.0.0.1");
  t.after(() => proxy.close().closeAllConnections());
  await using page = await openPage(`${proxied}/topics`);
  await page.getByLabel("Password").waitFor();
  await checkAccessibility(page);
  await signOn(page, "anna");
  await page.getByRole("link", { name: "orders" }).waitFor();
  assert.equal(page.url(), `${proxied}/topics`);
  assert.equal(await page.getByText("salaries").count(), 0);
  assert.deepEqual(
    (await page.context().cookies(proxied)).map(({ secure, httpOnly }) => secure && httpOnly),
    [true],
  );
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
});

test("a session outlasts its access token, and ends when the provider has disabled the user", async (t) => {
  const headers = { authorization: `Basic ${btoa("admin:secret")}` };
  await fetch(`${node.registryAddress}/subjects/orders-value/versions`, {
    method: "POST",
    headers,
    body: JSON.stringify({ schema: '"int"' }),
  });
  provider.seconds.set("ben", 8);
  await using page = await openPage(`${direct}/topics/orders`);
  await signOn(page, "ben");
  await page.getByRole("button", { name: "Sign out" }).waitFor();
  const expiryMs = Date.now() + 8000;
  await t.waitFor(() => assert(Date.now() > expiryMs), { timeout: 60_000 });
  await kafka.producer().send("orders", { value: "a late order" });
  await page.getByText("a late order").first().waitFor();
  await page.goto(`${direct}/schemas`);
  await page.getByRole("link", { name: "orders-value" }).waitFor();
  await page.goto(`${direct}/sql`);
  await page.getByLabel("Statements", { exact: true }).fill("SHOW TOPICS;");
  await page.getByRole("button", { name: /^Run/ }).click();
  await page
    .getByText(/orders/)
    .first()
    .waitFor();
  provider.disabledUsers.add("ben");
  const isSignedOut = async (): Promise<void> => {
    await page.goto(`${direct}/schemas`);
    await page.getByRole("heading", { name: "Sign in" }).waitFor({ timeout: 2000 });
  };
  await t.waitFor(isSignedOut, { timeout: 90_000 });
});

/** Returns the ports at which the token reaches the team's topic, or what belongs to it. */
async function portsThatAllow(token: string, team: string): Promise<string[]> {
  const topic = `${team}.events`;
  const headers = { authorization: `Bearer ${token}` };
  const isOk = async (url: string, body?: object) =>
    (await fetch(url, { headers, ...(body && { method: "POST", body: JSON.stringify(body) }) })).ok;
  const sends = async (brokers: string): Promise<boolean> => {
    await using client = new Kafka({
      brokers,
      sasl: { mechanism: "OAUTHBEARER", token: () => token },
      logger: silentLogger,
    });
    return await client
      .producer()
      .send(topic, { value: "{}" })
      .then(
        () => true,
        () => false,
      );
  };
  const ksql = `CREATE OR REPLACE STREAM ${team} (id INT) WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON'); INSERT INTO ${team} VALUES (1);`;
  const results = {
    kafka: await sends(node.bootstrapServers),
    gateway: await sends(node.webAddress ?? ""),
    registry: await isOk(`${node.registryAddress}/subjects/${topic}-key/versions`, { schema: '"int"' }),
    connect: await isOk(`${node.connectAddress}/connectors/${team}/status`),
    sql: await isOk(`${node.sqlAddress}/ksql`, { ksql }),
    tables: await isOk(`${node.tablesAddress}/samsa/topics/${topic}`),
  };
  return Object.entries(results).flatMap(([name, isAllowed]) => (isAllowed ? [name] : []));
}

test("members of two groups reach only their own topics on all ports, until a token lacks the group", async (t) => {
  const teams = [
    ["mia", "payments", "shipping"],
    ["tom", "shipping", "payments"],
  ] as const;
  for (const [, team] of teams) {
    await kafka.admin().topics.create([{ name: `${team}.events` }]);
    const owner = {
      resourceType: "TOPIC",
      patternType: "PREFIXED",
      operation: "ALL",
      principal: `Group:${team}`,
    } as const;
    await kafka
      .admin()
      .acls.create(["", "_samsa-owner."].map((start) => ({ ...owner, resourceName: `${start}${team}.` })));
    const config = { "connector.class": "http", topics: `${team}.events`, url: direct };
    const created = await fetch(`${node.connectAddress}/connectors`, {
      method: "POST",
      headers: { authorization: `Basic ${btoa("admin:secret")}`, "content-type": "application/json" },
      body: JSON.stringify({ name: team, config, initial_state: "STOPPED" }),
    });
    assert(created.ok, await created.text());
  }
  const signOnAs = async (user: string): Promise<Page> => {
    const page = open.use(await openPage(`${direct}/topics`));
    await signOn(page, user);
    await page.getByRole("button", { name: "Sign out" }).waitFor();
    return page;
  };
  for (const [user, team, otherTeam] of teams) {
    provider.claims.set(user, { groups: ["staff", team] });
    const page = await signOnAs(user);
    await page.getByRole("link", { name: `${team}.events` }).waitFor();
    assert.equal(await page.getByText(otherTeam).count(), 0);
    const token = provider.tokens.get(user) ?? "";
    assert.deepEqual(await portsThatAllow(token, team), ["kafka", "gateway", "registry", "connect", "sql", "tables"]);
    assert.deepEqual(await portsThatAllow(token, otherTeam), []);
  }

  provider.seconds.set("mia", 8);
  const page = await signOnAs("mia");
  await page.getByRole("link", { name: "payments.events" }).waitFor();
  provider.claims.set("mia", { groups: ["shipping"] });
  provider.seconds.delete("mia");
  const hasMoved = async (): Promise<void> => {
    await page.reload();
    await page.getByRole("link", { name: "shipping.events" }).waitFor({ timeout: 2000 });
    assert.equal(await page.getByText("payments").count(), 0);
  };
  await t.waitFor(hasMoved, { timeout: 60_000 });
  assert.deepEqual(await portsThatAllow(provider.tokens.get("mia") ?? "", "payments"), []);
});

test("an expired token, and one of another issuer or audience, is refused with the cause", async () => {
  for (const [claims, cause] of [
    [{ exp: 1000 }, /The token has expired/],
    [{ iss: "other" }, /refuses the token with the issuer "other"/],
    [{ aud: "account" }, /refuses the token .* audience "account"/],
  ] as const) {
    provider.claims.set("eva", claims);
    await using page = await openPage(direct);
    await signOn(page, "eva");
    await page.getByText(cause).waitFor();
    assert.deepEqual(await page.context().cookies(direct), []);
  }
});

test("a response with a wrong state, or without a started sign-on, is refused", async () => {
  await using page = await openPage(`${direct}/signed-in?code=a&state=b`);
  await page.getByText("was not started in this tab").waitFor();
  await page.route(`${provider.issuer}/auth?*`, (route) =>
    route.continue({ url: route.request().url().replace("state=", "state=x") }),
  );
  await signOn(page, "anna");
  await page.getByText(/Single sign-on has failed: .*"state"/).waitFor();
  assert.deepEqual(await page.context().cookies(direct), []);
});

test("the broker's configuration does not reveal the client secret", async () => {
  const described = JSON.stringify(await kafka.admin().configs.describe([{ type: "broker", name: "1" }]));
  assert(described.includes("log.dirs") && !described.includes(consoleClient.secret));
});
