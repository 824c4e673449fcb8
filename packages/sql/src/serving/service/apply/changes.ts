/** The events that `samsa sql apply` reports while it makes a service equal to a file of CREATE statements. */

/** A change that makes a service equal to its statements. */
export interface AppliedChange {
  /** What happens to the object. */
  readonly action: "create" | "replace" | "drop";
  /** What the object is. */
  readonly kind: "connector" | "type" | "stream" | "table" | "view" | "index";
  /** The name of the object. */
  readonly name: string;
}

/** A change is reported before it begins. `progress` says what is waited for. */
export type ApplyEvent =
  { readonly change: AppliedChange } | { readonly progress: string } | { readonly warning: string };
