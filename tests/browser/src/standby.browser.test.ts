/** The overview of a standby cluster. */
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { startDaemon } from "@samsa/interop-tests/processes";
import { removeSetup, samsaCommand, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { openConsole } from "./console-under-test.ts";

const { openPage, bootstrap } = await openConsole();

test("the overview shows how far a standby is behind, and the topics that have stopped", async (context) => {
  const setup = await setUpNode();
  const source = await startBroker("samsa", setup);
  context.after(() => source.kill().then(() => removeSetup(setup)));
  await using kafka = new Kafka({ brokers: setup.bootstrap });
  await kafka.admin().topics.create([{ name: "orders" }, { name: "drafts" }]);
  const follower = startDaemon(
    ...samsaCommand(["standby", "follow", "--from", setup.bootstrap, "--bootstrap-server", bootstrap]),
  );
  context.after(() => follower.end("SIGKILL"));
  await follower.printed(/Complete as of/);
  await kafka.admin().topics.delete(["drafts"]);
  await follower.printed(/drafts was deleted[\s\S]*Topics: 1/);
  const page = await openPage("/");
  await page.getByText(/The standby topics are complete as of .* ago/).waitFor();
  await page.getByText(/no longer follow their source: drafts/).waitFor();
  await page.close();
});
