/** The target allows what the source allows, never what it denies, and keeps its own ACLs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { startNode } from "samsa";
import { waitUntil } from "../../../testing/open-worker.ts";
import { openMirrorTestClusters } from "../../../testing/two-clusters.ts";
import type { Acl } from "./copied-acls.ts";

const authorizer = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

function aclOf(text: string): Acl {
  const [permissionType, user, operation, resourceType, patternType, resourceName] = text.split(" ");
  return {
    permissionType,
    principal: `User:${user}`,
    operation,
    resourceType,
    patternType,
    resourceName,
    host: "*",
  } as Acl;
}

function textOf(acl: Acl): string {
  const { permissionType, principal, operation, resourceType, patternType, resourceName } = acl;
  return [permissionType, principal.slice(5), operation, resourceType, patternType, resourceName].join(" ");
}

test("ACLs are mirrored with the DENY entries that cover them, and revoked ACLs are deleted after a restart", async () => {
  await using clusters = await openMirrorTestClusters(() => startNode({ properties: authorizer }));
  const [source, target] = [clusters.source.admin(), clusters.target.kafka.admin()];
  await source.topics.create([{ name: "orders" }]);
  await source.groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }]);
  const revoked = [
    "ALLOW mia WRITE TOPIC LITERAL orders",
    "ALLOW mia READ GROUP PREFIXED shop-",
    "DENY ann WRITE TRANSACTIONAL_ID PREFIXED shop-",
  ];
  const same = ["ALLOW eve READ TOPIC LITERAL orders", "ALLOW mia WRITE TRANSACTIONAL_ID PREFIXED shop-"];
  const patterns = [
    "DENY eve READ TOPIC PREFIXED ord",
    "ALLOW bob READ TOPIC LITERAL *",
    "DENY eve READ GROUP LITERAL *",
  ];
  await source.acls.create([...revoked, ...same, ...patterns].map(aclOf));
  const inBoth = "DENY joe WRITE TRANSACTIONAL_ID PREFIXED shop-";
  await source.acls.create([aclOf(inBoth)]);
  const own = ["ALLOW ops READ TOPIC LITERAL orders", inBoth];
  await target.acls.create(own.map(aclOf));
  const kept = [
    ...same,
    ...own,
    "DENY eve READ TOPIC LITERAL orders",
    "ALLOW bob READ TOPIC LITERAL orders",
    "DENY eve READ GROUP LITERAL billing",
    "DENY eve READ GROUP PREFIXED shop-",
    // As in MirrorMaker 2, nobody may write to a topic with the source's alias.
    "ALLOW eve READ TOPIC LITERAL old.orders",
    "DENY eve READ TOPIC LITERAL old.orders",
  ];
  const { worker, kafka } = clusters.target;
  const targetHas = (expected: readonly string[]): Promise<void> =>
    waitUntil(kafka, async () =>
      isDeepStrictEqual((await target.acls.list()).map(textOf).toSorted(), expected.toSorted()),
    );
  await clusters.mirror("moved", {});
  await clusters.mirror("mm2", { "connector.class": "MirrorSourceConnector", "source.cluster.alias": "old" });
  await targetHas([...kept, ...revoked]);
  await waitUntil(
    kafka,
    () => worker.storage.offsets.of("moved").filter(({ partition }) => "acls" in partition).length === 4,
  );
  await worker.setTarget("moved", "STOPPED");
  await clusters.target.reaches("moved", "STOPPED");
  await source.acls.delete([...revoked, inBoth].map(aclOf));
  await worker.setTarget("moved", "STARTED");
  await targetHas(kept);
  assert.equal(worker.storage.statuses.tasks("moved").get(0)?.trace, undefined);
});

test("an ACL is in the mirror's offsets before it is created, so that it is revoked after any failure", async () => {
  await using clusters = await openMirrorTestClusters(() => startNode({ properties: authorizer }));
  const { worker, kafka } = clusters.target;
  const { offsets } = worker.storage;
  const { acls } = kafka.admin();
  await clusters.source.admin().topics.create([{ name: "orders" }]);
  await clusters.source.admin().acls.create([aclOf("ALLOW mia READ TOPIC LITERAL orders")]);
  // The task does not see its commit.
  const get = offsets.get.bind(offsets);
  offsets.get = (name, partition) => ("acls" in partition ? undefined : get(name, partition));
  await clusters.mirror("moved", {});
  await waitUntil(kafka, () => offsets.of("moved").some(({ partition }) => "acls" in partition));
  assert.deepEqual(await acls.list(), []);
  offsets.get = get;
  await waitUntil(kafka, async () => (await acls.list()).length === 1);
});
