/** The options with which a command reaches the cluster that the page shows. */
import type { ApiResult } from "../api.ts";

type ConsoleInfo = ApiResult<"describeConsole">;

const defaultBrokers = "localhost:9092";

/** The commands that talk to a server beside the brokers, with the option for its address. */
const servers = {
  connect: { option: "--url", address: "connectAddress" },
  tables: { option: "--url", address: "tablesAddress" },
  schemas: { option: "--registry", address: "registryAddress" },
} as const;

/** `words`: the command's arguments. `isForAdministrator`: somebody else than the page's user runs the command. */
export function connectionOptions(words: readonly string[], info: ConsoleInfo, isForAdministrator = false): string[] {
  const { bootstrapServers, file } = loginOf(info, isForAdministrator);
  const brokers = bootstrapServers === defaultBrokers ? [] : ["--bootstrap-server", bootstrapServers];
  const cluster = [...brokers, ...(file === null ? [] : ["--command-config", file])];
  // A node reports its own servers to the command.
  if (info.isOfNode) return cluster;
  const [name = ""] = words;
  if (!Object.hasOwn(servers, name))
    return words.includes("--table") && info.tablesAddress !== null
      ? ["--tables-url", info.tablesAddress, ...cluster]
      : cluster;
  const { option, address } = servers[name as keyof typeof servers];
  return [option, info[address] ?? "", ...(info.userName === null ? [] : ["--user", info.userName])];
}

/** Invariant: a file with a certificate goes with the listener for certificates, and a password with its own. */
function loginOf(info: ConsoleInfo, isForAdministrator: boolean): { bootstrapServers: string; file: string | null } {
  const { bootstrapServers, userName, loginFile, certificateLogin, isSuperUser } = info;
  if (certificateLogin !== null && (isForAdministrator || isSuperUser)) return certificateLogin;
  if (loginFile !== null || userName === null) return { bootstrapServers, file: loginFile };
  return { bootstrapServers, file: `${isForAdministrator ? "admin" : userName}.properties` };
}
