/** Parses `--initial-controllers`: the voters of a new cluster, as comma-separated `1@host:port:directory-id`. */

import { StartError } from "@samsa/commands/calling";
import type { InitialVoter } from "@samsa/raft";

const form = /^(?<id>\d+)@(?:\[(?<address>[^\]]+)\]|(?<name>[^:[\]]+)):(?<port>\d+):(?<directoryId>[\w-]{22})$/;
const portMax = 65_535;

/** `listener`: the name of the controllers' listener. Throws `StartError`. */
export function parseInitialVoters(text: string, listener: string): InitialVoter[] {
  const voters = text.split(",").map((each) => {
    const { id, address, name, port, directoryId = "" } = form.exec(each.trim())?.groups ?? {};
    if (id === undefined || Number(port) > portMax)
      throw new StartError(
        `--initial-controllers: ${each} is not a controller. Expected id@host:port:directory-id, with a directory id from storage random-uuid.`,
      );
    const endpoints = [{ name: listener, host: address ?? name ?? "", port: Number(port) }];
    return { nodeId: Number(id), directoryId, endpoints };
  });
  const twice = voters.find(({ nodeId }, index) => voters.findIndex((voter) => voter.nodeId === nodeId) < index);
  if (twice !== undefined) throw new StartError(`--initial-controllers: node id ${twice.nodeId} is specified twice.`);
  return voters;
}

export function formatInitialVoters(voters: readonly InitialVoter[]): string {
  return voters
    .map(({ nodeId, directoryId, endpoints: [endpoint] }) => {
      const host = endpoint?.host ?? "";
      return `${nodeId}@${host.includes(":") ? `[${host}]` : host}:${endpoint?.port}:${directoryId}`;
    })
    .join();
}
