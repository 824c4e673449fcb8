/** The name of the current user, and the sign-out button. */
import { useState } from "react";
import { signOut } from "../api.ts";
import { basePath } from "../root.ts";
import "./sign-in.css";

export function CurrentUserName({ name }: { readonly name: string }) {
  const [failure, setFailure] = useState<Error>();
  // Reloading removes all data of this user from the page.
  const leave = () => signOut().then(() => location.replace(`${basePath}/`), setFailure);
  return (
    <p className="visitor">
      {name}
      <button type="button" className="button small" onClick={() => void leave()}>
        Sign out
      </button>
      {failure !== undefined && (
        <span className="mark bad" role="alert" title={failure.message}>
          The sign-out has failed. You are still signed in.
        </span>
      )}
    </p>
  );
}
