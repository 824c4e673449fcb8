/** `--accept-double-counting`: a choice that appears once the server has refused to let an application read records again. */
import { type ReactNode, useState } from "react";

export interface DoubleCounting {
  readonly acceptDoubleCounting: boolean;
  /** For the equivalent command. */
  readonly flags: readonly string[];
  readonly checkbox: ReactNode;
  /** Returns whether the errors have that refusal, in which case nothing has changed. */
  isRefused(errors: readonly { readonly code: string }[]): boolean;
}

export function useDoubleCounting(): DoubleCounting {
  const [state, setState] = useState<"hidden" | "offered" | "accepted">("hidden");
  return {
    acceptDoubleCounting: state === "accepted",
    flags: state === "accepted" ? ["--accept-double-counting"] : [],
    checkbox: state !== "hidden" && (
      <label>
        <input
          type="checkbox"
          checked={state === "accepted"}
          onChange={({ target }) => setState(target.checked ? "accepted" : "offered")}
        />{" "}
        Keep the stores, although they will count these records twice
      </label>
    ),
    isRefused(errors) {
      const isRefused = errors.some(({ code }) => code === "DOUBLE_COUNTING");
      if (isRefused) setState("offered");
      return isRefused;
    },
  };
}
