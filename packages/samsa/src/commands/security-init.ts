/** `samsa security init`: everything for a secured node, in one step. */
import { relative, resolve } from "node:path";
import { advertisedHostOf, writeSecurityFiles } from "../security/secure-files.ts";

export interface SecurityInitOptions {
  readonly host?: readonly string[];
  readonly port: number;
}

/** Rejects with `StartError`. */
export async function runSecurityInitCommand(
  directory: string,
  { host = [], port }: SecurityInitOptions,
): Promise<void> {
  await writeSecurityFiles({ directory: resolve(directory), hosts: host, port });
  const shown = relative("", resolve(directory)) || ".";
  const address = `${advertisedHostOf(host) ?? "127.0.0.1"}:${port}`;
  console.log(
    `${shown} contains a CA, certificates, and the configuration of a node and its administrator. Keep ca.key secret.\n\n  samsa start ${shown}/server.properties\n  samsa topics --bootstrap-server ${address} --command-config ${shown}/client.properties\n\nWith a password the administrator can also sign in to the console:\n\n  samsa users add admin --bootstrap-server ${address} --command-config ${shown}/client.properties`,
  );
}
