/** The image in Docker, deploy/compose.yaml in Compose, and the unit in systemd, on an emulated machine. Needs root. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, type TestContext, test } from "node:test";
import { startGuest } from "./guest.ts";

const guest = await startGuest();
after(() => guest[Symbol.asyncDispose]());
afterEach(() => guest.run("docker ps -aq | xargs -r docker rm -fv"));

/** Returns the lines of the output. Those with measured memory are only reported. */
async function linesOf(context: TestContext, script: string): Promise<string[]> {
  const lines = (await guest.run(script)).trim().split("\n");
  for (const line of lines) if (line.startsWith("peak ")) context.diagnostic(line);
  return lines.filter((line) => !line.startsWith("peak "));
}

/** Without swap, which would hide an excess. The node's own timeouts allow for the emulation. */
const limitedTo = (size: string): string =>
  `--memory ${size} --memory-swap ${size} -p 9092:9092 -e KAFKA_BROKER_SESSION_TIMEOUT_MS=120000`;
const survived = ["oom_kill 0", "0 warnings", "exit 0"];
const ending = `report_memory; echo "$(log | grep -c 'memory limit') warnings"; stop`;

test("a node in 256 MB serves bulk producers and consumers, and compacts 3.8 million keys", async (context) => {
  const script = `start ${limitedTo("256m")} samsa; watch_memory; bulk_load 8; compact 3800000; ${ending}`;
  const bulk = Array(3).fill("bulk 24000");
  assert.deepEqual(await linesOf(context, script), [...bulk, "first offset 1000", ...survived]);
});

test("a node with all servers in 768 MB runs a query, a connector and a table, and compacts a million keys", async (context) => {
  const script = `
    start ${limitedTo("768m")} -p 8083:8083 -p 8088:8088 -e KAFKA_SAMSA_SERVERS=all -e KAFKA_SAMSA_CONNECT_FILES=/tmp \
      -v /tmp/out:/tmp -v tables:/var/lib/kafka/tables samsa
    watch_memory
    server_load 20000
    bulk_load 4
    compact 1000000
    ${ending}`;
  await guest.run("install -d -m 1777 /tmp/out");
  const bulk = Array(3).fill("bulk 12000");
  assert.deepEqual(await linesOf(context, script), ["counts 20000", ...bulk, "first offset 1000", ...survived]);
});

test("a user id that the image does not know writes to a new volume, and reads it in the next container", async (context) => {
  const options = "--user 1234 -p 9092:9092 -v of-1234:/var/lib/kafka/data samsa";
  const script = `start ${options}; echo book | produce orders; stop; start ${options}; consume orders; stop`;
  assert.deepEqual(await linesOf(context, script), ["exit 0", "book", "exit 0"]);
});

test("the manual's options for another port on the host reach the broker", async (context) => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/operate/troubleshooting.md"), "utf8");
  const options = /With another port on the host[^`]*`([^`]+)/.exec(page)?.[1];
  const script = `port=19092; start ${options} samsa; echo book | produce orders; consume orders; stop`;
  assert.deepEqual(await linesOf(context, script), ["book", "exit 0"]);
});

test("the start warns if Docker's limit is too small for the servers", async (context) => {
  const script = `use $(docker run -d --memory 256m -e KAFKA_SAMSA_SERVERS=sql,connect samsa)
    wait_for has_logged 'memory limit'; log | grep -o 'The memory limit.* needs'`;
  const warning = "The memory limit of 256 MiB is too small: a node with connect, sql needs";
  assert.deepEqual(await linesOf(context, script), [warning]);
});

test("deploy/compose.yaml becomes healthy, and keeps a record and a schema when it is created again", async (context) => {
  const script = `
    # A health check every five seconds would take most of the emulated core.
    echo 'services: {kafka: {healthcheck: {interval: 45s, start_interval: 45s}}}' > /tmp/slow.yaml
    compose() { docker compose -f /samsa/deploy/compose.yaml -f /tmp/slow.yaml "$@" >&2; }
    # Docker keeps the results of health checks only in memory. Its client is slow, so the log comes first.
    is_healthy() { has_logged "Samsa is ready" && [ "$(docker inspect -f '{{.State.Health.Status}}' $id)" = healthy ]; }
    up() { compose up -d --no-build; use $(docker ps -q --no-trunc); wait_for is_healthy; }
    up
    echo book | produce orders
    curl -sSf -o /dev/null localhost:8081/subjects/orders-value/versions --json '{"schema":"\\"string\\""}'
    compose down
    up
    consume orders
    curl -sSf localhost:8081/subjects
    compose down -v`;
  assert.deepEqual(await linesOf(context, script), ["book", '["orders-value"]']);
});

test("the unit follows MemoryMax, runs all servers, and keeps its node when the kernel kills one of them", async (context) => {
  const script = `
    install_service
    echo 'SAMSA_START=--all --files files' > /etc/default/samsa
    systemctl set-property --runtime samsa MemoryMax=600M
    systemctl start samsa
    group=/sys/fs/cgroup/system.slice/samsa.service node=$(systemctl show -P MainPID samsa)
    wait_for curl -sf 127.0.0.1:9080/readyz
    journalctl -u samsa | grep -o 'The memory limit of [0-9]* MiB'
    echo book | produce orders
    install -d -o samsa /var/lib/samsa/files
    copy_orders /var/lib/samsa/files/copy
    wait_for grep -q book /var/lib/samsa/files/copy
    # The kernel kills the process with the highest score.
    server=$(pgrep -P $node -f registry)
    echo 1000 > /proc/$server/oom_score_adj
    echo f > /proc/sysrq-trigger
    wait_for test ! -e /proc/$server
    wait_for curl -sf 127.0.0.1:8081/subjects
    grep '^oom_kill ' $group/memory.events
    [ "$(systemctl show -P MainPID samsa)" = $node ]
    consume orders
    systemctl stop samsa
    systemctl show -p ExecMainStatus samsa`;
  const expected = ["The memory limit of 600 MiB", "oom_kill 1", "book", "ExecMainStatus=0"];
  assert.deepEqual(await linesOf(context, script), expected);
});
