/** A real Kubernetes control plane without nodes. It uses fixed ports, so it needs a network namespace of its own. */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { paths } from "../install.ts";
import { run, startDaemon } from "../processes.ts";

export const bridgeAddress = "10.88.0.1";
const proxyPort = 8001;

export interface ControlPlane {
  /** Runs `helm` or `kubectl`, and returns its output. */
  command(program: "helm" | "kubectl", ...args: string[]): Promise<string>;
  request<Body>(method: string, path: string, body?: object): Promise<Body>;
}

/** Its processes end with the PID namespace. */
export async function startControlPlane(directory: string): Promise<ControlPlane> {
  const program = (name: string) => join(paths.kubernetes, "bin", name);
  const file = (name: string, content: string | Buffer) => {
    writeFileSync(join(directory, name), content, { mode: 0o600 });
    return join(directory, name);
  };
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const key = file("accounts.key", privateKey.export({ type: "pkcs1", format: "pem" }));
  const kubeconfig = {
    clusters: [{ name: "test", cluster: { server: "https://127.0.0.1:6443", "insecure-skip-tls-verify": true } }],
    users: [{ name: "admin", user: { token } }],
    contexts: [{ name: "test", context: { cluster: "test", user: "admin" } }],
    "current-context": "test",
  };
  const env = { KUBECONFIG: file("kubeconfig", JSON.stringify(kubeconfig)), HOME: directory };
  await startDaemon(program("etcd"), [`--data-dir=${directory}/etcd`, "--unsafe-no-fsync"]).printed(/ready to serve/);
  await startDaemon(program("kube-apiserver"), [
    ...["--etcd-servers=http://127.0.0.1:2379", `--cert-dir=${directory}/certificates`],
    ...["--bind-address=127.0.0.1", `--advertise-address=${bridgeAddress}`, "--service-cluster-ip-range=10.96.0.0/24"],
    ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
    ...["--service-account-issuer=https://127.0.0.1:6443", `--token-auth-file=${file("tokens", `${token},admin,1`)}`],
    "--disable-admission-plugins=ServiceAccount",
  ]).printed(/Resetting endpoints for master service/, 180_000);
  startDaemon(program("kube-controller-manager"), [
    ...[`--kubeconfig=${env.KUBECONFIG}`, "--controllers=statefulset,disruption,garbagecollector"],
    ...["--leader-elect=false", "--secure-port=0"],
  ]);
  await startDaemon(program("kubectl"), ["proxy", `--port=${proxyPort}`], { env }).printed(/Starting to serve/);
  return {
    command: async (name, ...args) => String((await run(program(name), args, { env, timeoutMs: 900_000 })).stdout),
    async request<Body>(method: string, path: string, body?: object) {
      const response = await fetch(`http://127.0.0.1:${proxyPort}/api/v1/namespaces/default/${path}`, {
        method,
        headers: { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" },
        ...(body !== undefined && { body: JSON.stringify(body) }),
      });
      if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
      return (await response.json()) as Body;
    },
  };
}
