/** The heading of a view: its title, a sentence about it, and its actions. */
import { type ReactNode, useEffect } from "react";

interface HeadingProps {
  readonly title: string;
  /** One sentence below the title. */
  readonly about?: ReactNode;
  /** Buttons and links at the end of the line. */
  readonly children?: ReactNode;
}

export function PageHeading({ title, about, children }: HeadingProps) {
  useEffect(() => {
    document.title = `${title} · Samsa`;
  }, [title]);
  return (
    <div className="heading">
      <div>
        <h1>{title}</h1>
        {about !== undefined && <p className="quiet">{about}</p>}
      </div>
      {children !== undefined && <div className="actions">{children}</div>}
    </div>
  );
}
