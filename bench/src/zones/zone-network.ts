/**
 * Three machines whose packets to each other pass `router.go`. This process reaches each of them without a delay, like
 * a client in its zone. It must run in its own namespaces, with which the machines and the router end.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createBridge, createMachine } from "@samsa/interop-tests/machines";
import { type Daemon, run, startDaemon } from "@samsa/interop-tests/processes";
import { type NodePlacement, nodeIds } from "../node-cluster.ts";

const gateway = "10.0.0.254";
const hostOf = (id: number): string => `10.0.0.${id}`;
const routerProgram = (): string => join(tmpdir(), "router");

export async function buildRouter(): Promise<void> {
  await run("go", ["build", "-o", routerProgram(), join(import.meta.dirname, "router.go")]);
}

export class ZoneNetwork {
  /** In the order of `nodeIds`. */
  readonly machines: readonly Omit<NodePlacement, "properties">[];
  readonly #router: Daemon;

  private constructor(machines: ZoneNetwork["machines"], router: Daemon) {
    this.machines = machines;
    this.#router = router;
  }

  static async create(roundTripMs: number): Promise<ZoneNetwork> {
    await createBridge(gateway);
    const router = startDaemon(routerProgram(), [`${roundTripMs / 2}ms`], { keepsInput: true });
    await router.printed(/^ready$/m);
    writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
    // The packets of a machine return from another device than the one that leads to it.
    for (const device of ["all", "wan", "lan"]) writeFileSync(`/proc/sys/net/ipv4/conf/${device}/rp_filter`, "0");
    const routing =
      "ip link set wan up txqueuelen 8192; ip rule add iif lan table 1; ip route add default dev wan table 1";
    await run("sh", ["-ec", routing]);
    const machines = nodeIds.map(async (id) => {
      const machine = await createMachine(`zone-${id}`, hostOf(id), tmpdir(), tmpdir());
      for (const other of nodeIds.filter((each) => each !== id))
        assert.equal(await machine.start(["ip", "route", "add", hostOf(other), "via", gateway]).ended(), 0);
      return { host: hostOf(id), commandPrefix: machine.commandPrefix };
    });
    return new ZoneNetwork(await Promise.all(machines), router);
  }

  /** Drops the present connections between the machines without a reset. New ones work. */
  forgetConnections(): void {
    this.#command("forget");
  }

  /** Drops what the other machines send to `host:port`. */
  block(address: string): void {
    this.#command(`block ${address}`);
  }

  unblock(): void {
    this.#command("unblock");
  }

  #command(line: string): void {
    assert.equal(this.#router.process.exitCode, null, this.#router.output());
    this.#router.process.stdin?.write(`${line}\n`);
  }
}
