/** Builds both stages of the Dockerfile with buildah, on a base that is made here, and runs the image. Needs root. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "../processes.ts";
import { installMsMax, newExternalDirectory } from "./packed-package.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = newExternalDirectory();
const storage = ["--root", join(folder, "storage"), "--runroot", join(folder, "run"), "--storage-driver", "vfs"];
const options = { env: { BUILDAH_ISOLATION: "chroot" }, timeoutMs: installMsMax };

async function buildah(...args: string[]): Promise<string> {
  return (await run("buildah", [...storage, ...args], options)).stdout.toString().trim();
}

/** Its arguments are the image's command. */
const session = `
set -e
KAFKA_SAMSA_SERVERS=all "$@" > /tmp/log 2>&1 &
trap 'kill $!; wait; cat /tmp/log' EXIT
until grep -q "Samsa is ready" /tmp/log; do kill -0 $!; sleep 0.2; done
echo "book of $(id -un)" | kafka-console-producer --bootstrap-server localhost:9092 --topic orders
kafka-console-consumer --bootstrap-server localhost:9092 --topic orders --from-beginning --max-messages 1
cd /usr/local/lib/node_modules/samsa/dist && node -p 'require("mongodb").MongoClient.name'
`;

test("the image of the Dockerfile serves records as the user node, and has MongoDB's driver", async () => {
  const base = await buildah("from", "scratch");
  await run("bash", [join(root, "tests/interop/clients/platforms/base-image.sh"), await buildah("mount", base)]);
  await buildah("config", "--env", "PATH=/usr/local/bin:/usr/bin:/bin", base);
  await buildah("commit", "--rm", base, "node:26-slim");
  await buildah("tag", "node:26-slim", "node:26-alpine");
  await buildah("build", "--pull-never", "--tag", "samsa", root);
  const { Cmd } = JSON.parse(await buildah("inspect", "--type", "image", "samsa")).OCIv1.config;
  const container = await buildah("from", "--pull-never", "samsa");
  const ownPorts = ["--net", "sh", "-c", 'busybox ip link set lo up && exec "$@"', "sh"];
  const inside = ["buildah", ...storage, "run", container, "--", "bash", "-c", session, "bash", ...Cmd];
  const { stdout } = await run("unshare", [...ownPorts, ...inside], options);
  assert.match(stdout.toString(), /^book of node\nMongoClient\n.*Samsa is ready.* sql=.*Node 1 stopped/s);
});
