/** A command for the cluster that the page shows, and the description of the console. */
import { isLocalCommand } from "@samsa/health/finding-command";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { type ApiResult, callApi } from "../api.ts";
import { CommandSnippet } from "./command.tsx";

const defaultAddress = "localhost:9092";
const defaultConnectAddress = /^http:\/\/(localhost|127\.0\.0\.1):8083$/;

export function useConsoleInfo(): UseQueryResult<ApiResult<"describeConsole">> {
  return useQuery({ queryKey: ["console"], queryFn: () => callApi("describeConsole", {}) });
}

interface ClusterCommandProps {
  /** A whole command line without the options for the connection, instead of `words`. */
  readonly line?: string;
  readonly words?: readonly string[];
  /** The line for the command's standard input. */
  readonly input?: string;
}

/**
 * `samsa connect` gets the address of the Connect worker, and all others that of the cluster. The address is only added if it is not the default. If the console has a login page, the command needs a login too.
 */
export function ClusterCommandSnippet({ line, words = [], input }: ClusterCommandProps) {
  const { data: shown } = useConsoleInfo();
  const { bootstrapServers: address = defaultAddress, userName = null, loginFile = null, connectAddress } = shown ?? {};
  if (words[0] === "connect") {
    const worker = connectAddress && !defaultConnectAddress.test(connectAddress) ? ["--url", connectAddress] : [];
    return <CommandSnippet words={[...words, ...worker, ...(userName === null ? [] : ["--user", userName])]} />;
  }
  if (line !== undefined && isLocalCommand(line)) return <CommandSnippet line={line} words={[]} />;
  const flags = address === defaultAddress ? [] : ["--bootstrap-server", address];
  const file = loginFile ?? (userName === null ? null : "client.properties");
  const login = file === null ? [] : ["--command-config", file];
  return <CommandSnippet line={line} words={[...words, ...flags, ...login]} {...(input !== undefined && { input })} />;
}
