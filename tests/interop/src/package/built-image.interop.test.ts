/** Builds both stages of the Dockerfile with buildah, on a base that is made here, and runs the image. Needs root. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "../processes.ts";
import { newExternalDirectory } from "./packed-package.ts";
import { buildahOptions, buildahWithStandInBase } from "./stand-in-base.ts";

const root = join(import.meta.dirname, "../../../..");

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
  const { storage, run: buildah } = await buildahWithStandInBase(newExternalDirectory());
  await buildah("build", "--pull-never", "--tag", "samsa", root);
  const { Cmd } = JSON.parse(await buildah("inspect", "--type", "image", "samsa")).OCIv1.config;
  const container = await buildah("from", "--pull-never", "samsa");
  const ownPorts = ["--net", "sh", "-c", 'busybox ip link set lo up && exec "$@"', "sh"];
  const inside = ["buildah", ...storage, "run", container, "--", "bash", "-c", session, "bash", ...Cmd];
  const { stdout } = await run("unshare", [...ownPorts, ...inside], buildahOptions);
  assert.match(stdout.toString(), /^book of node\nMongoClient\n.*Samsa is ready.* sql=.*Node 1 stopped/s);
});
