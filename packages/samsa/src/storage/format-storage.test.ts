/** These tests show what `storage format` leaves in a directory, and what it refuses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { World } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { readMetaProperties } from "@samsa/log";
import { metadataRecordSerde } from "@samsa/metadata";
import { readBootstrapCheckpoint } from "@samsa/raft";
import { oneNodeSettings } from "../settings/one-node-defaults.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { formatStorage, type StorageFormatRequest } from "./format-storage.ts";
import { formatInitialVoters, parseInitialVoters } from "./initial-voters.ts";
import { prepareLogDirectories } from "./prepare-directories.ts";

const configWith = (settings: Record<string, string>) =>
  validateServerProperties(new Map([...oneNodeSettings, ...Object.entries(settings)])).config;
const requestFor = (
  settings: Record<string, string>,
  more: Partial<StorageFormatRequest> = {},
): StorageFormatRequest => ({
  config: configWith(settings),
  clusterId: "MkU3OEVBNTcwNTJENDM2Qk",
  voters: "standalone",
  ignoreFormatted: false,
  features: new Map(),
  ...more,
});

/** Runs `work` in a simulated host and returns what it printed. */
async function inSimulation(work: (world: World, print: (line: string) => void) => Promise<void>): Promise<string[]> {
  const simulation = createSimulation({ seed: 1 });
  const lines: string[] = [];
  const done = work(simulation.world("host"), (line) => lines.push(line));
  await simulation.settle(done, { eventsMax: 10_000 });
  return lines;
}

const twoDirectories = { "log.dirs": "/d1,/d2" };

test("storage format writes an id and bootstrap records to each directory, and the voters to the metadata directory", async () => {
  const lines = await inSimulation(async (world, print) => {
    await formatStorage(world, requestFor(twoDirectories), print);
    const [first, second] = [await readMetaProperties(world, "/d1"), await readMetaProperties(world, "/d2")];
    assert.deepEqual([first?.clusterId, first?.nodeId], ["MkU3OEVBNTcwNTJENDM2Qk", 1]);
    assert.match(`${first?.directoryId} ${second?.directoryId}`, /^[\w][\w-]{21} [\w][\w-]{21}$/);
    assert.notEqual(first?.directoryId, second?.directoryId);
    for (const path of ["/d1", "/d2"]) {
      const records = await readBootstrapCheckpoint(world, path, metadataRecordSerde);
      assert.deepEqual(
        records?.map(({ type, message }) => {
          if (type === "ConfigRecord") return `${message.name}=${message.value}`;
          return type === "FeatureLevelRecord" && `${message.name}=${message.featureLevel}`;
        }),
        [
          "metadata.version=30",
          "eligible.leader.replicas.version=1",
          "group.version=1",
          "share.version=1",
          "streams.version=1",
          "transaction.version=2",
          "samsa.balancer.enable=true",
          "samsa.min.insync.replicas.auto=true",
        ],
      );
    }
    assert.deepEqual(await world.files.list("/d1/__cluster_metadata-0"), [
      "00000000000000000000-0000000000.checkpoint",
    ]);
    assert.equal(await world.files.status("/d2/__cluster_metadata-0"), undefined);
  });
  assert.deepEqual(lines.slice(1), [
    "Formatting dynamic metadata voter directory /d1 with metadata.version 4.3-IV0.",
    "Formatting data directory /d2 with metadata.version 4.3-IV0.",
  ]);
});

test("a min.insync.replicas in the file formats a cluster without the automatic minimum", () =>
  inSimulation(async (world, print) => {
    await formatStorage(world, requestFor({ ...twoDirectories, "min.insync.replicas": "1" }), print);
    const records = (await readBootstrapCheckpoint(world, "/d1", metadataRecordSerde)) ?? [];
    const keys = records.flatMap(({ type, message }) => (type === "ConfigRecord" ? [message.name] : []));
    assert.deepEqual(keys, ["samsa.balancer.enable"]);
  }).then(() => {}));

test("with --initial-controllers, each listed node gets its directory id from the list, and an unlisted node is not formatted as a voter", async () => {
  const ids = ["lbHplrggQCCqJvuSEr6Fnw", "uDbUF5egIW_PTq71tZCcXA"];
  const list = `1@one:9093:${ids[0]},2@[::1]:9094:${ids[1]}`;
  const voters = parseInitialVoters(list, "CONTROLLER");
  assert.equal(formatInitialVoters(voters), list);
  const lines = await inSimulation(async (world, print) => {
    for (const nodeId of [1, 2, 3]) {
      const settings = { "log.dirs": `/d${nodeId}`, "node.id": String(nodeId) };
      await formatStorage(world, requestFor(settings, { voters }), print);
    }
    assert.deepEqual((await readMetaProperties(world, "/d2"))?.directoryId, ids[1]);
    assert.equal((await world.files.list("/d3/__cluster_metadata-0")).length, 1);
  });
  const version = "with metadata.version 4.3-IV0.";
  assert.deepEqual(
    lines.filter((line) => line.startsWith("Formatting")),
    [
      `Formatting dynamic metadata voter directory /d1 ${version}`,
      `Formatting dynamic metadata voter directory /d2 ${version}`,
      `Formatting dynamic metadata directory /d3 ${version}`,
    ],
  );
  for (const wrong of ["1@one:9093", "1@one:9093:zz", `1@one:99999:${ids[0]}`, `${list},${list}`])
    assert.throws(() => parseInitialVoters(wrong, "CONTROLLER"), { name: "StartError" }, wrong);
});

test("storage format creates no metadata log if controller.quorum.voters is set", async () => {
  const settings = { "log.dirs": "/d", "controller.quorum.voters": "1@127.0.0.1:9093" };
  const lines = await inSimulation(async (world, print) => {
    await formatStorage(world, requestFor(settings, { voters: undefined }), print);
    assert.equal(await world.files.status("/d/__cluster_metadata-0"), undefined);
  });
  assert.equal(lines[1], "Formatting metadata directory /d with metadata.version 4.3-IV0.");
});

test("storage format fails for formatted directories without --ignore-formatted, and for mismatched ids", async () => {
  const lines = await inSimulation(async (world, print) => {
    await formatStorage(world, requestFor({ "log.dirs": "/d1" }), print);
    const before = await readMetaProperties(world, "/d1");
    await assert.rejects(
      formatStorage(world, requestFor(twoDirectories), print),
      /Log directory \/d1 is already formatted\. Use --ignore-formatted/,
    );
    await formatStorage(world, requestFor(twoDirectories, { ignoreFormatted: true }), print);
    assert.deepEqual(await readMetaProperties(world, "/d1"), before);
    await formatStorage(world, requestFor(twoDirectories, { ignoreFormatted: true }), print);
    const otherCluster = { ignoreFormatted: true, clusterId: "other" };
    await assert.rejects(
      formatStorage(world, requestFor(twoDirectories, otherCluster), print),
      /Invalid cluster\.id in: \/d1\/meta\.properties\. Expected other, but read MkU3OEVBNTcwNTJENDM2Qk/,
    );
    const otherNode = { ...twoDirectories, "node.id": "2" };
    await assert.rejects(
      formatStorage(world, requestFor(otherNode, { ignoreFormatted: true }), print),
      /Invalid node\.id in: \/d1\/meta\.properties\. Expected 2, but read 1/,
    );
  });
  assert.deepEqual(lines.slice(3), [
    "Formatting data directory /d2 with metadata.version 4.3-IV0.",
    "All of the log directories are already formatted.",
  ]);
});

test("storage format writes non-default feature levels, omits level 0 and rejects unknown features", async () => {
  await inSimulation(async (world, print) => {
    const features = new Map([
      ["transaction.version", 1],
      ["eligible.leader.replicas.version", 0],
    ]);
    await formatStorage(world, requestFor({ "log.dirs": "/d" }, { features }), print);
    const records = (await readBootstrapCheckpoint(world, "/d", metadataRecordSerde)) ?? [];
    const levels = records.flatMap((record) =>
      record.type === "FeatureLevelRecord" ? [[record.message.name, record.message.featureLevel]] : [],
    );
    assert.equal(new Map(levels as [string, number][]).get("transaction.version"), 1);
    assert(!levels.some(([name]) => name === "eligible.leader.replicas.version"));
    for (const [name, level] of [["foo", 1] as const, ["transaction.version", 9] as const])
      await assert.rejects(
        formatStorage(world, requestFor({ "log.dirs": "/e" }, { features: new Map([[name, level]]) }), print),
        name === "foo"
          ? /Unsupported feature: foo\. Supported features are: eligible/
          : /No feature:transaction\.version with feature level 9/,
      );
  });
});

const withoutFile = { formatEmpty: true, configFile: undefined };

test("samsa start suggests storage format for unformatted storage, or formats the storage if there is no configuration file", async () => {
  await inSimulation(async (world, print) => {
    const strict = { formatEmpty: false, configFile: "my.properties" };
    await assert.rejects(prepareLogDirectories(world, configWith({ "log.dirs": "/d1" }), strict), (error: Error) => {
      assert.match(error.message, /No readable meta\.properties files found: \/d1 is not formatted/);
      assert.match(
        error.message,
        /other nodes.*\n.* start my\.properties --join HOST:PORT --replace \d+\nOnly to create a new/,
      );
      assert.match(error.message, / storage format --config my\.properties --cluster-id .* --standalone$/);
      return true;
    });
    await formatStorage(world, requestFor({ "log.dirs": "/d1" }), print);
    // The disk of /d2 may not be mounted: files written there now would be hidden, or hide its data.
    await world.files.makeDirectory("/d2");
    await assert.rejects(prepareLogDirectories(world, configWith(twoDirectories), strict), (error: Error) => {
      assert.match(
        error.message,
        /^No meta\.properties found in \/d2, while .* cluster MkU3OEVBNTcwNTJENDM2Qk\. Is its disk/,
      );
      assert.match(
        error.message,
        / --config my\.properties --cluster-id MkU3OEVBNTcwNTJENDM2Qk --ignore-formatted --no-initial-controllers$/,
      );
      return true;
    });
    assert.deepEqual(await world.files.list("/d2"), []);
    await prepareLogDirectories(world, configWith(twoDirectories), withoutFile);
    assert.equal((await readMetaProperties(world, "/d2"))?.clusterId, "MkU3OEVBNTcwNTJENDM2Qk");
    await prepareLogDirectories(world, configWith({ "log.dirs": "/e" }), withoutFile);
    assert.equal((await readMetaProperties(world, "/e"))?.nodeId, 1);
  });
});

test("samsa start without a configuration file formats a directory only if it is empty", async () => {
  await inSimulation(async (world) => {
    await world.files.makeDirectory("/fresh");
    for (const name of [".gitkeep", "bootstrap.checkpoint", "meta.properties.tmp"])
      await world.files.replace(`/fresh/${name}`, "");
    await prepareLogDirectories(world, configWith({ "log.dirs": "/fresh" }), withoutFile);
    for (const path of [
      "/own/photo.jpg",
      "/lost/__cluster_metadata-0/00000000000000000000.log",
      "/taken/orders-0/x.log",
    ]) {
      const directory = path.slice(0, path.indexOf("/", 1));
      await world.files.makeDirectory(path.slice(0, path.lastIndexOf("/")));
      await world.files.replace(path, "x");
      await assert.rejects(prepareLogDirectories(world, configWith({ "log.dirs": directory }), withoutFile), {
        name: "StartError",
        message: new RegExp(`^The log directory ${directory} is not empty \\(${path.split("/")[2]}\\) and has no meta`),
      });
      await assert.rejects(
        prepareLogDirectories(world, configWith({ "log.dirs": `/fresh,${directory}` }), withoutFile),
        {
          message: /is not empty|^Found unexpected metadata location/,
        },
      );
    }
  });
});

test("samsa start fails if the metadata log is in a directory other than metadata.log.dir", async () => {
  await inSimulation(async (world, print) => {
    const strict = { formatEmpty: false, configFile: "my.properties" };
    await formatStorage(world, requestFor(twoDirectories), print);
    await prepareLogDirectories(world, configWith(twoDirectories), strict);
    for (const moved of [{ "log.dirs": "/d2,/d1" }, { ...twoDirectories, "metadata.log.dir": "/d2" }])
      await assert.rejects(prepareLogDirectories(world, configWith(moved), strict), {
        name: "StartError",
        message:
          /^Found unexpected metadata location in data directory \/d1\/__cluster_metadata-0 \(the configured metadata directory is \/d2\)/,
      });
  });
});

test("an unreadable log directory fails the start only if it is the metadata directory or the only log directory", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("host");
  const settle = (work: Promise<void>) => simulation.settle(work, { eventsMax: 10_000 });
  const strict = { formatEmpty: false, configFile: "my.properties" };
  const apart = { "log.dirs": "/d2,/d3", "metadata.log.dir": "/d1" };
  await settle(formatStorage(world, requestFor(apart), () => {}));
  const prepare = () => settle(prepareLogDirectories(world, configWith(apart), strict));
  const fail = (under: string) => simulation.files("host").fail({ operations: ["status", "read"], under });
  const first = fail("/d2");
  await prepare();
  const second = fail("/d3");
  await assert.rejects(prepare(), /EIO/);
  first.remove();
  second.remove();
  fail("/d1");
  await assert.rejects(prepare(), /\/d1.*EIO/);
});

test("a controller's directory of an older Kafka is refused with the way in, unless its log has been upgraded", async () => {
  await inSimulation(async (world, print) => {
    const { files } = world;
    await formatStorage(
      world,
      requestFor({ "log.dirs": "/old" }, { features: new Map([["metadata.version", 21]]) }),
      print,
    );
    await formatStorage(world, requestFor({ "log.dirs": "/new" }), print);
    // A bootstrap checkpoint has the format of a snapshot.
    const addSnapshot = async (offset: number, source: string) => {
      const name = `${String(offset).padStart(20, "0")}-0000000001.checkpoint`;
      await files.replace(`/old/__cluster_metadata-0/${name}`, await files.readWhole(`${source}/bootstrap.checkpoint`));
    };
    const start = () => prepareLogDirectories(world, configWith({ "log.dirs": "/old" }), withoutFile);
    await addSnapshot(10, "/old");
    await assert.rejects(start(), /\/old is left unchanged: metadata\.version is at level 21.*samsa standby follow/);
    await addSnapshot(20, "/new");
    await start();
  });
});
