/** The name of the current user, and the sign-out button. */
import { signOut } from "../api.ts";
import { basePath } from "../root.ts";
import "./sign-in.css";

export function CurrentUserName({ name }: { readonly name: string }) {
  // Reloading removes all data of this user from the page.
  const leave = () => signOut().finally(() => location.replace(`${basePath}/`));
  return (
    <p className="visitor">
      {name}
      <button type="button" className="button small" onClick={() => void leave()}>
        Sign out
      </button>
    </p>
  );
}
