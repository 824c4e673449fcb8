/**
 * Removes instances from the group that have ended without leaving it, as after Ctrl-C. The group would otherwise keep
 * their tasks until their sessions expire.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { describeStreamsGroup } from "./describe-group.ts";
import { type InstanceLockPlace, listInstances, lockInstance } from "./instance-locks.ts";
import { streamsHeartbeatApi } from "./streams-membership.ts";

const leavingEpoch = -1;

export interface DeadInstancesOptions extends InstanceLockPlace {
  readonly isExactlyOnce: boolean;
  readonly logger: Logger;
  readonly deadline: Deadline;
}

export function transactionalIdOf(applicationId: string, processId: string): string {
  return `${applicationId}-${processId}`;
}

export async function removeDeadInstances(kafka: Kafka, options: DeadInstancesOptions): Promise<void> {
  const { logger } = options;
  const { files } = kafka.cluster.world;
  for (const processId of await listInstances(files, options)) {
    const lock = await lockInstance(files, options, processId);
    if (lock === undefined) continue;
    try {
      await removeMembers(kafka, processId, options);
      await lock.release(true);
    } catch (error) {
      logger.warn("An instance that was not closed keeps its tasks until its session expires", { error });
      await lock.release(false);
    }
  }
}

async function removeMembers(
  kafka: Kafka,
  processId: string,
  { applicationId: groupId, isExactlyOnce, logger, deadline }: DeadInstancesOptions,
): Promise<void> {
  const { cluster } = kafka;
  const target = { group: groupId };
  const what = `removing a member of the group ${groupId}`;
  const members = (await describeStreamsGroup(kafka, groupId, deadline))?.members ?? [];
  for (const { memberId } of members.filter((member) => member.processId === processId)) {
    logger.info("The previous instance was not closed: removing it from the group");
    const message = { groupId, memberId, memberEpoch: leavingEpoch };
    const leave = async (): Promise<void> => {
      const response = await cluster.send(target, streamsHeartbeatApi, () => message, { deadline });
      if (response.errorCode !== errorCode.NONE && response.errorCode !== errorCode.UNKNOWN_MEMBER_ID)
        throw KafkaError.ofCode(response.errorCode, what, response.errorMessage, "READ");
    };
    await cluster.persist(what, deadline, leave, target);
    // Tasks cannot restore their stores while the instance's last transaction is open.
    if (isExactlyOnce)
      await kafka.admin().transactions.fence(transactionalIdOf(groupId, processId), deadline.remaining);
  }
}
