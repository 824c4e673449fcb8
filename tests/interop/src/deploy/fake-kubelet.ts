/**
 * Runs pods as processes, each with its own network, host name and volume, and a new address at each start. It edits
 * /etc/hosts, so it needs a mount namespace of its own.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { bridgeAddress, type ControlPlane } from "./control-plane.ts";

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: number };
}

/** Of the resources, the chart reads only the memory request. */
interface ValueSource {
  readonly fieldRef?: { readonly fieldPath: string };
  readonly resourceFieldRef?: { readonly resource: "requests.memory" };
}

interface Pod {
  readonly metadata: { name: string; uid: string; labels: Record<string, string>; deletionTimestamp?: string };
  readonly spec: {
    readonly subdomain: string;
    readonly volumes?: readonly { readonly secret?: { readonly secretName: string } }[];
    readonly containers: readonly [
      {
        readonly command: readonly string[];
        readonly env: readonly { name: string; value?: string; valueFrom?: ValueSource }[];
        readonly resources: { readonly requests: { readonly memory: string } };
        readonly workingDir: string;
        readonly readinessProbe: Probe;
        readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
      },
    ];
  };
}

interface RunningPod {
  pod: Pod;
  readonly address: string;
  container: Daemon | undefined;
  preStop?: Daemon;
  isReady: boolean;
}

export interface PodHooks {
  beforeStart(name: string): Promise<void>;
  beforeStop(name: string): Promise<void>;
  /** A pod's `preStop` hook is still running. */
  waitsToStop?(name: string): void;
  /** A pod's readiness probe has failed. */
  notReady?(name: string, address: string): Promise<void>;
}

const pollMs = 300;
const hostsBytes = 4096;
/** Stands for the mount of the chart's Secret, which would need a folder in the machine's /etc. */
const secretPath = "/etc/samsa/tls";

export class FakeKubelet {
  /** The names of the pods whose containers are killed, and are not started again. */
  readonly broken = new Set<string>();
  readonly #plane: ControlPlane;
  readonly #directory: string;
  readonly #hooks: PodHooks;
  /** By uid. */
  readonly #pods = new Map<string, RunningPod>();
  #startCount = 0;

  constructor(plane: ControlPlane, directory: string, hooks: PodHooks) {
    this.#plane = plane;
    this.#directory = directory;
    this.#hooks = hooks;
  }

  /** The number of pods that were ever started. */
  get startCount(): number {
    return this.#startCount;
  }

  get logs(): string {
    return Array.from(
      this.#pods.values(),
      ({ pod, container }) => `${pod.metadata.name}\n${container?.output().slice(-3000)}`,
    ).join("\n");
  }

  /** Replaces the path of the Secret in a pod's setting or argument. */
  mounted(text: string): string {
    return text.replace(secretPath, join(this.#directory, "secret"));
  }

  /** Only ends by rejecting. */
  async run(): Promise<never> {
    const [node, args] = samsaCommand([]);
    writeFileSync(join(this.#directory, "samsa"), `#!/bin/sh\nexec ${node} ${args.join(" ")} "$@"\n`, { mode: 0o755 });
    this.#writeHosts();
    await run("mount", ["--bind", join(this.#directory, "hosts"), "/etc/hosts"]);
    // There is no DNS server here, so an unknown name would be a temporary failure.
    writeFileSync(join(this.#directory, "nsswitch.conf"), "hosts: files\n");
    await run("mount", ["--bind", join(this.#directory, "nsswitch.conf"), "/etc/nsswitch.conf"]);
    for (; ; await sleep(pollMs)) {
      const { items } = await this.#plane.request<{ items: Pod[] }>("GET", "pods");
      await Promise.all(items.map((pod) => this.#reconcile(pod)));
    }
  }

  async #reconcile(pod: Pod): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const running = this.#pods.get(uid) ?? (await this.#bind(pod));
    if (deletionTimestamp !== undefined) {
      if (running.pod.metadata.deletionTimestamp === undefined) {
        running.pod = pod;
        this.#writeHosts();
      }
      const preStop = pod.spec.containers[0].lifecycle?.preStop.exec.command;
      if (preStop !== undefined) {
        running.preStop ??= startDaemon("ip", [
          "netns",
          "exec",
          uid.slice(0, 8),
          process.execPath,
          ...preStop.slice(1),
        ]);
        if (running.preStop.process.exitCode === null) return this.#hooks.waitsToStop?.(name);
        assert.equal(running.preStop.process.exitCode, 0, running.preStop.output());
      }
      await this.#hooks.beforeStop(name);
      if (running.container?.process.exitCode === null) await running.container.end("SIGTERM", 120_000);
      this.#pods.delete(uid);
      this.#writeHosts();
      await this.#plane.request("DELETE", `pods/${name}?gracePeriodSeconds=0`);
      return;
    }
    if (this.broken.has(name)) {
      await running.container?.end("SIGKILL");
      running.container = undefined;
    } else if (running.container?.process.exitCode !== null) await this.#startContainer(running);
    const { path, port } = pod.spec.containers[0].readinessProbe.httpGet;
    const response = await fetch(`http://${running.address}:${port}${path}`).catch(() => undefined);
    await response?.arrayBuffer();
    const isReady = response?.ok === true;
    if (!isReady) await this.#hooks.notReady?.(name, running.address);
    if (isReady === running.isReady) return;
    running.isReady = isReady;
    this.#writeHosts();
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime: new Date() }];
    await this.#plane.request("PATCH", `pods/${name}/status`, { status: { phase: "Running", conditions } });
  }

  async #bind(pod: Pod): Promise<RunningPod> {
    const { name, uid } = pod.metadata;
    const running = { pod, address: `10.88.0.${10 + this.#startCount++}`, container: undefined, isReady: false };
    this.#pods.set(uid, running);
    this.#writeHosts();
    await this.#plane.request("POST", `pods/${name}/binding`, { metadata: { name }, target: { name: "node" } });
    const id = uid.slice(0, 8);
    const script = [
      `ip netns add ${id}`,
      `ip link add v${id} type veth peer name eth0 netns ${id}`,
      `ip link set v${id} master pods up`,
      `ip -n ${id} address add ${running.address}/24 dev eth0`,
      `ip -n ${id} link set eth0 up`,
      `ip -n ${id} link set lo up`,
    ];
    await run("sh", ["-ec", script.join("\n")]);
    return running;
  }

  async #startContainer(running: RunningPod): Promise<void> {
    const { metadata, spec } = running.pod;
    await this.#hooks.beforeStart(metadata.name);
    const { command, workingDir } = spec.containers[0];
    const volume = join(this.#directory, `volume-${metadata.name}`);
    mkdirSync(volume, { recursive: true });
    const script = [
      `hostname ${metadata.name}`,
      "mount -t tmpfs none /var/lib",
      `mkdir ${workingDir}`,
      `mount --bind ${volume} ${workingDir}`,
      `cd ${workingDir}`,
      'exec "$@"',
    ];
    for (const { secret } of spec.volumes ?? []) if (secret !== undefined) await this.#writeSecret(secret.secretName);
    const variables = Object.entries(variablesOf(running.pod)).map(([name, value]) => [name, this.mounted(value)]);
    const env = { ...Object.fromEntries(variables), PATH: `${this.#directory}:${process.env.PATH}` };
    const inPod = ["netns", "exec", metadata.uid.slice(0, 8), "unshare", "--uts", "sh", "-ec", script.join("\n"), "sh"];
    running.container = startDaemon("ip", [...inPod, ...command], { env });
  }

  async #writeSecret(name: string): Promise<void> {
    const folder = this.mounted(secretPath);
    const { data } = await this.#plane.request<{ data: Record<string, string> }>("GET", `secrets/${name}`);
    if (mkdirSync(folder, { recursive: true }) === undefined) return;
    for (const [file, content] of Object.entries(data)) writeFileSync(join(folder, file), content, "base64");
  }

  #writeHosts(): void {
    const lines = Array.from(this.#pods.values(), ({ address, isReady, pod: { metadata, spec } }) => {
      const domain = `${spec.subdomain}.default.svc.cluster.local`;
      const ready =
        isReady && metadata.deletionTimestamp === undefined ? " kafka-ready.default.svc.cluster.local." : "";
      const services = `${domain} kafka.default.svc.cluster.local ${metadata.name}.example.com${ready}`;
      return `${address} ${metadata.name}.${domain} ${metadata.name}\n${address} ${services}\n`;
    });
    // It is overwritten and not truncated, because a lookup must never find it empty.
    const content = `127.0.0.1 localhost\n${lines.join("")}`.padEnd(hostsBytes, "\n");
    const path = join(this.#directory, "hosts");
    writeFileSync(path, content, { flag: existsSync(path) ? "r+" : "w" });
  }
}

export async function createPodNetwork(): Promise<void> {
  const script = [
    "mount -t tmpfs none /run",
    "ip link set lo up",
    "ip link add pods up type bridge",
    `ip address add ${bridgeAddress}/24 dev pods`,
  ];
  await run("sh", ["-ec", script.join("\n")]);
}

function variablesOf({ metadata, spec }: Pod): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const { name, value = "", valueFrom } of spec.containers[0].env) {
    const label = /^metadata\.labels\['(.*)'\]$/.exec(valueFrom?.fieldRef?.fieldPath ?? "")?.[1];
    const field = label === undefined ? metadata.name : (metadata.labels[label] ?? "");
    const expanded = value.replaceAll(/\$\((\w+)\)/g, (reference, other: string) => variables[other] ?? reference);
    if (valueFrom?.resourceFieldRef !== undefined)
      variables[name] = bytesOf(spec.containers[0].resources.requests.memory);
    else variables[name] = valueFrom === undefined ? expanded : field;
  }
  return variables;
}

/** `quantity` is such as `1Gi`. */
const bytesOf = (quantity: string): string =>
  String(Number.parseInt(quantity, 10) * 2 ** (quantity.endsWith("Gi") ? 30 : 20));
