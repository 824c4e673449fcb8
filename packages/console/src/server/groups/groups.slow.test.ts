/** Groups on a real node: their lag, their members, and offset resets that match their preview. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type GroupProgress, groupProgress } from "../live/group-progress.ts";
import { deleteGroup } from "../operations/groups/delete-group.ts";
import { deleteGroupOffsets } from "../operations/groups/delete-group-offsets.ts";
import { findLateGroups } from "../operations/groups/find-late-groups.ts";
import { listGroups } from "../operations/groups/list-groups.ts";
import { measureGroups } from "../operations/groups/measure-groups.ts";
import { planReset } from "../operations/groups/plan-reset.ts";
import { readGroupLags } from "../operations/groups/read-group-lags.ts";
import { removeGroupMember } from "../operations/groups/remove-group-member.ts";
import { resetGroup } from "../operations/groups/reset-group.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { orders: 2 } });
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 10; index++) producer.send("orders", { value: `${index}`, partition: index < 7 ? 0 : 1 });
  await producer.flush();
  await running.context.admin.groups.alterOffsets("billing", [
    { topic: "orders", partition: 0, offset: 2 },
    { topic: "orders", partition: 1, offset: 3 },
  ]);
});

after(() => running?.[Symbol.asyncDispose]());

/** Starts a consumer, and waits for its assignment. */
async function startReader(group: string): Promise<{ close(): Promise<void> }> {
  const consumer = running.context.kafka.consumer({ group, topics: "orders", from: "earliest", autoCommit: false });
  for await (const _ of consumer) break;
  return consumer;
}

function progressOf(group: string): Promise<GroupProgress> {
  const ending = new AbortController();
  return new Promise((resolve, reject) => {
    const push = (state: GroupProgress): void => {
      resolve(state);
      ending.abort();
    };
    groupProgress.run(running.context, { group }, push, ending.signal).catch(reject);
  });
}

test("the console lists groups without their lag, and fetches the lag only for selected groups", async () => {
  const { context } = running;
  const { groups, missing } = await listGroups.handle(context, {});
  assert.deepEqual([groups, missing], [[{ name: "billing", type: "classic", state: "Empty" }], []]);
  const [billing, gone] = await measureGroups.handle(context, { groups: ["billing", "gone"] });
  const worst = { topic: "orders", partition: 0, lag: 5 };
  assert.deepEqual(billing, { name: "billing", members: 0, lag: 5, worst, trouble: null, gaps: [] });
  assert.deepEqual([gone?.members, gone?.lag], [null, 0]);
  const lags = await readGroupLags.handle(context, { groups: ["billing"] });
  assert.deepEqual(lags, [{ name: "billing", lag: 5, worst, trouble: null }]);
});

test("a group is shown with its members, including assigned partitions without committed offsets", async () => {
  const consumer = await startReader("reports");
  const { group, partitions, gaps } = await progressOf("reports");
  const [measured] = await measureGroups.handle(running.context, { groups: ["reports"] });
  for (const [sentence] of [gaps, measured?.gaps ?? []])
    assert.match(sentence ?? "", /^No offset is committed in orders-\d, orders-\d, so up to 10 records/);
  assert.deepEqual([group?.type, group?.state, group?.members[0]?.partitions.length], ["classic", "Stable", 2]);
  const shown = partitions.map(({ partition, offset, endOffset, lag }) => [partition, offset, endOffset, lag]);
  assert.deepEqual(shown.sort(), [
    [0, null, 7, null],
    [1, null, 3, null],
  ]);
  const memberId = group?.members[0]?.memberId ?? "";
  assert.deepEqual(await removeGroupMember.handle(running.context, { group: "reports", memberId }), []);
  await consumer.close();
  await assert.rejects(progressOf("nobody"), { code: "GROUP_ID_NOT_FOUND" });
});

test("an offset reset applies exactly the previewed offsets, and is refused for a group with members", async () => {
  const { context } = running;
  const { planned } = await planReset.handle(context, { group: "billing", goal: { to: "earliest" } });
  assert.deepEqual(
    planned.map(({ current, offset }) => [current, offset]),
    [
      [2, 0],
      [3, 0],
    ],
  );
  const consumer = await startReader("billing");
  await assert.rejects(resetGroup.handle(context, { group: "billing", offsets: planned }), { code: "NON_EMPTY_GROUP" });
  await consumer.close();
  assert.deepEqual(await resetGroup.handle(context, { group: "billing", offsets: planned }), []);
  const { partitions, outlook } = await progressOf("billing");
  assert.deepEqual([partitions.map(({ lag }) => lag), outlook], [[7, 3], { kind: "unread" }]);
  assert(partitions.every(({ waitingMs }) => waitingMs !== null && waitingMs > 0));
});

test("a share group is shown with its lag, members and record states", async () => {
  const { context } = running;
  const { admin, kafka } = context;
  await admin.configs.alter([{ type: "group", name: "jobs", set: { "share.auto.offset.reset": "earliest" } }]);
  const consumer = kafka.shareConsumer({ group: "jobs", topics: "orders" });
  let taken = 0;
  // The first record is rejected, the second comes back, and the third is done.
  for await (const record of consumer) {
    taken++;
    if (taken === 1) record.reject();
    if (taken === 2) record.release();
    if (taken === 4) break;
  }
  await consumer.flush();
  const [measured] = await measureGroups.handle(context, { groups: ["jobs"] });
  assert.deepEqual([measured?.members, measured?.lag], [1, 8]);
  const { group, partitions } = await progressOf("jobs");
  assert.deepEqual([group?.type, group?.members.length], ["share", 1]);
  assert.equal(
    partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    8,
  );
  assert(partitions.some(({ shared }) => (shared?.redelivered ?? 0) > 0));
  await consumer.close();
  const { planned } = await planReset.handle(context, { group: "jobs", goal: { to: "latest" } });
  assert.deepEqual(await resetGroup.handle(context, { group: "jobs", offsets: planned }), []);
  assert.equal((await readGroupLags.handle(context, { groups: ["jobs"] }))[0]?.lag, 0);
});

test("the console finds groups that have lag and no members, or are far behind", async () => {
  const { late, known, total, missing } = await findLateGroups.handle(running.context, {});
  const [billing, ...others] = late;
  assert.deepEqual([billing?.name, billing?.lag, billing?.hasMembers], ["billing", 10, false]);
  assert.deepEqual([others, missing, known], [[], [], total]);
});

test("the console deletes offsets and groups, and gives the reason if a deletion is refused", async () => {
  const { context } = running;
  const partitions = [{ topic: "orders", partition: 1 }];
  assert.deepEqual(await deleteGroupOffsets.handle(context, { group: "billing", partitions }), []);
  assert.equal((await progressOf("billing")).partitions.length, 1);
  assert.deepEqual(await deleteGroup.handle(context, { group: "billing" }), []);
  const [refusal] = await deleteGroup.handle(context, { group: "billing" });
  assert.equal(refusal?.code, "GROUP_ID_NOT_FOUND");
});

test("deleting a share group's offset for one partition keeps those of the topic's other partitions", async () => {
  const { context } = running;
  const [kept, deleted] = [
    { topic: "orders", partition: 0 },
    { topic: "orders", partition: 1 },
  ];
  await context.admin.shareGroups.alterOffsets("chores", [
    { ...kept, offset: 2 },
    { ...deleted, offset: 1 },
  ]);
  assert.deepEqual(await deleteGroupOffsets.handle(context, { group: "chores", partitions: [deleted] }), []);
  const offsets = await context.admin.shareGroups.offsets("chores");
  assert.deepEqual(
    offsets.map(({ partition, startOffset }) => [partition, startOffset]),
    [[0, 2]],
  );
});

test("the page of a group shows its subscription, and names a missing topic", async () => {
  const topics = ["order", "orders"];
  await using consumer = running.context.kafka.consumer({ group: "misspelled", topics, from: "earliest" });
  for await (const _ of consumer) break;
  const { subscription, waits } = await progressOf("misspelled");
  assert.deepEqual(subscription, topics);
  assert.deepEqual(waits, ["The topic order does not exist. Check its name, or create it"]);
});
