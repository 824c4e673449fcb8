/** A command for the cluster that the page shows, and the description of the console. */
import { isLocalCommand } from "@samsa/health/finding-command";
import { createContext, type ReactNode, use, useMemo } from "react";
import type { ApiResult } from "../api.ts";
import { type Reading, useApi } from "../reading.ts";
import { connectionOptions } from "./connection-options.ts";
import { CopyButton } from "./copy-button.tsx";
import { formatShellCommand, type ShellWord } from "./shell-quote.ts";

/** A longer command scrolls, so the keyboard has to reach it. */
const unscrolledMax = { characters: 400, lines: 6 };

type ConsoleInfo = Pick<Reading<ApiResult<"describeConsole">>, "data" | "error">;

const ConsoleInfo = createContext<ConsoleInfo>({ data: undefined, error: null });

/** Its requests also let a page without others notice that the sign-in has ended. */
export function ConsoleInfoProvider({ children }: { readonly children: ReactNode }) {
  const reading = useApi("describeConsole", {});
  const { data } = reading;
  const error = reading.state === "unknown" ? reading.error : null;
  return <ConsoleInfo value={useMemo(() => ({ data, error }), [data, error])}>{children}</ConsoleInfo>;
}

/** There is only an error while there is no data, because each page marks its own data as outdated. */
export function useConsoleInfo(): ConsoleInfo {
  return use(ConsoleInfo);
}

interface ClusterCommandProps {
  /** A whole command line without the options for the connection, instead of `words`. */
  readonly line?: string;
  readonly words?: readonly ShellWord[];
  /** The text for the command's standard input. */
  readonly input?: string | undefined;
  /** Whether somebody else than the page's user has to run the command. */
  readonly isForAdministrator?: boolean;
}

export function ClusterCommandSnippet({ line = "samsa", words = [], input, isForAdministrator }: ClusterCommandProps) {
  const { data: info } = useConsoleInfo();
  // Without its options, the command could change another cluster.
  if (info === undefined) return null;
  const given = [...line.split(" ").slice(1), ...words.filter((word) => typeof word === "string")];
  const options = isLocalCommand(line) ? [] : connectionOptions(given, info, isForAdministrator);
  const start = line.replace(/^samsa\b/, () => info.commandPrefix);
  const text = formatShellCommand(start, [...words, ...options], input);
  const isLong = text.length > unscrolledMax.characters || text.split("\n").length > unscrolledMax.lines;
  return (
    <p className="command">
      <code tabIndex={isLong ? 0 : undefined}>{text}</code>
      <CopyButton text={() => text} label="Copy the command" />
    </p>
  );
}
