/** The output formats of kafka-consumer-groups.sh. */
import type { TopicPartition } from "@samsa/client";
import { formatColumns, joinLines } from "./kafka-lines.ts";

interface Position extends TopicPartition {
  readonly offset: number | null;
  readonly leaderEpoch: number;
  readonly endOffset: number | null;
  readonly lag: number | null;
  readonly memberId: string | null;
  readonly host: string | null;
  readonly clientId: string | null;
}

interface Member {
  readonly memberId: string;
  readonly host: string;
  readonly clientId: string;
  readonly partitions: readonly unknown[];
}

interface State {
  readonly groupId: string;
  readonly state: string;
  readonly assignor: string;
  readonly coordinator: { readonly id: number; readonly host: string; readonly port: number };
  readonly members: readonly unknown[];
}

const width = 15;
const longest = (texts: readonly (string | null)[]) => Math.max(width, ...texts.map((text) => text?.length ?? 0));
const orDash = (value: string | number | null) => value ?? "-";

/** Scripts expect two empty lines before a group's table, one of them before the sentence about its state. */
function withState({ groupId, state }: Pick<State, "groupId" | "state">, table: string): string {
  if (state === "Empty") return `\nConsumer group '${groupId}' has no active members.\n\n${table}`;
  if (state.endsWith("Rebalance")) return `\nWarning: Consumer group '${groupId}' is rebalancing.\n\n${table}`;
  return `\n${table}`;
}

export function formatGroupOffsets(
  group: Pick<State, "groupId" | "state">,
  positions: readonly Position[],
  { verbose }: { readonly verbose?: true },
): string {
  const { groupId } = group;
  const epoch = (cell: string | number) => (verbose === true ? [cell] : []);
  const titles = ["CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"];
  const widths = [
    longest([groupId]),
    longest(positions.map(({ topic }) => topic)),
    10,
    ...(verbose === true ? [width] : []),
    width,
    width,
    width,
    longest(positions.map(({ memberId }) => memberId)),
    longest(positions.map(({ host }) => host)),
  ];
  const rows = positions.map((each) => [
    groupId,
    each.topic,
    each.partition,
    ...epoch(each.leaderEpoch < 0 ? "-" : each.leaderEpoch),
    ...[each.offset, each.endOffset, each.lag, each.memberId, each.host, each.clientId].map(orDash),
  ]);
  return withState(
    group,
    formatColumns(widths, [["GROUP", "TOPIC", "PARTITION", ...epoch("LEADER-EPOCH"), ...titles], ...rows]),
  );
}

export function formatGroupMembers(group: Pick<State, "groupId" | "state">, members: readonly Member[]): string {
  const widths = [
    longest([group.groupId]),
    longest(members.map(({ memberId }) => memberId)),
    longest(members.map(({ host }) => host)),
    longest(members.map(({ clientId }) => clientId)),
    width,
  ];
  const rows = members.map(({ memberId, host, clientId, partitions }) => [
    group.groupId,
    memberId,
    host,
    clientId,
    partitions.length,
  ]);
  return withState(
    group,
    formatColumns(widths, [["GROUP", "CONSUMER-ID", "HOST", "CLIENT-ID", "#PARTITIONS"], ...rows]),
  );
}

export function formatGroupState(group: State): string {
  const { groupId, coordinator, assignor, state, members } = group;
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.id})`;
  return withState(
    group,
    formatColumns(
      [longest([groupId]), Math.max(25, address.length), 20, 20],
      [
        ["GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"],
        [groupId, address, assignor === "" ? "-" : assignor, state, members.length],
      ],
    ),
  );
}

export function formatResetOffsets(
  rows: readonly (TopicPartition & { readonly group: string; readonly offset: number })[],
): string {
  const widths = [longest(rows.map(({ group }) => group)), longest(rows.map(({ topic }) => topic)), 10];
  const cells = rows.map(({ group, topic, partition, offset }) => [group, topic, partition, offset]);
  return joinLines([""]) + formatColumns(widths, [["GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"], ...cells]);
}
