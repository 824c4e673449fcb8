/** A move in several steps, while the source is still in use. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Acl } from "@samsa/client/internals";
import { commit, type Pair, read, withPair } from "../testing/standby-pair.ts";
import { Follower } from "./follower.ts";
import { Link } from "./link.ts";
import { withCurrentNames } from "./source-settings.ts";

const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};
const unlimited = "9223372036854775807";

async function grownTopicsOf({ standby }: Pair): Promise<string> {
  return (
    /newer records in the source, which are not copied: (.*?)\./.exec(
      (await standby.samsa("health", "--json")).output,
    )?.[1] ?? ""
  );
}

test("a moved client keeps its ACLs and password when the source locks it out, and other clients lose theirs", () =>
  withPair(
    1,
    async (pair) => {
      const [from, to] = [pair.from.admin(), pair.to.admin()];
      const acl = (user: string, resourceType: Acl["resourceType"], resourceName: string) =>
        ({ principal: `User:${user}`, resourceType, resourceName, operation: "ALL" }) as const;
      const prefixed = (user: string) => ({ ...acl(user, "TOPIC", "shop."), patternType: "PREFIXED" }) as const;
      const listed = async () =>
        (await to.acls.list()).map((each) => `${each.principal.slice(5)} ${each.resourceName}`).sort();
      const users = ["shop", "web"].map((name) => ({ name, mechanism: "SCRAM-SHA-256" }) as const);
      for (const name of ["shop.orders", "shop.clicks"]) await pair.create(name);
      await from.users.alter(users.map((user) => ({ ...user, password: "secret" })));
      await from.acls.create([
        ...[acl("shop", "TOPIC", "shop.orders"), acl("shop", "GROUP", "g"), acl("shop", "TRANSACTIONAL_ID", "t")],
        ...[prefixed("team"), acl("web", "TOPIC", "shop.clicks"), acl("web", "GROUP", "w")],
      ]);
      const stop = pair.follow();
      await pair.until(async () => (await listed()).length, 6);
      assert.match(await pair.promote("--topics", "shop.orders"), /Promoted/);
      await from.users.delete(users);
      await from.acls.delete(await from.acls.list());
      await from.acls.create([{ ...acl("*", "TOPIC", "shop.orders"), permissionType: "DENY" }, prefixed("new")]);
      const kept = ["new shop.", "shop g", "shop shop.orders", "shop t", "team shop."];
      await pair.until(listed, kept);
      await pair.until(async () => (await to.users.describe()).map(({ name }) => name), ["shop"]);
      await pair.printed(/ACLs are not copied, because they concern promoted topics/);
      assert.match(await pair.promote(), /Promoted: shop.clicks/);
      assert.deepEqual(await listed(), kept);
      await stop();
    },
    authorizer,
  ));

test("a promotion names recent producers, and later records in the source are reported, but markers are not", () =>
  withPair(1, async (pair) => {
    const { from, standby } = pair;
    for (const name of ["empty", "invoices", "open", "plain"]) await pair.create(name);
    await from.producer({ idempotent: false }).send("plain", { value: "a" });
    const [sent, promoted] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const open = from.producer({ transactionalId: "job" }).transaction(async (transaction) => {
      await transaction.send("open", { value: "a" });
      sent.resolve();
      await promoted.promise;
      throw new Error("aborted");
    });
    await sent.promise;
    await pair.write("invoices", ["a"]);
    const stop = pair.follow();
    await pair.equal("invoices");
    for (const options of [["--dry-run"], []])
      assert.match(
        await pair.promote(...options),
        /source: invoices \(.* ago; producer ids: \d+\), open .*, plain \([^;]* ago\)\./,
      );
    promoted.resolve();
    await assert.rejects(open, /aborted/);
    await pair.write("invoices", ["moved", "moved"], pair.to);
    for (const name of ["empty", "invoices"]) await pair.write(name, ["late"]);
    await pair.until(() => grownTopicsOf(pair), "empty, invoices");
    await pair.printed(/newer records in the source.*invoices/);
    assert.match((await standby.samsa("standby")).output, /newer records in the source.*invoices/);
    await from.admin().topics.delete(["empty", "invoices"]);
    await pair.until(() => grownTopicsOf(pair), "");
    await pair.create("invoices");
    await pair.write("invoices", ["again"]);
    await pair.until(() => grownTopicsOf(pair), "invoices");
    await stop();
  }));

test("a promotion leaves out excluded topics, with --followed all without a copy, and does not wait for a canary", () =>
  withPair(1, async (pair) => {
    const canary = "__strimzi_canary";
    for (const name of [canary, "other", "shop-a", "shop-b", "shop-logs"]) await pair.create(name);
    let isWriting = true;
    const writing = (async () => {
      for (let offset = 0; isWriting; await pair.standby.pause(300)) {
        for (const name of [canary, "shop-logs"]) await pair.write(name, ["a"]);
        await commit(pair.from, "canary", canary, ++offset);
      }
    })();
    const stop = pair.follow("--topics", "shop-.*,_.*", "--exclude", ".*-logs");
    await pair.until(
      () => pair.states(),
      [canary, "shop-a", "shop-b"].map((name) => `${name} following`),
    );
    assert.match(await pair.promote("--followed", "--exclude", "shop-b"), /Promoted: __strimzi_canary, shop-a\./);
    assert.match(await pair.promote("--dry-run"), /promote shop-b.*\nWould copy and promote other, .*\n(?!Would)/);
    assert.deepEqual(JSON.parse(await pair.promote("--json")).topics.sort(), ["other", "shop-b"]);
    await pair.standby.pause(15_000);
    assert.equal(await grownTopicsOf(pair), "");
    isWriting = false;
    await writing;
    await stop();
  }));

test("copies get the source's defaults for timestamps and compression, and differing broker settings are named", () =>
  withPair(
    1,
    async (pair) => {
      await pair.create("orders");
      const stop = pair.follow();
      const named = /transaction.max.timeout.ms: 3600000 in the source, 900000 here/;
      await pair.printed(named);
      assert.match(await pair.promote(), named);
      const timestamp = Math.floor(pair.to.cluster.world.clock.nowMs()) + 7_200_000;
      await pair.to.producer().send("orders", { value: "ahead", timestamp });
      assert.deepEqual(await read(pair.to, "orders"), ["0@0=ahead"]);
      assert.match(
        (await pair.standby.samsa("configs", "describe", "topic", "orders")).output,
        /compression.type +gzip/,
      );
      await stop();
    },
    {},
    {
      "log.message.timestamp.after.max.ms": unlimited,
      "transaction.max.timeout.ms": "3600000",
      "compression.type": "gzip",
    },
  ));

test("the timestamp limit of Kafka before 4.0 becomes both new limits, unless they are set", () => {
  const setting = (side: string, value: string, source = "DYNAMIC_TOPIC_CONFIG") => ({
    name: `message.timestamp.${side}.max.ms`,
    value,
    source,
  });
  assert.deepEqual(withCurrentNames([setting("difference", "5")]), [setting("before", "5"), setting("after", "5")]);
  assert.deepEqual(
    withCurrentNames([
      setting("difference", "5"),
      setting("before", "7"),
      setting("after", unlimited, "DEFAULT_CONFIG"),
    ]),
    [setting("before", "7"), setting("after", "5")],
  );
});

test("topics that a starting broker does not list are neither deleted nor complete", (t) =>
  withPair(1, async (pair) => {
    await pair.create("orders");
    const follower = new Follower(new Link(pair.from, pair.to, { bootstrapServer: "", timeout: 30_000 }, () => {}));
    await pair.until(async () => (await follower.round()).isComplete, true);
    const { cluster } = pair.from;
    const original = cluster.uncachedMetadata.bind(cluster);
    for (const [lost, pauseMs] of [
      [{ brokers: new Map() }, 30_000],
      [{}, 3000],
    ] as const) {
      const { mock } = t.mock.method(cluster, "uncachedMetadata", async (...given: Parameters<typeof original>) => ({
        ...(await original(...given)),
        ...(given[0] === null && { topics: new Map(), ...lost }),
      }));
      for (let count = 0; count < 2; count++, await pair.standby.pause(pauseMs)) {
        const { isComplete, topics } = await follower.round();
        assert.deepEqual([isComplete, topics.stopped.size], [false, 0]);
      }
      mock.restore();
      assert.equal((await follower.round()).isComplete, true);
    }
  }));

test("a standby with the source's samsa.audit.topic keeps its own events, and is promoted", () =>
  withPair(
    1,
    async (pair) => {
      await pair.to.admin().users.alter([{ name: "admin", mechanism: "SCRAM-SHA-256", password: "secret" }]);
      await pair.create("orders");
      await pair.write("orders", ["a"]);
      const stop = pair.follow();
      await pair.equal("orders");
      await stop();
      assert.match(await pair.promote(), /Promoted: orders\./);
      assert.match(pair.lines.join("\n"), /_audit is not copied/);
      assert.match((await read(pair.to, "_audit")).join(), /user:admin/);
    },
    { "samsa.audit.topic": "_audit" },
  ));
