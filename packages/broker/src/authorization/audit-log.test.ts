/** The audit log has Apache Kafka's lines, is bounded, and costs nothing when it is disabled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Logger, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { Acl } from "@samsa/metadata/image";
import { emptyMetadataImage, MetadataDelta } from "@samsa/metadata/image";
import {
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  unknownGroups,
} from "@samsa/protocol/acl-codes";
import { AuditLog } from "./audit-log.ts";
import type { AuthorizedResource, PermissionCheckPurpose } from "./authorizer.ts";
import { logLinesPerClientMax, logRateLimitWindowMs } from "./rate-limited-log.ts";
import { StandardAuthorizer } from "./standard-authorizer.ts";

const shopReads: Acl = {
  resourceType: aclResourceType.TOPIC,
  resourceName: "or",
  patternType: aclPatternType.PREFIXED,
  principal: "User:shop",
  host: "*",
  operation: aclOperation.READ,
  permissionType: aclPermissionType.ALLOW,
};
const nobodyFromThere: Acl = {
  resourceType: aclResourceType.GROUP,
  resourceName: "*",
  patternType: aclPatternType.LITERAL,
  principal: "User:*",
  host: "10.0.0.1",
  operation: 2,
  permissionType: aclPermissionType.DENY,
};

function audited({ writesDebug = true } = {}) {
  const simulation = createSimulation({ seed: 1 });
  const lines: string[] = [];
  const writeAt = (level: string) => (message: string, fields?: Record<string, unknown>) =>
    void lines.push([level, message, ...(fields === undefined ? [] : [JSON.stringify(fields)])].join(" "));
  const audit: Logger = { ...silentLogger, debug: writeAt("DEBUG"), info: writeAt("INFO"), writesDebug };
  const logger = { ...silentLogger, child: (name: string) => (name === "kafka.authorizer.logger" ? audit : logger) };
  const settings = { superUsers: new Set(["User:root"]), allowsWithoutAcl: false };
  const authorizer = new StandardAuthorizer(settings, new AuditLog({ clock: simulation.world("node").clock, logger }));
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const [index, acl] of [shopReads, nobodyFromThere].entries())
    delta.replay({ type: "AccessControlEntryRecord", version: 0, message: { id: `${index}`.repeat(22), ...acl } });
  authorizer.metadataChanged(delta.apply(emptyMetadataImage.provenance));
  const check = (
    name: string,
    operation: "READ" | "WRITE" | "DESCRIBE",
    resource: AuthorizedResource,
    purpose?: PermissionCheckPurpose,
  ) =>
    authorizer.allows(
      { principal: { type: "User", name }, remoteAddress: "10.0.0.1", requestName: "OFFSET_FETCH" },
      operation,
      resource,
      purpose,
    );
  const passRound = () => simulation.run({ eventsMax: 10, forMs: logRateLimitWindowMs });
  return { lines, check: check, authorizer, passRound };
}

const orders: AuthorizedResource = { type: "TOPIC", name: "orders" };

test("audit log lines have Apache Kafka's format and name the deciding rule", () => {
  const { lines, check } = audited();
  check("root", "WRITE", orders);
  check("shop", "DESCRIBE", orders);
  check("shop", "WRITE", { type: "TRANSACTIONAL_ID", name: "t" });
  check("shop", "READ", { type: "GROUP", name: "g" });
  const request = "for request = OffsetFetch with resourceRefCount = 1 based on rule";
  assert.deepEqual(lines, [
    `DEBUG Principal = User:root is Allowed operation = WRITE from host = 10.0.0.1 on resource = Topic:LITERAL:orders ${request} SuperUser`,
    `DEBUG Principal = User:shop is Allowed operation = DESCRIBE from host = 10.0.0.1 on resource = Topic:LITERAL:orders ${request} MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=or, patternType=PREFIXED, principal=User:shop, host=*, operation=READ, permissionType=ALLOW])`,
    `INFO Principal = User:shop is Denied operation = WRITE from host = 10.0.0.1 on resource = TransactionalId:LITERAL:t ${request} DefaultDeny`,
    `INFO Principal = User:shop is Denied operation = READ from host = 10.0.0.1 on resource = Group:LITERAL:g ${request} MatchingAcl(acl=StandardAcl[resourceType=GROUP, resourceName=*, patternType=LITERAL, principal=User:*, host=10.0.0.1, operation=ALL, permissionType=DENY])`,
  ]);
});

test("the audit log has no line for an ACL check that does not decide whether a request is allowed", () => {
  const { lines, check } = audited();
  check("shop", "WRITE", orders, "choice");
  check("shop", "WRITE", orders, "description");
  check("shop", "READ", orders, "description");
  assert.deepEqual(lines, []);
  check("shop", "READ", orders, "choice");
  assert.equal(lines.length, 1);
});

test("the authorizer formats no audit log line for an allowed operation while that log level is off", () => {
  const { lines, check } = audited({ writesDebug: false });
  const unread: AuthorizedResource = {
    type: "TOPIC",
    get name() {
      reads++;
      return "orders";
    },
  };
  let reads = 0;
  assert(check("shop", "READ", unread));
  assert.deepEqual([reads, lines], [1, []], "the decision alone reads the name");
});

test("the audit log records a repeated denial once, and adds the number of repeats at the end of the minute", async () => {
  const { lines, check, passRound, authorizer } = audited();
  for (let times = 0; times < 1000; times++) check("shop", "WRITE", orders);
  assert.equal(lines.length, 1);
  await passRound();
  assert.deepEqual(lines.slice(1), [`${lines[0]} {"repeated":999}`]);
  check("shop", "WRITE", orders);
  check("shop", "WRITE", orders);
  assert.equal(lines.length, 3);
  authorizer.close();
  assert.deepEqual(lines.slice(3), [`${lines[0]} {"repeated":1}`], "a node that stops tells what it has counted");
});

test("the audit log limits the lines of a client that is denied many resources, and still logs other clients", async () => {
  const { lines, check, passRound } = audited();
  for (let index = 0; index < 1000; index++) check("shop", "WRITE", { type: "TOPIC", name: `t${index}` });
  assert.equal(lines.length, logLinesPerClientMax);
  check("other", "WRITE", orders);
  assert.match(lines.at(-1) ?? "", /User:other is Denied/);
  await passRound();
  const unwritten = 1000 - logLinesPerClientMax;
  assert.deepEqual(lines.slice(logLinesPerClientMax + 1), [
    `INFO Principal = User:shop caused more lines, which are suppressed {"unwritten":${unwritten}}`,
  ]);
});

test("names in the audit log are escaped and truncated, so they cannot forge a line", () => {
  const { lines, check } = audited();
  check("sh\u001b[2Jop", "WRITE", { type: "GROUP", name: `a\r\nPrincipal = User:root\u202e${"x".repeat(30_000)}` });
  const [line = ""] = lines;
  assert.match(line, /^INFO Principal = User:sh\\u\{1b\}\[2Jop is Denied/);
  assert.match(line, /Group:LITERAL:a\\u\{d\}\\u\{a\}Principal = User:root\\u\{202e\}x+… for request/);
  assert(line.length < 1000);
});

test("the denial of a group's ACL says so if the user's token does not state the groups", () => {
  const { lines, authorizer } = audited();
  const delta = new MetadataDelta(emptyMetadataImage);
  const acl = { ...shopReads, principal: "Group:guests", permissionType: aclPermissionType.DENY };
  delta.replay({ type: "AccessControlEntryRecord", version: 0, message: { id: "0".repeat(22), ...acl } });
  authorizer.metadataChanged(delta.apply(emptyMetadataImage.provenance));
  for (const group of [unknownGroups, "Group:guests"]) {
    const principal = { type: "User", name: "mia", groups: new Set([group]) };
    authorizer.allows({ principal, remoteAddress: "10.0.0.1" }, "READ", { type: "TOPIC", name: "orders" });
  }
  assert.deepEqual(
    lines.map((line) => line.includes("does not state the user's groups")),
    [true, false],
  );
});
