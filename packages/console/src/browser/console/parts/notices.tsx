/** Placeholders for a view without data: loading, empty or failed. */
import { type ReactNode, useEffect, useState } from "react";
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
          <ClusterCommandSnippet words={hint} />
        </>
      )}
    </div>
  );
}
