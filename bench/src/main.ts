/**
 * `npm run bench`: measurements. Nothing here is a test, but the comparison fails when it misses what is needed.
 *   npm run bench                     side by side with Apache Kafka, 3 rounds, some hours; exit code 1 when a needed
 *   figure is missed
 *   npm run bench -- side-by-side quick   a smaller one, a few minutes; nothing is written
 *   npm run bench -- side-by-side load rounds=1   one group of work, one round
 *   npm run bench -- production       compressed JSON to 100 partitions, beside Apache Kafka; [quick]
 *   npm run bench -- sweep            each kind of record, codec and batch size, beside Apache Kafka and releases; [--short]
 *   npm run bench -- steady           latency at a fixed rate while the disk is busy, beside Apache Kafka; see README.md
 *   npm run bench -- against COMMIT   the hot path beside that of another commit; [kafka]
 *   npm run bench -- compaction       the same keyed records cleaned by both; [quick]
 *   npm run bench -- groups           offset commits, heartbeats and transactions beside Apache Kafka's; [quick]
 *   npm run bench -- share            records that a share group takes and accepts; [quick]
 *   npm run bench -- queue            what a job costs, beside BullMQ on Redis; [quick]
 *   npm run bench -- queue far        adding jobs and starting delayed ones at 30 ms, beside BullMQ on Redis; [quick]
 *   npm run bench -- queue idle       what twenty idle queues cost, beside BullMQ on Redis
 *   npm run bench -- table            the CPU and memory for loading a table; [quick]
 *   npm run bench -- cluster          three nodes beside three of Apache Kafka; [quick]
 *   npm run bench -- zones            three nodes 2 and 30 ms apart, with network faults; [broker=samsa] [ms=30]
 *   npm run bench -- aged             starts, a failover and the memory of an old node with 1 TB; [gb=5] [broker=samsa]
 *   npm run bench -- security         records over TLS beside Apache Kafka; [quick]
 *   npm run bench -- client           what a record costs a program, by client; [quick]
 *   npm run bench -- handlers COMMIT  each kind of consumer with an empty handler, beside another commit; [quick]
 *   npm run bench -- streams          what a record costs an application, beside Kafka Streams; [quick]
 *   npm run bench -- sql              what a row costs a query, beside the same graph in Kafka Streams; [quick]
 *   npm run bench -- nexmark          materialized views beside Apache Flink; [--short], and see README.md
 *   npm run bench -- application      what 3 and 30 views on PostgreSQL cost, beside 0.9; [--short], and see README.md
 *   npm run bench -- freshness        from a commit in PostgreSQL to a view, a fresh read, and the writes of an idle view
 *   npm run bench -- live [--short]   many live queries on a large view, under writes and through a restart
 *   npm run bench -- restore          time, memory and writes of a restore at 30 ms, beside Kafka Streams; [KEYS]
 *   npm run bench -- lookups          the memory of a SQL server with a large table; [ROWS]
 *   npm run bench -- reads            pgbench on a view of a million rows, beside PostgreSQL; [--short]
 *   npm run bench -- search           records a second that the console searches; [quick]
 *   npm run bench -- connect          what a changed row costs from PostgreSQL or MySQL to its topic, beside Debezium; [quick]
 *   npm run bench -- copy             the snapshot and the verification of a table, and of ten times its rows; [ROWS]
 *   npm run bench -- distant-copy     the lag of a copy of 30 tables at 30 ms and 2,000 changes a second; [SECONDS]
 *   npm run bench -- diskless         latency, requests and the start of a diskless node; [quick]
 *   npm run bench -- tiered           what segments in an object store cost, beside Apache Kafka; [quick]
 *   npm run bench -- lake             what a record costs from its topic to its table, beside Iceberg's sink; [quick]
 *   npm run bench -- backup           MB/s and memory of a backup and a restore, for 1 GB and 10 GB; [quick]
 *   npm run bench -- standby          CPU beside MirrorMaker 2, memory, and the lag with 1,000 partitions; [quick]
 *   npm run bench -- web              memory and CPU of web pages that wait for records; [quick]
 *   npm run bench -- codec            our codecs against other npm clients'
 *   npm run bench -- import           what importing `samsa` and startNode() cost
 */
import { useTemporaryDirectory } from "./temporary-directory.ts";

const [name = "side-by-side", ...words] = process.argv.slice(2);

switch (name) {
  case "production": {
    const { runProductionBench } = await import("./production/production.ts");
    useTemporaryDirectory();
    await runProductionBench(words);
    break;
  }
  case "sweep": {
    const { runSweepBench } = await import("./sweep/sweep.ts");
    useTemporaryDirectory();
    await runSweepBench(words);
    break;
  }
  case "steady": {
    const { runSteadyBench } = await import("./steady/steady.ts");
    useTemporaryDirectory();
    await runSteadyBench(words);
    break;
  }
  case "against": {
    const { runAgainstBench } = await import("./against/against.ts");
    useTemporaryDirectory();
    await runAgainstBench(words);
    break;
  }
  case "nexmark": {
    const { runNexmarkBench } = await import("./nexmark/nexmark.ts");
    useTemporaryDirectory();
    await runNexmarkBench(words);
    break;
  }
  case "live": {
    const { runLiveBench } = await import("./live.ts");
    await runLiveBench(words.includes("--short"));
    break;
  }
  case "application": {
    const { runApplicationBench } = await import("./application/application.ts");
    useTemporaryDirectory();
    await runApplicationBench(words);
    break;
  }
  case "freshness": {
    const { runFreshnessBench } = await import("./freshness.ts");
    await runFreshnessBench();
    break;
  }
  case "zones": {
    const { runZonesBench } = await import("./zones/zones.ts");
    useTemporaryDirectory();
    await runZonesBench(words);
    break;
  }
  case "reads": {
    const { runReadsBench } = await import("./reads.ts");
    await runReadsBench(words.includes("--short"));
    break;
  }
  case "aged": {
    const { runAgedBench } = await import("./aged/aged.ts");
    useTemporaryDirectory();
    await runAgedBench(words);
    break;
  }
  case "codec": {
    const { runCodecBench } = await import("./codec.ts");
    await runCodecBench();
    break;
  }
  case "import": {
    const { runImportBench } = await import("./import.ts");
    await runImportBench();
    break;
  }
  case "compaction": {
    const { runCompactionBench } = await import("./compaction.ts");
    useTemporaryDirectory();
    await runCompactionBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "backup": {
    const { runBackupBench } = await import("./backup.ts");
    useTemporaryDirectory();
    await runBackupBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "standby": {
    const { runStandbyBench } = await import("./standby.ts");
    useTemporaryDirectory();
    await runStandbyBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "groups": {
    const { runGroupsBench } = await import("./groups.ts");
    useTemporaryDirectory();
    await runGroupsBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "share": {
    const { runShareBench } = await import("./share.ts");
    useTemporaryDirectory();
    await runShareBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "queue": {
    const { runFarQueueBench, runIdleQueueBench, runQueueBench } = await import("./queue.ts");
    useTemporaryDirectory();
    if (words.includes("idle")) await runIdleQueueBench();
    else if (words.includes("far")) await runFarQueueBench(words.includes("quick") ? "quick" : "full");
    else await runQueueBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "table": {
    const { runTableBench } = await import("./table.ts");
    useTemporaryDirectory();
    await runTableBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "cluster": {
    const { runClusterBench } = await import("./cluster.ts");
    useTemporaryDirectory();
    await runClusterBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "security": {
    const { runSecurityBench } = await import("./security.ts");
    useTemporaryDirectory();
    await runSecurityBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "client": {
    const { runClientBench } = await import("./client.ts");
    useTemporaryDirectory();
    await runClientBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "handlers": {
    const { runHandlersBench } = await import("./handlers.ts");
    useTemporaryDirectory();
    await runHandlersBench(words);
    break;
  }
  case "search": {
    const { runSearchBench } = await import("./search.ts");
    useTemporaryDirectory();
    await runSearchBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "restore": {
    const { runRestoreBench } = await import("./large-state/restore.ts");
    useTemporaryDirectory();
    await runRestoreBench(Number(words[0]) || undefined);
    break;
  }
  case "lookups": {
    const { runLookupsBench } = await import("./large-state/lookups.ts");
    useTemporaryDirectory();
    await runLookupsBench(Number(words[0]) || undefined);
    break;
  }
  case "sql": {
    const { runSqlBench } = await import("./sql.ts");
    useTemporaryDirectory();
    await runSqlBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "streams": {
    const { runStreamsBench } = await import("./streams.ts");
    useTemporaryDirectory();
    await runStreamsBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "connect": {
    const { runConnectBench } = await import("./connect.ts");
    await runConnectBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "copy": {
    const { runCopyBench } = await import("./copy.ts");
    await runCopyBench(words.map(Number).find((rows) => rows > 0));
    break;
  }
  case "distant-copy": {
    const { runDistantCopyBench } = await import("./distant-copy.ts");
    await runDistantCopyBench(words.map(Number).find((seconds) => seconds > 0));
    break;
  }
  case "diskless": {
    const { runDisklessBench } = await import("./diskless.ts");
    await runDisklessBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "tiered": {
    const { runTieredBench } = await import("./tiered.ts");
    useTemporaryDirectory();
    await runTieredBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "lake": {
    const { runLakeBench } = await import("./lake.ts");
    useTemporaryDirectory();
    await runLakeBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "web": {
    const { runWebBench } = await import("./web.ts");
    useTemporaryDirectory();
    await runWebBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "side-by-side": {
    const { groupNames, runSideBySide, sideBySideOptions } = await import("./side-by-side.ts");
    const options = sideBySideOptions(words);
    if (options === undefined) {
      console.error(`side-by-side takes: quick, rounds=N, ${groupNames.join(", ")}`);
      process.exit(2);
    }
    useTemporaryDirectory();
    await runSideBySide(options);
    break;
  }
  default:
    console.error(
      `no such bench: ${name}; there are sweep [--short], steady, nexmark [--short], application [--short], freshness, live [--short], zones, aged, production [quick], side-by-side [quick], compaction [quick], groups [quick], share [quick], queue [quick|idle|far], table [quick], cluster [quick], security [quick], client [quick], handlers COMMIT [quick], streams [quick], sql [quick], search [quick], connect [quick], tiered [quick], lake [quick], web [quick], codec, import`,
    );
    process.exit(2);
}
