/** `samsa security init`: everything for a secured node or cluster, in one step. */
import { relative, resolve } from "node:path";
import { formatAddress } from "@samsa/commands/terminal";
import { splitCommaList } from "@samsa/env";
import { writeSecurityFiles } from "../security/secure-files.ts";
import { advertisedHostOf } from "../security/secure-nodes.ts";
import { parseOverrides } from "../settings/server-properties.ts";

export interface SecurityInitOptions {
  readonly host?: readonly string[];
  readonly node?: readonly string[];
  readonly nodeDirectory?: string;
  readonly override?: readonly string[];
  readonly port: number;
}

/** Rejects with `StartError`. */
export async function runSecurityInitCommand(
  given: string,
  { host: hosts = [], node = [], nodeDirectory, override = [], port }: SecurityInitOptions,
): Promise<void> {
  const directory = resolve(given);
  const nodes = node.flatMap((list) => splitCommaList(list.toLowerCase()));
  const overrides = parseOverrides(override);
  const warnings = await writeSecurityFiles({ directory, hosts, port, nodes, nodeDirectory, overrides });
  if (overrides.length > 0) for (const warning of warnings) console.error(warning);
  const shown = relative("", directory) || ".";
  const address = formatAddress({ host: advertisedHostOf([...nodes, ...hosts]) ?? "127.0.0.1", port });
  const cluster = `--bootstrap-server ${address} --command-config ${shown}/client.properties`;
  const starts = nodes.map((host, index) => {
    const folder = nodeDirectory ?? resolve(directory, `node-${index + 1}`);
    return `Copy the contents of ${shown}/node-${index + 1} to ${folder} on ${host}, and run there:\n\n  samsa start ${folder}/server.properties\n\n`;
  });
  const [subject, start] =
    nodes.length === 0
      ? ["a node and its", `  samsa start ${shown}/server.properties\n`]
      : [`${nodes.length} nodes and their`, `${starts.join("")}Then, on this machine:\n\n`];
  console.log(
    `${shown} contains a CA, certificates, and the configuration of ${subject} administrator. Keep ca.key secret.\n\n${start}  samsa topics ${cluster}\n\nWith a password the administrator can also sign in to the console:\n\n  samsa users add admin ${cluster}`,
  );
}
