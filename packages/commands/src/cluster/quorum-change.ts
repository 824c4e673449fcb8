/** `samsa quorum add-controller` and `remove-controller`: change the voters of the controller quorum. */
import type { Admin } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { argumentOrOption } from "../cluster-command/actions.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import { formatAddress } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { checkVoterRemoval } from "./voter-removal.ts";

export interface QuorumChangeOptions extends OutputOptions {
  readonly commandConfig?: string;
  readonly controllerId?: number;
  readonly controllerDirectoryId?: string;
  readonly dryRun?: true;
  readonly force?: true;
}

type Voter = Parameters<Admin["cluster"]["addVoter"]>[0];
/** Reads the controller's data from its configuration file, on the machine where it runs. */
export type VoterConfigReader = (file: string) => Promise<Voter>;

/** `file`: the configuration of the new voter, which must be running already. */
export async function addController(
  terminal: Terminal,
  admin: Admin,
  { file, voterOf }: { readonly file: string | undefined; readonly voterOf: VoterConfigReader },
  options: QuorumChangeOptions,
): Promise<void> {
  const path = file ?? options.commandConfig;
  if (path === undefined)
    throw new StartError(
      "Missing configuration file of the controller. Usage: samsa quorum add-controller server.properties",
    );
  const voter = await voterOf(path);
  if (options.dryRun !== true) await admin.cluster.addVoter(voter);
  const endpoints = voter.endpoints.map((endpoint) => `${endpoint.name}://${formatAddress(endpoint)}`).join(", ");
  const begin = options.dryRun === true ? "DRY RUN of adding" : "Added";
  printResult(
    terminal,
    options,
    voter,
    () => `${begin} controller ${voter.id} with directory id ${voter.directoryId} and endpoints: ${endpoints}\n`,
  );
}

export async function removeController(
  terminal: Terminal,
  admin: Admin,
  word: string | undefined,
  options: QuorumChangeOptions,
): Promise<void> {
  const id = Number(argumentOrOption(word, "--controller-id", options.controllerId) || Number.NaN);
  if (!Number.isInteger(id)) throw new StartError("Missing controller id. Usage: samsa quorum remove-controller ID");
  const directoryId = options.controllerDirectoryId ?? (await directoryOf(admin, id));
  if (options.force !== true) await checkVoterRemoval(admin, id);
  if (options.dryRun !== true) await admin.cluster.removeVoter({ id, directoryId });
  const begin = options.dryRun === true ? "DRY RUN of removing" : "Removed";
  printResult(
    terminal,
    options,
    { id, directoryId },
    () => `${begin} KRaft controller ${id} with directory id ${directoryId}\n`,
  );
}

async function directoryOf(admin: Admin, id: number): Promise<string> {
  const { voters } = await admin.cluster.quorum();
  const [voter, another] = voters.filter((each) => each.id === id);
  if (voter === undefined)
    throw new StartError(
      `Controller ${id} is not a voter; the voters are: ${voters.map((each) => each.id).join(", ")}.`,
    );
  if (another !== undefined)
    throw new StartError(`Controller ${id} is a voter with two directory ids: use --controller-directory-id.`);
  return voter.directoryId;
}
