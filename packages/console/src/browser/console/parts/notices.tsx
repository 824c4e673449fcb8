/** What a view shows instead of its data, or above it: loading, empty, failed or outdated. */

import { type ReactNode, useEffect, useState } from "react";
import type { Reading } from "../reading.ts";
import { ClusterCommandSnippet, useConsoleInfo } from "./cluster-command.tsx";

/** Brokers usually respond sooner. */
const longMs = 3000;

export function LoadingNotice({ what }: { readonly what: string }) {
  const [isLong, setLong] = useState(false);
  const { data: shown } = useConsoleInfo();
  useEffect(() => {
    const timer = setTimeout(() => setLong(true), longMs);
    return () => clearTimeout(timer);
  }, []);
  return (
    <p className="notice quiet" role="status">
      Reading {what} …{isLong && ` ${shown?.bootstrapServers ?? "The console"} has not responded yet.`}
    </p>
  );
}

/**
 * Shows nothing while the data is current. Put it before the elements with the data: if that is outdated, they lose
 * their colours.
 */
export function ReadingNotice({ of, what }: { readonly of: Reading<unknown>; readonly what: string }) {
  switch (of.state) {
    case "current":
      return null;
    case "loading":
      return <LoadingNotice what={what} />;
    case "unknown":
      return <ErrorNotice error={of.error} />;
    case "outdated":
      return (
        <p className="notice warning outdated" role="alert">
          Outdated: this shows {what} as of {new Date(of.readMs).toLocaleTimeString("en-GB")}. {of.error.message}
        </p>
      );
  }
}

/** For the columns of a list that `useRowDetails` fills. */
export function MissingDetailsNotice({ error }: { readonly error: Error | null }) {
  if (error === null) return null;
  return (
    <p className="notice warning" role="status">
      The empty cells are unknown. {error.message}
    </p>
  );
}

/** Explains why there is no data, and what the user can do. */
export function EmptyState({ title, children }: { readonly title: string; readonly children?: ReactNode }) {
  return (
    <div className="notice">
      <h2>{title}</h2>
      {children}
    </div>
  );
}

export interface ErrorWithHint {
  readonly message: string;
  /** The `samsa` command that solves the problem. */
  readonly cure?: readonly string[] | undefined;
}

export function ErrorNotice({ error: { message, cure: hint } }: { readonly error: ErrorWithHint }) {
  return (
    <div className="notice trouble" role="alert">
      <p>{message}</p>
      {hint !== undefined && (
        <>
          <p>A cluster administrator can allow it:</p>
          <ClusterCommandSnippet words={hint} isForAdministrator />
        </>
      )}
    </div>
  );
}
