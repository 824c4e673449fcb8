/** Cases that do not fit into transcripts: changed settings, and size limits. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import type { JoinResponse } from "../classic-groups/classic-member.ts";
import { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import { groupRecordSerde } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import { CoordinatorTestBed } from "../runtime/test-bed.ts";
import { joinGroup } from "./join-group.ts";
import { syncGroup } from "./sync-group.ts";

const settings = {
  initialRebalanceDelayMs: 0,
  classicMembersMax: 100_000,
  offsetsRetentionCheckIntervalMs: 600_000,
};

async function bedWith(current: Partial<GroupSettings> = settings) {
  const createState = (services: GroupCoordinatorState["services"]) =>
    new GroupCoordinatorState(services, () => current as GroupSettings);
  const bed = new CoordinatorTestBed({ serde: groupRecordSerde, createState, operations: {} });
  await bed.pass();
  return bed;
}

type Bed = Awaited<ReturnType<typeof bedWith>>;

const timeouts = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 30_000 };
const who = { memberId: "", groupInstanceId: null, reason: null };
const protocols = [{ name: "range", metadata: Buffer.alloc(0) }];

function join(bed: Bed, groupId: string, { memberId = "", apiVersion = 3 } = {}): Promise<JoinResponse> {
  const request = { ...timeouts, ...who, groupId, memberId, protocolType: "consumer", protocols };
  return bed.run(joinGroup, request, { apiVersion });
}

function sync(bed: Bed, groupId: string, { memberId = "", generationId = -1 }: JoinResponse, assignment: Buffer) {
  const member = { groupId, memberId, generationId, groupInstanceId: null, protocolType: null, protocolName: null };
  return bed.run(syncGroup, { ...member, assignments: [{ memberId, assignment }] });
}

test("a SyncGroup assignment that the log rejects fails only that request, and the group stays usable", async () => {
  const bed = await bedWith();
  const [first, other] = [join(bed, "g"), join(bed, "h")];
  await bed.pass();
  const tooLarge = sync(bed, "g", await first, Buffer.alloc(bed.log.batchBytesMax));
  const responded = sync(bed, "h", await other, Buffer.from("all"));
  await bed.pass();
  assert.equal((await tooLarge).errorCode, errorCode.UNKNOWN_SERVER_ERROR);
  assert.equal((await responded).errorCode, errorCode.NONE);
  const [logged] = bed.errors;
  assert.match(logged?.message ?? "", /message\.max\.bytes/);
  assert.deepEqual([logged?.key, logged?.bytesMax], ['{"group":"g"}', bed.log.batchBytesMax]);
  const { memberId = "" } = await first;
  const again = join(bed, "g", { memberId });
  await bed.pass();
  const small = sync(bed, "g", await again, Buffer.from("all"));
  await bed.pass();
  assert.deepEqual((await small).assignment, Buffer.from("all"));
});

test("a classic group above group.max.size rebalances when a coordinator loads it", async () => {
  const current = { ...settings, initialRebalanceDelayMs: 100 };
  const bed = await bedWith(current);
  const joins = [join(bed, "g"), join(bed, "g")];
  await bed.pass(300);
  const joined = await Promise.all(joins);
  const leader = joined.find(({ leader: id, memberId }) => id === memberId) ?? assert.fail();
  void sync(bed, "g", leader, Buffer.from("all"));
  await bed.pass();
  current.classicMembersMax = 1;
  bed.restart();
  await bed.pass();
  const again = joined.map(({ memberId = "" }) => join(bed, "g", { memberId }));
  await bed.pass(timeouts.rebalanceTimeoutMs);
  const errors = (await Promise.all(again)).map((response) => response.errorCode);
  assert.deepEqual(errors, [errorCode.NONE, errorCode.GROUP_MAX_SIZE_REACHED]);
});

test("JoinGroup gets GROUP_MAX_SIZE_REACHED while a classic group has too many pending members", async () => {
  const bed = await bedWith();
  const send = async () => (await join(bed, "g", { apiVersion: 9 })).errorCode;
  const first = send();
  await bed.pass();
  assert.equal(await first, errorCode.MEMBER_ID_REQUIRED);
  let error = await first;
  while (error === errorCode.MEMBER_ID_REQUIRED) error = await send();
  assert.equal(error, errorCode.GROUP_MAX_SIZE_REACHED);
  await bed.pass(timeouts.sessionTimeoutMs);
  assert.equal(await send(), errorCode.MEMBER_ID_REQUIRED);
});
