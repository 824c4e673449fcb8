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
import { goToProvider } from "./single-sign-on.ts";
import "../app.css";
import "../parts/parts.css";
import "./sign-in.css";

interface SignInPageProps {
  readonly visitor: CurrentUser;
  /** Why the single sign-on that led here has failed. */
  readonly signOnRefusal: string | null;
}

export function SignInPage({ visitor, signOnRefusal }: SignInPageProps) {
  const { refusal, clusters, singleSignOn } = visitor;
  const hasSingleSignOn = singleSignOn !== undefined;
  const takesPasswords = singleSignOn?.takesPasswords ?? refusal === null;
  const login = hasSingleSignOn ? "your organization's account" : "your user name and password for the cluster";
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
        <PageHeading title="Sign in" about={`Use ${login}. Your permissions determine what you see.`} />
        {refusal !== null && <ErrorNotice error={{ message: refusal }} />}
        {hasSingleSignOn && <SingleSignOn signOnRefusal={signOnRefusal} />}
        {takesPasswords && <SignInForm isMain={!hasSingleSignOn} />}
      </main>
    </>
  );
}

function SingleSignOn({ signOnRefusal }: Pick<SignInPageProps, "signOnRefusal">) {
  const [refusal, setRefusal] = useState(signOnRefusal);
  const begin = (): void => {
    setRefusal(null);
    goToProvider().then(setRefusal, ({ message }: Error) => setRefusal(message));
  };
  return (
    <div className="panel single-sign-on">
      {refusal !== null && <ErrorNotice error={{ message: refusal }} />}
      <button type="button" className="button main" onClick={begin}>
        Continue with single sign-on
      </button>
    </div>
  );
}

function SignInForm({ isMain }: { readonly isMain: boolean }) {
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
      {!isMain && <p>Or use a password of the cluster.</p>}
      <LabelledField title="Name">
        <input
          className="field"
          name="name"
          autoComplete="username"
          autoCapitalize="none"
          required
          // biome-ignore lint/a11y/noAutofocus: the page is there for this field alone
          autoFocus={isMain}
        />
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
      <button type="submit" className={isMain ? "button main" : "button"} disabled={isBusy}>
        {isBusy ? "Signing in …" : "Sign in"}
      </button>
    </form>
  );
}
