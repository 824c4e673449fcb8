/** `npm run bench -- NAME` runs one benchmark. bench/README.md has their options and methods. */
import { useTemporaryDirectory } from "./temporary-directory.ts";

const [name, ...words] = process.argv.slice(2);

switch (name) {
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
  case "durability": {
    const { runDurabilityBench } = await import("./durability.ts");
    useTemporaryDirectory();
    await runDurabilityBench(words.includes("--short"));
    break;
  }
  case "whole": {
    const { runWholeBench } = await import("./whole.ts");
    useTemporaryDirectory();
    await runWholeBench(words);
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
    const { runLiveJoinsBench } = await import("./live-joins.ts");
    if (!words.includes("--joins")) await runLiveBench(words.includes("--short"));
    await runLiveJoinsBench(words.includes("--short"));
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
    useTemporaryDirectory();
    await runFreshnessBench(words);
    break;
  }
  case "reads": {
    const { runReadsBench } = await import("./reads/reads.ts");
    await runReadsBench(words);
    break;
  }
  case "view-reads": {
    const { runViewReadsBench } = await import("./reads/view-reads.ts");
    await runViewReadsBench(words.includes("--short"));
    break;
  }
  case "commits": {
    const { runCommitsBench } = await import("./commits.ts");
    await runCommitsBench(words.includes("--short"));
    break;
  }
  case "isolation": {
    const { runIsolationBench } = await import("./isolation.ts");
    await runIsolationBench(words.includes("--short"));
    break;
  }
  case "cluster": {
    const { runClusterBench } = await import("./cluster.ts");
    useTemporaryDirectory();
    await runClusterBench(words);
    break;
  }
  case "transactions": {
    const { runTransactionsBench } = await import("./transactions.ts");
    useTemporaryDirectory();
    await runTransactionsBench(words.includes("--short"));
    break;
  }
  case "handlers": {
    const { runHandlersBench } = await import("./handlers.ts");
    useTemporaryDirectory();
    await runHandlersBench(words);
    break;
  }
  case "streams": {
    const { runStreamsBench } = await import("./streams.ts");
    useTemporaryDirectory();
    await runStreamsBench(words.includes("quick") ? "quick" : "full");
    break;
  }
  case "clients": {
    const { runClientsBench } = await import("./peers/clients.ts");
    useTemporaryDirectory();
    await runClientsBench(words.includes("--short"));
    break;
  }
  case "queues": {
    const { runQueuesBench } = await import("./peers/queues.ts");
    const { runScheduledJobsBench } = await import("./peers/scheduled-jobs.ts");
    useTemporaryDirectory();
    if (!words.includes("--scheduled")) await runQueuesBench(words.includes("--short"));
    await runScheduledJobsBench(words.includes("--short"));
    break;
  }
  case "keys": {
    const { runKeysBench } = await import("./peers/keys.ts");
    useTemporaryDirectory();
    await runKeysBench(words);
    break;
  }
  case "fetches": {
    const { runFetchesBench } = await import("./peers/fetches.ts");
    useTemporaryDirectory();
    await runFetchesBench(words.includes("--short"));
    break;
  }
  case "start": {
    const { runStartBench } = await import("./start.ts");
    useTemporaryDirectory();
    await runStartBench(words);
    break;
  }
  default:
    console.error("Name a benchmark, as in `npm run bench -- start`. bench/README.md lists them.");
    process.exit(2);
}
