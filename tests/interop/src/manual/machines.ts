/** Machines as namespaces, on a bridge that has no connection to any other network. */
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { type Daemon, run, startDaemon } from "../processes.ts";

const asUser = process.getuid?.() === 0 ? [] : ["--map-current-user", "--keep-caps"];
/** The options of `unshare` for a program with its own network, whose processes end with it. */
export const namespaces = [...asUser, "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

export interface Machine {
  /** A command that begins with these words runs on the machine. */
  readonly commandPrefix: readonly string[];
  start(command: readonly string[]): Daemon;
}

const shell = (script: string): string[] => ["-ec", script];

/** `address` becomes that of this process, which must run in `namespaces`. */
export async function createBridge(address: string): Promise<void> {
  assert.deepEqual(Object.keys(networkInterfaces()), [], "this needs a new network namespace");
  await run(
    "sh",
    shell(`ip link set lo up; ip link add name lan up type bridge; ip address add ${address}/24 dev lan`),
  );
}

/** The machine sees the folder `disk` at `mountPoint`. */
export async function createMachine(name: string, address: string, disk: string, mountPoint: string): Promise<Machine> {
  const boot = shell(`hostname ${name}; mount --bind "$0" "$1"; echo up; exec sleep infinity`);
  const holder = startDaemon("unshare", ["--net", "--mount", "--uts", "sh", ...boot, disk, mountPoint]);
  await holder.printed(/^up$/m);
  const { pid } = holder.process;
  const enter = [`--target=${pid}`, "--net", "--mount", "--uts", "env", "-C", mountPoint, `INIT_CWD=${mountPoint}`];
  await run("sh", shell(`ip link add name ${name} up master lan type veth peer name eth0 netns ${pid}`));
  await run("nsenter", [
    ...enter,
    "sh",
    ...shell(`ip link set lo up; ip link set eth0 up; ip address add ${address}/24 dev eth0`),
  ]);
  return { commandPrefix: ["nsenter", ...enter], start: (command) => startDaemon("nsenter", [...enter, ...command]) };
}
