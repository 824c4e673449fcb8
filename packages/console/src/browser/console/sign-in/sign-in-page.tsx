/** The login page, for users of the cluster. */
import { useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useRef, useState } from "react";
import type { CurrentUser } from "../../../server/sign-in/sign-in-routes.ts";
import { signIn } from "../api.ts";
import { ClusterSelector } from "../parts/cluster-choice.tsx";
import { PageHeading } from "../parts/heading.tsx";
import { LabelledField } from "../parts/labelled.tsx";
import { ErrorNotice } from "../parts/notices.tsx";
import { basePath } from "../root.ts";
import "../app.css";
import "../parts/parts.css";
import "./sign-in.css";

export function SignInPage({ refusal, clusters }: Pick<CurrentUser, "refusal" | "clusters">) {
  return (
    <>
      <header className="top">
        <span className="brand">Samsa</span>
        <nav aria-label="Console">
          <a href={`${basePath}/introduction`}>Introduction</a>
        </nav>
        {clusters !== null && <ClusterSelector clusters={clusters} />}
      </header>
      <main id="view" className="sign-in">
        <PageHeading
          title="Sign in"
          about="Use your user name and password for the cluster. Your permissions determine what you see."
        />
        {refusal === null ? <SignInForm /> : <ErrorNotice error={{ message: refusal }} />}
      </main>
    </>
  );
}

function SignInForm() {
  const queries = useQueryClient();
  const password = useRef<HTMLInputElement>(null);
  const [isBusy, setBusy] = useState(false);
  const [refusal, setRefusal] = useState<string | null>(null);
  const submit = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (isBusy) return;
    const fields = new FormData(event.currentTarget);
    setBusy(true);
    setRefusal(null);
    const refused = await signIn(String(fields.get("name")), String(fields.get("password"))).catch(
      ({ message }: Error) => message,
    );
    setBusy(false);
    setRefusal(refused);
    // Clears the data of the previous user.
    if (refused === null) await queries.resetQueries();
    else password.current?.select();
  };
  return (
    <form className="panel" onSubmit={(event) => void submit(event)}>
      <LabelledField title="Name">
        {/* biome-ignore lint/a11y/noAutofocus: the page is there for this field alone */}
        <input className="field" name="name" autoComplete="username" autoCapitalize="none" required autoFocus />
      </LabelledField>
      <LabelledField title="Password">
        <input
          ref={password}
          className="field"
          name="password"
          type="password"
          autoComplete="current-password"
          required
        />
      </LabelledField>
      {refusal !== null && <ErrorNotice error={{ message: refusal }} />}
      <button type="submit" className="button main" disabled={isBusy}>
        {isBusy ? "Signing in …" : "Sign in"}
      </button>
    </form>
  );
}
