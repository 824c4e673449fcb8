/** A form field with its label. */
import type { ReactNode } from "react";

export function LabelledField({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is the child
    <label className="labelled">
      {title}
      {children}
    </label>
  );
}
